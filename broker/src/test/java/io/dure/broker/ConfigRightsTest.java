package io.dure.broker;

import static io.dure.broker.RightsScene.GROUP;
import static io.dure.broker.RightsScene.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.Access;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.Right;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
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

/** The settings of several resources, of which the client may see or change only some. */
class ConfigRightsTest {
  private static final byte OF_TOPIC = 2;
  private static final byte OF_BROKER = 4;
  private static final byte OF_LOGGER = 8;
  private static final byte OF_METRICS = 16;
  private static final byte OF_GROUP = 32;
  private static final short NONE = WireError.NONE.code();
  private static final short NO_TOPIC = WireError.TOPIC_AUTHORIZATION_FAILED.code();
  private static final short NO_GROUP = WireError.GROUP_AUTHORIZATION_FAILED.code();
  private static final short NO_CLUSTER = WireError.CLUSTER_AUTHORIZATION_FAILED.code();

  /** The name of a resource of each type. */
  private static final Map<Byte, String> RESOURCES =
      new TreeMap<>(
          Map.of(
              OF_TOPIC, TOPIC, OF_BROKER, "1", OF_LOGGER, "1", OF_METRICS, "m", OF_GROUP, GROUP));

  private final RightsScene scene = new RightsScene();

  @BeforeEach
  void theControllerDoesAsItIsTold() {
    scene.cluster.controllerRequests =
        new ControllerRequestHandler(
            (command, done) -> {
              scene.commands.add(command);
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
        scene.ask(
            ApiKeys.DESCRIBE_CONFIGS,
            4,
            new DescribeConfigsRequestData().setResources(resources),
            access);
    var errors = new TreeMap<Byte, Short>();
    for (var result : response.results()) {
      errors.put(result.resourceType(), result.errorCode());
      assertThat(result.configs().isEmpty() && result.resourceType() != OF_BROKER)
          .isEqualTo(result.errorCode() != NONE && result.resourceType() != OF_BROKER);
    }
    return errors;
  }

  private static Right on(ResourceType type, String name, AclOperation operation) {
    return new Right(operation, type, name);
  }

  @Test
  void describesTheSettingsThatTheClientMaySee() {
    AclOperation operation = AclOperation.DESCRIBE_CONFIGS;

    assertThat(describe(FakeAccess.of(on(ResourceType.TOPIC, TOPIC, operation))))
        .isEqualTo(
            Map.of(
                OF_TOPIC,
                NONE,
                OF_BROKER,
                NO_CLUSTER,
                OF_LOGGER,
                NO_CLUSTER,
                OF_METRICS,
                NO_CLUSTER,
                OF_GROUP,
                NO_GROUP));
    assertThat(
            describe(
                FakeAccess.of(
                    Right.onCluster(operation), on(ResourceType.GROUP, GROUP, operation))))
        .isEqualTo(
            Map.of(
                OF_TOPIC,
                NO_TOPIC,
                OF_BROKER,
                NONE,
                OF_LOGGER,
                NONE,
                OF_METRICS,
                NONE,
                OF_GROUP,
                NONE));
  }

  @Test
  void aHiddenTopicIsRefusedAsFastAsAMissingOne() {
    var missing =
        new DescribeConfigsResource().setResourceType(OF_TOPIC).setResourceName("missing");
    long before = scene.cluster.nowMs();

    DescribeConfigsResponseData response =
        scene.ask(
            ApiKeys.DESCRIBE_CONFIGS,
            4,
            new DescribeConfigsRequestData().setResources(List.of(missing)),
            FakeAccess.of());

    assertThat(response.results().getFirst().errorCode()).isEqualTo(NO_TOPIC);
    assertThat(scene.cluster.nowMs()).isEqualTo(before);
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
        scene.ask(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, incremental(), access);
    var errors = new TreeMap<Byte, Short>();
    response.responses().forEach(each -> errors.put(each.resourceType(), each.errorCode()));
    return errors;
  }

  @Test
  void changesTheSettingsThatTheClientMayChange() {
    AclOperation operation = AclOperation.ALTER_CONFIGS;

    assertThat(change(FakeAccess.of(on(ResourceType.TOPIC, TOPIC, operation))))
        .isEqualTo(
            Map.of(
                OF_TOPIC,
                NONE,
                OF_BROKER,
                NO_CLUSTER,
                OF_LOGGER,
                NO_CLUSTER,
                OF_METRICS,
                NO_CLUSTER,
                OF_GROUP,
                NO_GROUP));
    assertThat(scene.loggers.levels()).containsEntry("io.dure", "INFO");
    assertThat(scene.commands)
        .satisfiesExactly(command ->
            assertThat(((Command.AlterConfigs) command).alterations())
                .extracting(Command.Alteration::target)
                .containsExactly(new Command.ConfigTarget.Topic(TOPIC)));

    assertThat(change(FakeAccess.of(Right.onCluster(operation))))
        .isEqualTo(
            Map.of(
                OF_TOPIC,
                NO_TOPIC,
                OF_BROKER,
                NONE,
                OF_LOGGER,
                NONE,
                OF_METRICS,
                NONE,
                OF_GROUP,
                NO_GROUP));
    assertThat(scene.loggers.levels()).containsEntry("io.dure", "DEBUG");
  }

  @Test
  void replacesOnlyTheSettingsThatTheClientMayChange() {
    var request = new AlterConfigsRequestData();
    for (String topic : List.of("other", TOPIC)) {
      request
          .resources()
          .add(
              new AlterConfigsRequestData.AlterConfigsResource()
                  .setResourceType(OF_TOPIC)
                  .setResourceName(topic));
    }

    AlterConfigsResponseData response =
        scene.ask(
            ApiKeys.ALTER_CONFIGS,
            2,
            request,
            FakeAccess.of(on(ResourceType.TOPIC, TOPIC, AclOperation.ALTER_CONFIGS)));

    assertThat(response.responses())
        .allSatisfy(each ->
            assertThat(each.errorCode())
                .isEqualTo(each.resourceName().equals(TOPIC) ? NONE : NO_TOPIC))
        .hasSize(2);
    assertThat(((Command.AlterConfigs) scene.commands.getLast()).alterations()).hasSize(1);
  }
}
