package io.dure.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Test requests for SASL, ACLs, delegation tokens and quotas, sent to a cluster without an
 * authorizer or authentication.
 */
final class SecurityRequestCases {
  private SecurityRequestCases() {}

  static void addTo(Map<ApiKeys, List<RequestCase>> all) {
    all.put(ApiKeys.SASL_HANDSHAKE, handshake());
    all.put(ApiKeys.SASL_AUTHENTICATE, authenticate());
    all.put(ApiKeys.DESCRIBE_ACLS, describeAcls());
    all.put(ApiKeys.CREATE_ACLS, createAcls());
    all.put(ApiKeys.DELETE_ACLS, deleteAcls());
    all.put(ApiKeys.CREATE_DELEGATION_TOKEN, createToken());
    all.put(ApiKeys.RENEW_DELEGATION_TOKEN, renewToken());
    all.put(ApiKeys.EXPIRE_DELEGATION_TOKEN, expireToken());
    all.put(ApiKeys.DESCRIBE_DELEGATION_TOKEN, describeTokens());
    all.put(ApiKeys.DESCRIBE_CLIENT_QUOTAS, describeQuotas());
    all.put(ApiKeys.ALTER_CLIENT_QUOTAS, alterQuotas());
  }

  private static List<RequestCase> handshake() {
    return List.of(
        RequestCase.of(
                "non-SASL listener",
                (version, fixture) -> new SaslHandshakeRequestData().setMechanism("PLAIN"))
            .expectError(Errors.ILLEGAL_SASL_STATE));
  }

  private static List<RequestCase> authenticate() {
    return List.of(
        RequestCase.of(
                "non-SASL listener",
                (version, fixture) ->
                    new SaslAuthenticateRequestData().setAuthBytes(new byte[] {1}))
            .expectError(Errors.ILLEGAL_SASL_STATE));
  }

  private static List<RequestCase> describeAcls() {
    return List.of(
        RequestCase.of(
                "match-all filter",
                (version, fixture) ->
                    new DescribeAclsRequestData()
                        .setResourceTypeFilter((byte) 1)
                        .setPatternTypeFilter((byte) 1)
                        .setOperation((byte) 1)
                        .setPermissionType((byte) 1))
            .expectError(Errors.SECURITY_DISABLED));
  }

  private static List<RequestCase> createAcls() {
    return List.of(
        RequestCase.of("empty request", (version, fixture) -> new CreateAclsRequestData()),
        RequestCase.of(
                "one ACL",
                (version, fixture) ->
                    new CreateAclsRequestData()
                        .setCreations(
                            List.of(
                                new AclCreation()
                                    .setResourceType((byte) 2)
                                    .setResourceName("topic")
                                    .setPrincipal("User:ann")
                                    .setHost("*")
                                    .setOperation((byte) 3)
                                    .setPermissionType((byte) 3))))
            .expectError(Errors.SECURITY_DISABLED));
  }

  private static List<RequestCase> deleteAcls() {
    return List.of(
        RequestCase.of(
                "match-all filter",
                (version, fixture) ->
                    new DeleteAclsRequestData()
                        .setFilters(
                            List.of(
                                new DeleteAclsFilter()
                                    .setResourceTypeFilter((byte) 1)
                                    .setPatternTypeFilter((byte) 1)
                                    .setOperation((byte) 1)
                                    .setPermissionType((byte) 1))))
            .expectError(Errors.SECURITY_DISABLED));
  }

  private static List<RequestCase> createToken() {
    return List.of(
        RequestCase.of(
                "with a renewer",
                (version, fixture) ->
                    new CreateDelegationTokenRequestData()
                        .setRenewers(
                            List.of(
                                new CreatableRenewers()
                                    .setPrincipalType("User")
                                    .setPrincipalName("ann"))))
            .expectError(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED));
  }

  private static List<RequestCase> renewToken() {
    return List.of(
        RequestCase.of(
                "one token",
                (version, fixture) -> new RenewDelegationTokenRequestData().setHmac(new byte[] {1}))
            .expectError(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED));
  }

  private static List<RequestCase> expireToken() {
    return List.of(
        RequestCase.of(
                "one token",
                (version, fixture) ->
                    new ExpireDelegationTokenRequestData().setHmac(new byte[] {1}))
            .expectError(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED));
  }

  private static List<RequestCase> describeTokens() {
    return List.of(
        RequestCase.of(
                "all tokens",
                (version, fixture) -> new DescribeDelegationTokenRequestData().setOwners(null))
            .expectError(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED));
  }

  private static List<RequestCase> describeQuotas() {
    return List.of(
        RequestCase.of("all quotas", (version, fixture) -> new DescribeClientQuotasRequestData())
            .checkResponse(
                DescribeClientQuotasResponseData.class,
                (version, response) -> assertThat(response.entries()).isEmpty()),
        RequestCase.of(
                "empty entity type",
                (version, fixture) ->
                    new DescribeClientQuotasRequestData()
                        .setStrict(true)
                        .setComponents(
                            List.of(new ComponentData().setEntityType("").setMatchType((byte) 2))))
            .expectError(Errors.INVALID_REQUEST));
  }

  private static List<RequestCase> alterQuotas() {
    return List.of(
        RequestCase.of("empty request", (version, fixture) -> new AlterClientQuotasRequestData()));
  }
}
