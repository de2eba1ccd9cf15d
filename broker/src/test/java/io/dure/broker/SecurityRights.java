package io.dure.broker;

import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.wire.WireError.CLUSTER_AUTHORIZATION_FAILED;

import io.dure.broker.request.Right;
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

/** The rights that requests about logins, access lists, passwords and quotas need. */
final class SecurityRights {
  private SecurityRights() {}

  static List<RightsRule> rules() {
    return Stream.concat(free(), managed()).toList();
  }

  private static Stream<RightsRule> free() {
    return Stream.concat(
        Stream.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE)
            .map(api -> RightsRule.free(api, "to log in")),
        Stream.of(
                ApiKeys.CREATE_DELEGATION_TOKEN,
                ApiKeys.RENEW_DELEGATION_TOKEN,
                ApiKeys.EXPIRE_DELEGATION_TOKEN,
                ApiKeys.DESCRIBE_DELEGATION_TOKEN)
            .map(api -> RightsRule.free(api, "refused to everybody")));
  }

  private static Stream<RightsRule> managed() {
    return Stream.of(
        rule(
            ApiKeys.DESCRIBE_ACLS,
            3,
            "all",
            new DescribeAclsRequestData()
                .setResourceTypeFilter((byte) 1)
                .setPatternTypeFilter((byte) 1)
                .setOperation((byte) 1)
                .setPermissionType((byte) 1),
            DESCRIBE),
        rule(
            ApiKeys.CREATE_ACLS,
            3,
            "one",
            new CreateAclsRequestData().setCreations(List.of(new AclCreation())),
            ALTER),
        rule(
            ApiKeys.DELETE_ACLS,
            3,
            "by a filter",
            new DeleteAclsRequestData().setFilters(List.of(new DeleteAclsFilter())),
            ALTER),
        rule(
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            0,
            "of all users",
            new DescribeUserScramCredentialsRequestData(),
            DESCRIBE),
        rule(
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            0,
            "delete one",
            new AlterUserScramCredentialsRequestData()
                .setDeletions(List.of(new ScramCredentialDeletion().setName("ann"))),
            ALTER),
        rule(
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            1,
            "all",
            new DescribeClientQuotasRequestData(),
            DESCRIBE_CONFIGS),
        rule(
            ApiKeys.ALTER_CLIENT_QUOTAS,
            1,
            "one",
            new AlterClientQuotasRequestData()
                .setEntries(List.of(new AlterClientQuotasRequestData.EntryData())),
            ALTER_CONFIGS));
  }

  private static RightsRule rule(
      ApiKeys api, int version, String what, ApiMessage request, AclOperation needed) {
    return RightsRule.of(
        api,
        version,
        what,
        _ -> request,
        Map.of(Right.onCluster(needed), CLUSTER_AUTHORIZATION_FAILED));
  }
}
