package io.dure.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.wire.Apis;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that the broker advertises the versions of {@link Apis} and rejects all other versions.
 * {@code EveryVersionIT} and {@code KafkaCompatibilityIT} verify the responses in each version,
 * except for the lists of settings, which differ from Kafka's.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdvertisedVersionsTest {
  @SuppressWarnings("NullAway.Init")
  private BrokerUnderTest broker;

  @SuppressWarnings("NullAway.Init")
  private RawConnection connection;

  private final Map<ApiKeys, ApiVersion> advertised = new EnumMap<>(ApiKeys.class);

  @BeforeAll
  void startBroker(@TempDir Path directory) {
    broker = BrokerUnderTest.broker(directory);
    connection = new RawConnection(broker.address());
    ApiVersionsResponseData versions =
        connection.sendAndReceive(
            ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData(), ApiVersionsResponseData.class);
    for (ApiVersion api : versions.apiKeys()) {
      if (ApiKeys.hasId(api.apiKey())) {
        advertised.put(ApiKeys.forId(api.apiKey()), api);
      }
    }
  }

  @AfterAll
  void stopBroker() {
    connection.close();
    broker.close();
  }

  @Test
  void advertisedVersionsMatchApiTable() {
    if (!broker.isForked()) {
      return;
    }
    assertThat(advertised.keySet()).isEqualTo(Apis.table().keySet());
    Apis.table()
        .forEach((api, range) -> {
          assertThat(advertised.get(api).minVersion()).as(api.name).isEqualTo(range.announcedMin());
          assertThat(advertised.get(api).maxVersion()).as(api.name).isEqualTo(range.max());
        });
  }

  @Test
  void allSettingsAreDescribedInEveryVersion() {
    String topic = "described-" + UUID.randomUUID();
    var create = new CreateTopicsRequestData().setTimeoutMs(20_000);
    create
        .topics()
        .add(
            new CreatableTopic()
                .setName(topic)
                .setNumPartitions(1)
                .setReplicationFactor((short) 1));
    connection.sendAndReceive(ApiKeys.CREATE_TOPICS, 7, create, CreateTopicsResponseData.class);
    await("the topic").until(() -> !settings(ConfigResource.Type.TOPIC, topic, 1).isEmpty());

    ApiKeys api = ApiKeys.DESCRIBE_CONFIGS;
    for (int version = oldestVersion(api); version <= api.latestVersion(); version++) {
      List<DescribeConfigsResourceResult> ofTopic =
          settings(ConfigResource.Type.TOPIC, topic, version);
      assertThat(ofTopic)
          .allMatch(setting -> setting.configSource() > 0)
          .extracting(DescribeConfigsResourceResult::name)
          .contains("cleanup.policy", "retention.ms", "max.message.bytes");
      if (version >= 3) {
        assertThat(ofTopic)
            .allMatch(setting -> setting.configType() > 0 && setting.documentation() != null);
      }
      assertThat(settings(ConfigResource.Type.BROKER, "1", version)).isNotEmpty();
    }
  }

  private List<DescribeConfigsResourceResult> settings(
      ConfigResource.Type type, String name, int version) {
    var resource =
        new DescribeConfigsResource()
            .setResourceType(type.id())
            .setResourceName(name)
            .setConfigurationKeys(null);
    var request =
        new DescribeConfigsRequestData()
            .setResources(List.of(resource))
            .setIncludeSynonyms(true)
            .setIncludeDocumentation(version >= 3);
    return connection
        .sendAndReceive(
            ApiKeys.DESCRIBE_CONFIGS, version, request, DescribeConfigsResponseData.class)
        .results()
        .getFirst()
        .configs();
  }

  /**
   * Returns the lowest version to test. Produce is advertised from version 0 but supported from
   * version 3 (KAFKA-18659).
   */
  private short oldestVersion(ApiKeys api) {
    short announced = advertised.get(api).minVersion();
    return (short) Math.max(announced, api.oldestVersion());
  }

  // ---- versions and APIs that are not advertised

  @Test
  void unsupportedApiVersionsRequestGetsVersionZeroResponse() {
    ByteBuffer flexible =
        ByteBuffer.allocate(11).put(header(ApiKeys.API_VERSIONS.id, (short) 99, 77));
    connection.sendFrame(flexible.rewind());

    ByteBuffer response = connection.receive().orElseThrow();

    assertThat(response.getInt()).as("correlation ID").isEqualTo(77);
    var fields = Fields.of(ApiKeys.API_VERSIONS.messageType.responseSchemas()[0], response);
    assertThat(fields.errors()).containsExactly(Errors.UNSUPPORTED_VERSION.code());
    response.position(4);
    var told = new ApiVersionsResponseData(new ByteBufferAccessor(response), (short) 0);
    ApiVersion own = told.apiKeys().find(ApiKeys.API_VERSIONS.id);
    assertThat(own.maxVersion()).isEqualTo(advertised.get(ApiKeys.API_VERSIONS).maxVersion());
  }

  @TestFactory
  Stream<DynamicTest> unadvertisedVersionClosesConnection() {
    Set<ApiKeys> served = EnumSet.copyOf(advertised.keySet());
    served.remove(ApiKeys.API_VERSIONS);
    return served.stream()
        .flatMap(api -> {
          short above = (short) (advertised.get(api).maxVersion() + 1);
          short below = (short) (oldestVersion(api) - 1);
          return Stream.of(above, below, Short.MAX_VALUE, (short) -1)
              .distinct()
              .map(version ->
                  DynamicTest.dynamicTest(
                      api.name + " " + version,
                      () -> assertClosesConnection(header(api.id, version, 1))));
        });
  }

  @Test
  void unknownApiKeyClosesConnection() {
    assertClosesConnection(header((short) 9_999, (short) 0, 1));
    assertClosesConnection(header((short) -1, (short) 0, 1));
    assertClosesConnection(header(ApiKeys.VOTE.id, (short) 0, 1));
  }

  @Test
  void malformedRequestClosesConnection() {
    assertClosesConnection(ByteBuffer.allocate(0));
    assertClosesConnection(ByteBuffer.allocate(3));
    assertClosesConnection(header(ApiKeys.METADATA.id, (short) 9, 1));
    assertClosesConnection(
        ByteBuffer.wrap("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
  }

  private void assertClosesConnection(ByteBuffer frame) {
    try (var wire = new RawConnection(broker.address())) {
      wire.sendFrame(frame);
      assertThat(wire.receive()).isEmpty();
    }
  }

  /** Returns the first 8 bytes of a request header, followed by a null client ID. */
  private static ByteBuffer header(short api, short version, int correlationId) {
    return ByteBuffer.allocate(10)
        .putShort(api)
        .putShort(version)
        .putInt(correlationId)
        .putShort((short) -1)
        .flip();
  }
}
