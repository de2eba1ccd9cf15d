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
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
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
        rule(
            ApiKeys.CREATE_ACLS,
            3,
            "",
            new CreateAclsRequestData().setCreations(List.of(new AclCreation())),
            ALTER),
        rule(
            ApiKeys.DELETE_ACLS,
            3,
            "",
            new DeleteAclsRequestData().setFilters(List.of(new DeleteAclsFilter())),
            ALTER),
        rule(
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            0,
            "",
            new DescribeUserScramCredentialsRequestData(),
            DESCRIBE),
        rule(
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            0,
            "",
            new AlterUserScramCredentialsRequestData()
                .setDeletions(List.of(new ScramCredentialDeletion().setName("ann"))),
            ALTER),
        rule(
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            1,
            "",
            new DescribeClientQuotasRequestData(),
            DESCRIBE_CONFIGS),
        rule(
            ApiKeys.ALTER_CLIENT_QUOTAS,
            1,
            "",
            new AlterClientQuotasRequestData()
                .setEntries(List.of(new AlterClientQuotasRequestData.EntryData())),
            ALTER_CONFIGS));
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
