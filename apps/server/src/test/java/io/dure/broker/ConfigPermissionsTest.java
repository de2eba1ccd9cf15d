package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.ResourcePermission;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests configuration requests for several resources, of which the client is authorized to describe
 * or alter only some.
 */
class ConfigPermissionsTest {
  private static final byte TOPIC_TYPE = 2;
  private static final byte BROKER_TYPE = 4;
  private static final byte LOGGER_TYPE = 8;
  private static final byte METRICS_TYPE = 16;
  private static final byte GROUP_TYPE = 32;
  private static final short NONE = WireError.NONE.code();
  private static final short TOPIC_DENIED = WireError.TOPIC_AUTHORIZATION_FAILED.code();
  private static final short GROUP_DENIED = WireError.GROUP_AUTHORIZATION_FAILED.code();
  private static final short CLUSTER_DENIED = WireError.CLUSTER_AUTHORIZATION_FAILED.code();

  /** The name of a resource of each type. */
  private static final Map<Byte, String> RESOURCES =
      new TreeMap<>(
          Map.of(
              TOPIC_TYPE,
              TOPIC,
              BROKER_TYPE,
              "1",
              LOGGER_TYPE,
              "1",
              METRICS_TYPE,
              "m",
              GROUP_TYPE,
              GROUP));

  private final AuthorizationFixture fixture = new AuthorizationFixture();

  @BeforeEach
  void setUp() {
    fixture.cluster.controllerRequests =
        new ControllerRequestHandler(
            (command, done) -> {
              fixture.commands.add(command);
              var changes = ((Command.AlterConfigs) command).alterations();
              done.accept(
                  Optional.of(
                      new CommandResult.ConfigsAltered(
                          changes.stream().map(_ -> CommandResult.Result.DONE).toList())));
            },
            new FakeRng());
  }

  private Map<Byte, Short> describe(Access access) {
    List<DescribeConfigsResource> resources =
        RESOURCES.entrySet().stream()
            .map(each ->
                new DescribeConfigsResource()
                    .setResourceType(each.getKey())
                    .setResourceName(each.getValue()))
            .toList();
    DescribeConfigsResponseData response =
        fixture.call(
            ApiKeys.DESCRIBE_CONFIGS,
            4,
            new DescribeConfigsRequestData().setResources(resources),
            access);
    var errors = new TreeMap<Byte, Short>();
    for (var result : response.results()) {
      errors.put(result.resourceType(), result.errorCode());
      assertThat(result.configs().isEmpty() && result.resourceType() != BROKER_TYPE)
          .isEqualTo(result.errorCode() != NONE && result.resourceType() != BROKER_TYPE);
    }
    return errors;
  }

  private static ResourcePermission on(ResourceType type, String name, AclOperation operation) {
    return new ResourcePermission(operation, type, name);
  }

  @Test
  void describeReturnsOnlyAuthorizedResources() {
    AclOperation operation = AclOperation.DESCRIBE_CONFIGS;

    assertThat(describe(FakeAccess.of(on(ResourceType.TOPIC, TOPIC, operation))))
        .isEqualTo(
            Map.of(
                TOPIC_TYPE,
                NONE,
                BROKER_TYPE,
                CLUSTER_DENIED,
                LOGGER_TYPE,
                CLUSTER_DENIED,
                METRICS_TYPE,
                CLUSTER_DENIED,
                GROUP_TYPE,
                GROUP_DENIED));
    assertThat(
            describe(
                FakeAccess.of(
                    ResourcePermission.onCluster(operation),
                    on(ResourceType.GROUP, GROUP, operation))))
        .isEqualTo(
            Map.of(
                TOPIC_TYPE,
                TOPIC_DENIED,
                BROKER_TYPE,
                NONE,
                LOGGER_TYPE,
                NONE,
                METRICS_TYPE,
                NONE,
                GROUP_TYPE,
                NONE));
  }

  @Test
  void unauthorizedMissingTopicIsDeniedWithoutDelay() {
    var missing =
        new DescribeConfigsResource().setResourceType(TOPIC_TYPE).setResourceName("missing");
    long before = fixture.cluster.nowMs();

    DescribeConfigsResponseData response =
        fixture.call(
            ApiKeys.DESCRIBE_CONFIGS,
            4,
            new DescribeConfigsRequestData().setResources(List.of(missing)),
            FakeAccess.of());

    assertThat(response.results().getFirst().errorCode()).isEqualTo(TOPIC_DENIED);
    assertThat(fixture.cluster.nowMs()).isEqualTo(before);
  }

  private IncrementalAlterConfigsRequestData incremental() {
    var request = new IncrementalAlterConfigsRequestData();
    RESOURCES.forEach((type, name) -> {
      var resource = new AlterConfigsResource().setResourceType(type).setResourceName(name);
      resource.configs().add(new AlterableConfig().setName("io.dure").setValue("DEBUG"));
      request.resources().add(resource);
    });
    return request;
  }

  private Map<Byte, Short> change(Access access) {
    IncrementalAlterConfigsResponseData response =
        fixture.call(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, incremental(), access);
    var errors = new TreeMap<Byte, Short>();
    response.responses().forEach(each -> errors.put(each.resourceType(), each.errorCode()));
    return errors;
  }

  @Test
  void incrementalAlterAppliesOnlyToAuthorizedResources() {
    AclOperation operation = AclOperation.ALTER_CONFIGS;

    assertThat(change(FakeAccess.of(on(ResourceType.TOPIC, TOPIC, operation))))
        .isEqualTo(
            Map.of(
                TOPIC_TYPE,
                NONE,
                BROKER_TYPE,
                CLUSTER_DENIED,
                LOGGER_TYPE,
                CLUSTER_DENIED,
                METRICS_TYPE,
                CLUSTER_DENIED,
                GROUP_TYPE,
                GROUP_DENIED));
    assertThat(fixture.loggers.levels()).containsEntry("io.dure", "INFO");
    assertThat(fixture.commands)
        .satisfiesExactly(command ->
            assertThat(((Command.AlterConfigs) command).alterations())
                .extracting(Command.Alteration::target)
                .containsExactly(new Command.ConfigTarget.Topic(TOPIC)));

    assertThat(change(FakeAccess.of(ResourcePermission.onCluster(operation))))
        .isEqualTo(
            Map.of(
                TOPIC_TYPE,
                TOPIC_DENIED,
                BROKER_TYPE,
                NONE,
                LOGGER_TYPE,
                NONE,
                METRICS_TYPE,
                NONE,
                GROUP_TYPE,
                GROUP_DENIED));
    assertThat(fixture.loggers.levels()).containsEntry("io.dure", "DEBUG");
  }

  @Test
  void legacyAlterAppliesOnlyToAuthorizedResources() {
    var request = new AlterConfigsRequestData();
    for (String topic : List.of("other", TOPIC)) {
      request
          .resources()
          .add(
              new AlterConfigsRequestData.AlterConfigsResource()
                  .setResourceType(TOPIC_TYPE)
                  .setResourceName(topic));
    }

    AlterConfigsResponseData response =
        fixture.call(
            ApiKeys.ALTER_CONFIGS,
            2,
            request,
            FakeAccess.of(on(ResourceType.TOPIC, TOPIC, AclOperation.ALTER_CONFIGS)));

    assertThat(response.responses())
        .allSatisfy(each ->
            assertThat(each.errorCode())
                .isEqualTo(each.resourceName().equals(TOPIC) ? NONE : TOPIC_DENIED))
        .hasSize(2);
    assertThat(((Command.AlterConfigs) fixture.commands.getLast()).alterations()).hasSize(1);
  }
}
