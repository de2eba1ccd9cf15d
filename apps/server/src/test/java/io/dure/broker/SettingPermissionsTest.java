package io.dure.broker;

import static io.dure.security.AclOperation.ALL;
import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.WRITE;
import static io.dure.security.ResourceType.CLUSTER;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.security.AccessLog;
import io.dure.broker.security.Authorization;
import io.dure.metadata.Access;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A setting that makes the broker act requires more than ALTER_CONFIGS, which Ann always has. */
class SettingPermissionsTest {
  private static final byte OF_TOPIC = 2;
  private static final byte OF_BROKERS = 4;
  private static final byte OF_GROUP = 32;
  private static final String TARGET = "errors.deadletterqueue.topic.name";
  private static final String COPY = "errors.deadletterqueue.copy.record.enable";
  private static final String WINDOW = "restore.window.ms";

  private final AuthorizationFixture fixture = new AuthorizationFixture();
  private final FakeCluster cluster = fixture.cluster;

  SettingPermissionsTest() {
    cluster.topic("orders", 1);
    cluster.topic("dlq.payroll", 1);
    allow(ALTER_CONFIGS, TOPIC, "*");
    allow(ALTER_CONFIGS, GROUP, "*");
    allow(ALTER_CONFIGS, CLUSTER, ResourceType.CLUSTER_NAME);
  }

  private void allow(AclOperation operation, ResourceType type, String name) {
    add(PermissionType.ALLOW, operation, ResourcePattern.literal(type, name));
  }

  private void add(PermissionType type, AclOperation operation, ResourcePattern pattern) {
    cluster.write(
        new MetadataRecord.AclCreated(new Acl(pattern, "User:ann", "*", operation, type)));
  }

  private Access ann() {
    return new Authorization(
            Optional.of(new Authorizer(Set.of(), false)), cluster, new AccessLog(cluster::wallMs))
        .ofAdmin("User:ann", "127.0.0.1")
        .orElseThrow();
  }

  /** Returns the message of the denial, or "forwarded". A null value removes the setting. */
  private String set(byte type, String name, String key, @Nullable String value) {
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(type)
            .setResourceName(name);
    resource
        .configs()
        .add(
            new IncrementalAlterConfigsRequestData.AlterableConfig()
                .setName(key)
                .setValue(value)
                .setConfigOperation((byte) (value == null ? 1 : 0)));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    fixture.commands.clear();
    IncrementalAlterConfigsResponseData response =
        fixture.call(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, request, ann());
    return fixture.commands.isEmpty()
        ? response.responses().getFirst().errorMessage()
        : "forwarded";
  }

  @Test
  void deadLetterTopicRequiresWrite() {
    allow(ALL, TOPIC, "*");
    add(PermissionType.DENY, ALL, ResourcePattern.literal(TOPIC, "dlq.payroll"));

    assertThat(set(OF_GROUP, "g", TARGET, "dlq.payroll")).contains("WRITE", "'dlq.payroll'");
    assertThat(set(OF_GROUP, "g", TARGET, " dlq.payroll ")).contains("WRITE");
    assertThat(set(OF_GROUP, "g", TARGET, "dlq.ann")).isEqualTo("forwarded");
  }

  @Test
  void copyingRequiresWriteButStoppingDeadLettersDoesNot() {
    cluster.write(
        new MetadataRecord.ConfigChanged(
            ConfigResource.group("g"), TARGET, Optional.of("dlq.payroll")));

    assertThat(set(OF_GROUP, "g", COPY, "TRUE")).contains("WRITE", "'dlq.payroll'");
    assertThat(set(OF_GROUP, "g", COPY, "false")).isEqualTo("forwarded");
    assertThat(set(OF_GROUP, "g", TARGET, "")).isEqualTo("forwarded");
    assertThat(set(OF_GROUP, "g", TARGET, null)).isEqualTo("forwarded");
  }

  @Test
  void missingDeadLetterTopicRequiresCreate() {
    allow(WRITE, TOPIC, "*");

    assertThat(set(OF_GROUP, "g", TARGET, "dlq.payroll")).isEqualTo("forwarded");
    assertThat(set(OF_GROUP, "g", TARGET, "dlq.new")).contains("CREATE", "'dlq.new'");
    allow(CREATE, CLUSTER, ResourceType.CLUSTER_NAME);
    assertThat(set(OF_GROUP, "g", TARGET, "dlq.new")).isEqualTo("forwarded");
  }

  @Test
  void shorterRestoreWindowOfATopicRequiresDelete() {
    assertThat(set(OF_TOPIC, "orders", WINDOW, "0")).contains("DELETE", "'orders'");
    assertThat(set(OF_TOPIC, "orders", WINDOW, "999999999")).isEqualTo("forwarded");
    assertThat(set(OF_TOPIC, "orders", "retention.ms", "1")).isEqualTo("forwarded");

    cluster.write(
        new MetadataRecord.TopicConfigured(
            cluster.image().topic("orders").orElseThrow().id(), WINDOW, Optional.of("999999999")));
    assertThat(set(OF_TOPIC, "orders", WINDOW, null)).contains("DELETE");
    var replacement = new AlterConfigsRequestData();
    replacement
        .resources()
        .add(
            new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(OF_TOPIC)
                .setResourceName("orders"));
    AlterConfigsResponseData response = fixture.call(ApiKeys.ALTER_CONFIGS, 2, replacement, ann());
    assertThat(response.responses().getFirst().errorCode())
        .isEqualTo(WireError.TOPIC_AUTHORIZATION_FAILED.code());

    allow(DELETE, TOPIC, "orders");
    assertThat(set(OF_TOPIC, "orders", WINDOW, "0")).isEqualTo("forwarded");
  }

  @Test
  void shorterRestoreWindowOfTheClusterRequiresDeleteOnEveryTopic() {
    allow(DELETE, TOPIC, "orders");
    assertThat(set(OF_BROKERS, "", WINDOW, "0")).contains("DELETE", "all topics");

    allow(DELETE, TOPIC, "*");
    assertThat(set(OF_BROKERS, "", WINDOW, "0")).isEqualTo("forwarded");

    add(PermissionType.DENY, DELETE, ResourcePattern.prefixed(TOPIC, "pay"));
    assertThat(set(OF_BROKERS, "", WINDOW, "0")).contains("DELETE");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"brokers.drained", "brokers.decommissioned", "leader.racks", "balance.grace.ms"})
  void settingThatMovesReplicasOrLeadersRequiresAlter(String key) {
    assertThat(set(OF_BROKERS, "", key, "1")).contains("ALTER permission", "the cluster");

    allow(ALTER, CLUSTER, ResourceType.CLUSTER_NAME);
    assertThat(set(OF_BROKERS, "", key, "1")).isEqualTo("forwarded");
  }
}
