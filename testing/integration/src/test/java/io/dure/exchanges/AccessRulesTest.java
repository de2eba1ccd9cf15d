package io.dure.exchanges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AccessRulesTest {
  private static AclCreation rule(ResourceType type, String name, AclOperation operation) {
    return new AclCreation()
        .setResourceType(type.code())
        .setResourceName(name)
        .setPrincipal("User:ann")
        .setHost("*")
        .setOperation(operation.code())
        .setPermissionType(AclPermissionType.ALLOW.code());
  }

  @Test
  void eachOperationCreatesOneAcl() {
    assertThat(AccessRules.parse("allow ann READ,WRITE topic orders").rules())
        .containsExactly(
            rule(ResourceType.TOPIC, "orders", AclOperation.READ),
            rule(ResourceType.TOPIC, "orders", AclOperation.WRITE));
  }

  @Test
  void asteriskDenotesPrefixOrWildcard() {
    assertThat(AccessRules.parse("deny * ALL group secret* from 10.0.0.1").rules())
        .containsExactly(
            rule(ResourceType.GROUP, "secret", AclOperation.ALL)
                .setResourcePatternType(PatternType.PREFIXED.code())
                .setPrincipal("User:*")
                .setHost("10.0.0.1")
                .setPermissionType(AclPermissionType.DENY.code()));
    assertThat(AccessRules.parse("allow ann WRITE transactional-id *").rules())
        .containsExactly(rule(ResourceType.TRANSACTIONAL_ID, "*", AclOperation.WRITE));
  }

  @Test
  void resourceNameAndTypeAreOptional() {
    List<AclCreation> forCluster =
        List.of(rule(ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALL));

    assertThat(AccessRules.parse("allow ann ALL cluster").rules()).isEqualTo(forCluster);
    assertThat(AccessRules.parse("allow ann ALL").rules()).hasSize(4).containsAll(forCluster);
  }

  @Test
  void invalidRuleIsRejectedWithInvalidWordInMessage() {
    assertThatThrownBy(() -> AccessRules.parse("allow ann")).hasMessageContaining("allow ann");
    assertThatThrownBy(() -> AccessRules.parse("allow ann SEE topic t"))
        .hasMessageContaining("unknown operation SEE");
    assertThatThrownBy(() -> AccessRules.parse("allow ann READ queue t"))
        .hasMessageContaining("queue");
  }
}
