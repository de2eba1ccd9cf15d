package io.dure.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.admin.AclText;
import io.dure.cli.security.AclBindings;
import io.dure.cli.security.PermissionOptions;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class AclSyntaxTest {
  private static Acl acl(PermissionType permission, AclOperation operation, String topic) {
    return new Acl(
        AclSyntax.pattern(ResourceType.TOPIC, topic),
        AclSyntax.principal("billing"),
        Acl.ANY_HOST,
        operation,
        permission);
  }

  @Test
  void trailingStarIsParsedAsPrefixOrWildcard() {
    assertThat(AclSyntax.pattern(ResourceType.TOPIC, "orders"))
        .isEqualTo(ResourcePattern.literal(ResourceType.TOPIC, "orders"));
    assertThat(AclSyntax.pattern(ResourceType.TOPIC, "orders-*"))
        .isEqualTo(ResourcePattern.prefixed(ResourceType.TOPIC, "orders-"));
    assertThat(AclSyntax.pattern(ResourceType.GROUP, "*"))
        .isEqualTo(ResourcePattern.literal(ResourceType.GROUP, ResourcePattern.ANY_NAME));
    assertThat(AclSyntax.pattern(ResourceType.CLUSTER, "").name()).isEqualTo("kafka-cluster");
  }

  @Test
  void invalidNameOperationOrTypeIsRejectedWithValidValues() {
    assertThatThrownBy(() -> AclSyntax.pattern(ResourceType.TOPIC, "orders,payments"))
        .hasMessageContaining("invalid topic name: orders,payments")
        .hasMessageContaining("Separate multiple topics with spaces");
    assertThatThrownBy(() -> AclSyntax.pattern(ResourceType.GROUP, ""))
        .hasMessageContaining("a group name is required");
    assertThatThrownBy(() -> AclSyntax.operation("write", ResourceType.GROUP))
        .hasMessageContaining("read, describe, delete, describe-configs, alter-configs, all");
    assertThatThrownBy(() -> AclSyntax.type("topics"))
        .hasMessageContaining("topic, group, cluster");
  }

  @Test
  void aclIsFormattedAsSentence() {
    assertThat(AclText.describe(acl(PermissionType.ALLOW, AclOperation.READ, "orders-*")))
        .isEqualTo("billing may read topic orders-*");
    assertThat(AclText.describe(acl(PermissionType.DENY, AclOperation.ALTER_CONFIGS, "*")))
        .isEqualTo("billing may not alter-configs every topic");
    assertThat(AclText.describe(acl(PermissionType.DENY, AclOperation.ALL, "orders")))
        .isEqualTo("billing may not perform any operation on topic orders");
    var allUsers =
        new Acl(
            AclSyntax.pattern(ResourceType.CLUSTER, ""),
            AclSyntax.principal("*"),
            "10.0.0.7",
            AclOperation.ALL,
            PermissionType.ALLOW);
    assertThat(AclText.describe(allUsers))
        .isEqualTo("all users may perform any operation on the cluster from 10.0.0.7");
  }

  @Test
  void aclsRoundTripThroughKafkaBindings() {
    List<Acl> rules =
        Arrays.stream(ResourceType.values())
            .flatMap(type ->
                type.operations().stream()
                    .map(operation ->
                        new Acl(
                            AclSyntax.pattern(type, "a*"),
                            "User:CN=a,O=b",
                            "10.0.0.7",
                            operation,
                            operation == AclOperation.DESCRIBE
                                ? PermissionType.DENY
                                : PermissionType.ALLOW)))
            .toList();

    assertThat(rules.stream().map(AclBindings::binding).map(AclBindings::acl))
        .allSatisfy(acl -> assertThat(acl).isPresent())
        .extracting(acl -> acl.orElseThrow())
        .isEqualTo(rules);
    assertThat(AclBindings.binding(rules.getFirst()).isUnknown()).isFalse();
  }

  @Test
  void unknownOptionIsNotTreatedAsTopicName() {
    var options = new PermissionOptions();
    options.read = List.of("orders", "--pasword", "secret");

    assertThatThrownBy(options::permissions).hasMessageContaining("unknown option --pasword");
  }
}
