package io.dure.broker.security;

import static io.dure.broker.operation.Permission.cluster;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;

import io.dure.broker.audit.SecurityChanges;
import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.forward.ForwardingHandler;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.OffloadedHandler;
import io.dure.wire.WireError;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The APIs for authentication, ACLs, credentials and quotas. */
public final class SecurityApis {
  private SecurityApis() {}

  /**
   * @param blocking runs the handlers whose responses can be very large
   */
  public static void addTo(
      Operations table, Cluster cluster, boolean hasAuthorizer, Executor blocking) {
    table
        .read(ApiKeys.SASL_HANDSHAKE, Permission.NONE, SaslApis::handshake)
        .read(ApiKeys.SASL_AUTHENTICATE, Permission.NONE, SaslApis::authenticate)
        .read(
            ApiKeys.DESCRIBE_ACLS,
            cluster(DESCRIBE),
            new OffloadedHandler<>(
                ApiKeys.DESCRIBE_ACLS, blocking, new DescribeAclsHandler(cluster, hasAuthorizer)))
        .change(
            ApiKeys.CREATE_ACLS,
            Permission.ADMINISTRATOR,
            SecurityChanges::aclsCreated,
            withAuthorizer(new CreateAclsApi(), cluster, hasAuthorizer))
        .change(
            ApiKeys.DELETE_ACLS,
            Permission.ADMINISTRATOR,
            SecurityChanges::aclsDeleted,
            withAuthorizer(new DeleteAclsApi(), cluster, hasAuthorizer))
        .read(
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            cluster(DESCRIBE)
                .orOwner(
                    DescribeUserScramCredentialsRequestData.class,
                    DescribeCredentialsHandler::obstacle),
            new DescribeCredentialsHandler(cluster))
        .change(
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            Permission.ADMINISTRATOR.orOwner(
                AlterUserScramCredentialsRequestData.class, AlterCredentialsApi::obstacle),
            SecurityChanges::credentialsAltered,
            ForwardingHandler.of(new AlterCredentialsApi(), cluster))
        .read(
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            cluster(DESCRIBE_CONFIGS),
            new DescribeQuotasHandler(cluster))
        .change(
            ApiKeys.ALTER_CLIENT_QUOTAS,
            cluster(ALTER_CONFIGS),
            SecurityChanges::quotasAltered,
            ForwardingHandler.of(new AlterQuotasApi(), cluster))
        .read(ApiKeys.CREATE_DELEGATION_TOKEN, Permission.NONE, DelegationTokenApis::create)
        .read(ApiKeys.RENEW_DELEGATION_TOKEN, Permission.NONE, DelegationTokenApis::renew)
        .read(ApiKeys.EXPIRE_DELEGATION_TOKEN, Permission.NONE, DelegationTokenApis::expire)
        .read(ApiKeys.DESCRIBE_DELEGATION_TOKEN, Permission.NONE, DelegationTokenApis::describe);
    new PasswordRequests(cluster).addTo(table);
  }

  /** Returns the handler for an API that changes ACLs, which requires an authorizer. */
  private static <Q extends ApiMessage, R extends ApiMessage> Handler<Q, R> withAuthorizer(
      ForwardedApi<Q, R> api, Cluster cluster, boolean hasAuthorizer) {
    return hasAuthorizer
        ? ForwardingHandler.of(api, cluster)
        : (request, _, reply) ->
            reply.send(
                api.rejected(request, WireError.SECURITY_DISABLED, "No Authorizer is configured."));
  }
}
