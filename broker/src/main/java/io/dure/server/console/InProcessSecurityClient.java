package io.dure.server.console;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.broker.security.ScramKeys;
import io.dure.console.node.ClusterClient.Rejected;
import io.dure.console.node.SecurityClient;
import io.dure.metadata.QuotaEntity;
import io.dure.security.Acl;
import io.dure.security.Authorizer;
import io.dure.security.ScramMechanism;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Sends the console's changes of users, ACLs and quotas to this broker, which validates and
 * forwards them like those of any other client. Thread-safe.
 *
 * @param nodes empty until the node accepts requests
 */
public record InProcessSecurityClient(
    NodeId self,
    Supplier<Optional<NodeClient>> nodes,
    boolean isSecure,
    Optional<Authorizer> authorizer)
    implements SecurityClient {
  private static final long TIMEOUT_MS = 6_000;

  /** The iteration count that the command line also uses. */
  private static final int ITERATIONS = 8_192;

  @Override
  public void setPassword(String user, ScramMechanism mechanism, String password) {
    byte[] salt = ScramKeys.newSalt();
    var upsertion =
        new ScramCredentialUpsertion()
            .setName(user)
            .setMechanism((byte) mechanism.code())
            .setIterations(ITERATIONS)
            .setSalt(salt)
            .setSaltedPassword(ScramKeys.saltedPassword(mechanism, password, salt, ITERATIONS));
    alter(new AlterUserScramCredentialsRequestData().setUpsertions(List.of(upsertion)));
  }

  @Override
  public void deleteCredential(String user, ScramMechanism mechanism) {
    var deletion =
        new ScramCredentialDeletion().setName(user).setMechanism((byte) mechanism.code());
    alter(new AlterUserScramCredentialsRequestData().setDeletions(List.of(deletion)));
  }

  private void alter(AlterUserScramCredentialsRequestData request) {
    send(
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            0,
            request,
            AlterUserScramCredentialsResponseData.class)
        .results()
        .forEach(result -> check(result.errorCode(), result.errorMessage()));
  }

  @Override
  public void createAcls(List<Acl> acls) {
    var request =
        new CreateAclsRequestData()
            .setCreations(acls.stream().map(InProcessSecurityClient::creation).toList());
    send(ApiKeys.CREATE_ACLS, 3, request, CreateAclsResponseData.class)
        .results()
        .forEach(result -> check(result.errorCode(), result.errorMessage()));
  }

  private static AclCreation creation(Acl acl) {
    return new AclCreation()
        .setResourceType((byte) acl.resource().type().code())
        .setResourceName(acl.resource().name())
        .setResourcePatternType((byte) acl.resource().patternType().code())
        .setPrincipal(acl.principal())
        .setHost(acl.host())
        .setOperation((byte) acl.operation().code())
        .setPermissionType((byte) acl.permission().code());
  }

  @Override
  public void deleteAcls(List<Acl> acls) {
    var request =
        new DeleteAclsRequestData()
            .setFilters(acls.stream().map(InProcessSecurityClient::filter).toList());
    send(ApiKeys.DELETE_ACLS, 3, request, DeleteAclsResponseData.class)
        .filterResults()
        .forEach(result -> check(result.errorCode(), result.errorMessage()));
  }

  private static DeleteAclsFilter filter(Acl acl) {
    return new DeleteAclsFilter()
        .setResourceTypeFilter((byte) acl.resource().type().code())
        .setResourceNameFilter(acl.resource().name())
        .setPatternTypeFilter((byte) acl.resource().patternType().code())
        .setPrincipalFilter(acl.principal())
        .setHostFilter(acl.host())
        .setOperation((byte) acl.operation().code())
        .setPermissionType((byte) acl.permission().code());
  }

  @Override
  public void alterQuotas(QuotaEntity entity, Map<String, Optional<Double>> values) {
    var entry = new EntryData();
    for (QuotaEntity.Part part : entity.parts()) {
      entry
          .entity()
          .add(
              new EntityData()
                  .setEntityType(part.kind().kafkaName())
                  .setEntityName(part.name().orElse(null)));
    }
    values.forEach((key, value) ->
        entry
            .ops()
            .add(new OpData().setKey(key).setValue(value.orElse(0.0)).setRemove(value.isEmpty())));
    var request = new AlterClientQuotasRequestData().setEntries(List.of(entry));
    send(ApiKeys.ALTER_CLIENT_QUOTAS, 1, request, AlterClientQuotasResponseData.class)
        .entries()
        .forEach(result -> check(result.errorCode(), result.errorMessage()));
  }

  private <R extends ApiMessage> R send(ApiKeys api, int version, ApiMessage body, Class<R> type) {
    return nodes
        .get()
        .flatMap(client -> client.<ApiMessage>send(self, api, version, body, TIMEOUT_MS))
        .map(type::cast)
        .orElseThrow(
            () -> new Rejected("the request timed out, so its outcome is unknown; try again"));
  }

  private static void check(short code, @Nullable String message) {
    if (code != WireError.NONE.code()) {
      throw new Rejected(WireError.of(code).describe(message));
    }
  }
}
