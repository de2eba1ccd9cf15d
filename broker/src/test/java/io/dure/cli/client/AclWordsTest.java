package io.dure.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.cli.security.AclBindings;
import io.dure.cli.security.RightsOptions;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class AclWordsTest {
  private static Acl rule(PermissionType permission, AclOperation operation, String topic) {
    return new Acl(
        AclWords.pattern(ResourceType.TOPIC, topic),
        AclWords.principal("billing"),
        Acl.ANY_HOST,
        operation,
        permission);
  }

  @Test
  void aStarStandsForAllNamesThatBeginSo() {
    assertThat(AclWords.pattern(ResourceType.TOPIC, "orders"))
        .isEqualTo(ResourcePattern.literal(ResourceType.TOPIC, "orders"));
    assertThat(AclWords.pattern(ResourceType.TOPIC, "orders-*"))
        .isEqualTo(ResourcePattern.prefixed(ResourceType.TOPIC, "orders-"));
    assertThat(AclWords.pattern(ResourceType.GROUP, "*"))
        .isEqualTo(ResourcePattern.literal(ResourceType.GROUP, ResourcePattern.ANY_NAME));
    assertThat(AclWords.pattern(ResourceType.CLUSTER, "").name()).isEqualTo("kafka-cluster");
  }

  @Test
  void whatIsNoTopicOrNoOperationIsRefusedWithWhatIsOne() {
    assertThatThrownBy(() -> AclWords.pattern(ResourceType.TOPIC, "orders,payments"))
        .hasMessageContaining("no topic can be called orders,payments")
        .hasMessageContaining("separated by spaces");
    assertThatThrownBy(() -> AclWords.pattern(ResourceType.GROUP, ""))
        .hasMessageContaining("a group needs a name");
    assertThatThrownBy(() -> AclWords.operation("write", ResourceType.GROUP))
        .hasMessageContaining("read, describe, delete, describe-configs, alter-configs or all");
    assertThatThrownBy(() -> AclWords.type("topics")).hasMessageContaining("topic, group, cluster");
  }

  @Test
  void aRuleIsASentence() {
    assertThat(AclWords.sentence(rule(PermissionType.ALLOW, AclOperation.READ, "orders-*")))
        .isEqualTo("billing may read topic orders-*");
    assertThat(AclWords.sentence(rule(PermissionType.DENY, AclOperation.ALTER_CONFIGS, "*")))
        .isEqualTo("billing may not alter-configs every topic");
    assertThat(AclWords.sentence(rule(PermissionType.DENY, AclOperation.ALL, "orders")))
        .isEqualTo("billing may do nothing with topic orders");
    var everybody =
        new Acl(
            AclWords.pattern(ResourceType.CLUSTER, ""),
            AclWords.principal("*"),
            "10.0.0.7",
            AclOperation.ALL,
            PermissionType.ALLOW);
    assertThat(AclWords.sentence(everybody))
        .isEqualTo("every user may do everything with the cluster from 10.0.0.7");
  }

  @Test
  void kafkasAdminClientGetsAndGivesTheSameRules() {
    List<Acl> rules =
        Arrays.stream(ResourceType.values())
            .flatMap(type ->
                type.operations().stream()
                    .map(operation ->
                        new Acl(
                            AclWords.pattern(type, "a*"),
                            "User:CN=a,O=b",
                            "10.0.0.7",
                            operation,
                            operation == AclOperation.DESCRIBE
                                ? PermissionType.DENY
                                : PermissionType.ALLOW)))
            .toList();

    assertThat(rules.stream().map(AclBindings::binding).map(AclBindings::acl))
        .allSatisfy(rule -> assertThat(rule).isPresent())
        .extracting(rule -> rule.orElseThrow())
        .isEqualTo(rules);
    assertThat(AclBindings.binding(rules.getFirst()).isUnknown()).isFalse();
  }

  @Test
  void anOptionThatDoesNotExistIsNoName() {
    var options = new RightsOptions();
    options.read = List.of("orders", "--pasword", "secret");

    assertThatThrownBy(options::rights).hasMessageContaining("no option --pasword");
  }
}
