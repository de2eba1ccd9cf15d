package io.dure.broker;

import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.wire.WireError.CLUSTER_AUTHORIZATION_FAILED;

import io.dure.broker.request.ResourcePermission;
import io.dure.security.AclOperation;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The permissions required by authentication, ACL, SCRAM credential and quota requests. */
final class SecurityPermissions {
  private SecurityPermissions() {}

  static List<PermissionsRule> rules() {
    return Stream.concat(unrestricted(), managed()).toList();
  }

  private static Stream<PermissionsRule> unrestricted() {
    return Stream.concat(
        Stream.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE)
            .map(api -> PermissionsRule.unrestricted(api, "authentication")),
        Stream.of(
                ApiKeys.CREATE_DELEGATION_TOKEN,
                ApiKeys.RENEW_DELEGATION_TOKEN,
                ApiKeys.EXPIRE_DELEGATION_TOKEN,
                ApiKeys.DESCRIBE_DELEGATION_TOKEN)
            .map(api -> PermissionsRule.unrestricted(api, "always rejected")));
  }

  private static Stream<PermissionsRule> managed() {
    return Stream.of(
        rule(
            ApiKeys.DESCRIBE_ACLS,
            3,
            "",
            new DescribeAclsRequestData()
                .setResourceTypeFilter((byte) 1)
                .setPatternTypeFilter((byte) 1)
                .setOperation((byte) 1)
                .setPermissionType((byte) 1),
            DESCRIBE),
        rule(ApiKeys.CREATE_ACLS, 3, "", createAcl(), ALTER),
        PermissionsRule.of(
            ApiKeys.DELETE_ACLS,
            3,
            "",
            SecurityPermissions::deleteAcls,
            Map.of(ResourcePermission.onCluster(ALTER), CLUSTER_AUTHORIZATION_FAILED)),
        rule(
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            0,
            "",
            new DescribeUserScramCredentialsRequestData().setUsers(null),
            DESCRIBE),
        rule(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, "", setPassword(), ALTER),
        rule(
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            1,
            "",
            new DescribeClientQuotasRequestData(),
            DESCRIBE_CONFIGS),
        rule(ApiKeys.ALTER_CLIENT_QUOTAS, 1, "", setQuota(), ALTER_CONFIGS));
  }

  private static ApiMessage createAcl() {
    var bobMayReadTopic =
        new AclCreation()
            .setResourceType((byte) 2)
            .setResourceName("t")
            .setResourcePatternType((byte) 3)
            .setPrincipal("User:bob")
            .setHost("*")
            .setOperation((byte) 3)
            .setPermissionType((byte) 3);
    return new CreateAclsRequestData().setCreations(List.of(bobMayReadTopic));
  }

  private static ApiMessage deleteAcls(AuthorizationFixture fixture) {
    fixture.call(ApiKeys.CREATE_ACLS, 3, createAcl());
    var ofBob =
        new DeleteAclsFilter()
            .setResourceTypeFilter((byte) 1)
            .setResourceNameFilter(null)
            .setPatternTypeFilter((byte) 3)
            .setPrincipalFilter("User:bob")
            .setHostFilter(null)
            .setOperation((byte) 1)
            .setPermissionType((byte) 1);
    return new DeleteAclsRequestData().setFilters(List.of(ofBob));
  }

  private static ApiMessage setPassword() {
    var credential =
        new ScramCredentialUpsertion()
            .setName("bob")
            .setMechanism((byte) 1)
            .setIterations(4_096)
            .setSalt(new byte[16])
            .setSaltedPassword(new byte[32]);
    return new AlterUserScramCredentialsRequestData().setUpsertions(List.of(credential));
  }

  private static ApiMessage setQuota() {
    var user =
        new AlterClientQuotasRequestData.EntityData().setEntityType("user").setEntityName("bob");
    var rate =
        new AlterClientQuotasRequestData.OpData().setKey("producer_byte_rate").setValue(1_000);
    var entry =
        new AlterClientQuotasRequestData.EntryData().setEntity(List.of(user)).setOps(List.of(rate));
    return new AlterClientQuotasRequestData().setEntries(List.of(entry));
  }

  private static PermissionsRule rule(
      ApiKeys api, int version, String what, ApiMessage request, AclOperation needed) {
    return PermissionsRule.of(
        api,
        version,
        what,
        _ -> request,
        Map.of(ResourcePermission.onCluster(needed), CLUSTER_AUTHORIZATION_FAILED));
  }
}
