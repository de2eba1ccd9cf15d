package io.dure.broker.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Rng;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.ClientSoftware;
import io.dure.wire.PushedMetrics;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.junit.jupiter.api.Test;

/** Tests client metrics subscriptions and the rate limits on telemetry requests. */
class TelemetryTest {
  private static final int MAX_BYTES = 1_000;
  private static final Uuid INSTANCE = new Uuid(5, 6);

  private ClusterImage image = ClusterImage.EMPTY;
  private final Telemetry telemetry =
      new Telemetry(() -> image.configs(), MAX_BYTES, new CountingRng());
  private long nowMs = 1_000_000;

  private static final class CountingRng implements Rng {
    private long next = 100;

    @Override
    public int below(int bound) {
      return 0;
    }

    @Override
    public long nextLong() {
      return next++;
    }
  }

  private void subscribe(String name, String key, String value) {
    var resource = new ConfigResource(ConfigResource.Kind.CLIENT_METRICS, name);
    image =
        image.apply(
            List.of(new MetadataRecord.ConfigChanged(resource, key, Optional.of(value))),
            image.endOffset() + 1);
  }

  private static ClientIdentity identity(Uuid instance) {
    return new ClientIdentity(
        instance, "payments-7", new ClientSoftware("apache-kafka-java", "4.4.0"), "10.0.0.9", 4711);
  }

  private GetTelemetrySubscriptionsResponseData getSubscriptions(Uuid instance) {
    return telemetry.getSubscriptions(identity(instance), nowMs);
  }

  private WireError push(int subscription, int codec, boolean isLast, int bytes) {
    return telemetry.push(
        new PushTelemetryRequestData()
            .setClientInstanceId(INSTANCE)
            .setSubscriptionId(subscription)
            .setCompressionType((byte) codec)
            .setTerminating(isLast)
            .setMetrics(ByteBuffer.allocate(bytes)),
        identity(INSTANCE),
        nowMs);
  }

  // ---- subscriptions

  @Test
  void clientWithoutInstanceIdIsAssignedOne() {
    Uuid given = telemetry.instance(new GetTelemetrySubscriptionsRequestData());

    assertThat(given).isNotEqualTo(Uuid.ZERO_UUID);
    assertThat(telemetry.instance(new GetTelemetrySubscriptionsRequestData())).isNotEqualTo(given);
    assertThat(
            telemetry.instance(
                new GetTelemetrySubscriptionsRequestData().setClientInstanceId(INSTANCE)))
        .isEqualTo(INSTANCE);
  }

  @Test
  void noMetricsAreRequestedWithoutSubscriptions() {
    GetTelemetrySubscriptionsResponseData response = getSubscriptions(INSTANCE);

    assertThat(response.requestedMetrics()).isEmpty();
    assertThat(response.pushIntervalMs()).isEqualTo(300_000);
    assertThat(response.deltaTemporality()).isTrue();
    assertThat(response.telemetryMaxBytes()).isEqualTo(MAX_BYTES);
  }

  @Test
  void matchingSubscriptionsAreMerged() {
    subscribe("a", "metrics", "x.,y.");
    subscribe("a", "interval.ms", "9000");
    subscribe("b", "metrics", "y.,z.");
    subscribe("b", "interval.ms", "5000");
    subscribe("b", "match", "client_id=pay.*,client_software_version=4\\.4\\..*");
    subscribe("c", "metrics", "never.");
    subscribe("c", "interval.ms", "100");
    subscribe("c", "match", "client_id=pay.*,client_source_port=9.*");

    GetTelemetrySubscriptionsResponseData response = getSubscriptions(INSTANCE);

    assertThat(response.requestedMetrics()).containsExactly("x.", "y.", "z.");
    assertThat(response.pushIntervalMs()).isEqualTo(5_000);
  }

  @Test
  void wildcardOverridesOtherMetricPrefixes() {
    subscribe("a", "metrics", "x.");
    subscribe("b", "metrics", "*");

    assertThat(getSubscriptions(INSTANCE).requestedMetrics()).containsExactly("*");
  }

  @Test
  void eachSelectorMatchesItsClientAttribute() {
    Map<String, String> fits =
        Map.of(
            "client_id", "payments-\\d",
            "client_instance_id", INSTANCE.toString(),
            "client_software_name", "apache-kafka-java",
            "client_software_version", "4\\.4\\.0",
            "client_source_address", "10\\..*",
            "client_source_port", "4711");
    fits.forEach((selector, regex) -> {
      subscribe("fits-" + selector, "metrics", selector + ".");
      subscribe("fits-" + selector, "match", selector + "=" + regex);
      subscribe("not-" + selector, "metrics", "not." + selector);
      subscribe("not-" + selector, "match", selector + "=" + regex + "x");
    });

    assertThat(getSubscriptions(INSTANCE).requestedMetrics())
        .containsExactlyInAnyOrderElementsOf(fits.keySet().stream().map(s -> s + ".").toList());
  }

  @Test
  void subscriptionIdIsSameOnEveryBroker() {
    subscribe("a", "metrics", "x.");
    var other = new Telemetry(() -> image.configs(), MAX_BYTES, new CountingRng());

    assertThat(other.getSubscriptions(identity(INSTANCE), nowMs).subscriptionId())
        .isEqualTo(getSubscriptions(INSTANCE).subscriptionId())
        .isNotEqualTo(getSubscriptions(new Uuid(7, 8)).subscriptionId());
  }

  // ---- rate limits

  @Test
  void earlySubscriptionRequestIsThrottled() {
    getSubscriptions(INSTANCE);

    nowMs += 100_000;
    assertThat(getSubscriptions(INSTANCE).errorCode())
        .isEqualTo(WireError.THROTTLING_QUOTA_EXCEEDED.code());
    nowMs += 200_000;
    assertThat(getSubscriptions(INSTANCE).errorCode()).isEqualTo(WireError.NONE.code());
  }

  @Test
  void onlyPushesAfterTheFirstAreRateLimited() {
    int id = getSubscriptions(INSTANCE).subscriptionId();

    assertThat(push(id, 0, false, 10)).isEqualTo(WireError.NONE);
    nowMs += 150_000;
    assertThat(push(id, 0, false, 10)).isEqualTo(WireError.THROTTLING_QUOTA_EXCEEDED);
    nowMs += 149_000; // one second early
    assertThat(push(id, 0, false, 10)).isEqualTo(WireError.NONE);
  }

  @Test
  void terminatingPushBypassesRateLimitOnce() {
    int id = getSubscriptions(INSTANCE).subscriptionId();
    push(id, 0, false, 10);

    assertThat(push(id, 0, true, 10)).isEqualTo(WireError.NONE);
    assertThat(push(id, 0, true, 10)).isEqualTo(WireError.INVALID_REQUEST);
  }

  @Test
  void staleSubscriptionIdAllowsImmediateRefresh() {
    int id = getSubscriptions(INSTANCE).subscriptionId();
    subscribe("a", "metrics", "x.");

    assertThat(push(id, 0, false, 10)).isEqualTo(WireError.UNKNOWN_SUBSCRIPTION_ID);
    GetTelemetrySubscriptionsResponseData response = getSubscriptions(INSTANCE);
    assertThat(response.errorCode()).isEqualTo(WireError.NONE.code());
    assertThat(push(response.subscriptionId(), 0, false, 10)).isEqualTo(WireError.NONE);
  }

  @Test
  void codecsAndSizesAreChecked() {
    int id = getSubscriptions(INSTANCE).subscriptionId();

    assertThat(push(id, 9, false, 10)).isEqualTo(WireError.UNSUPPORTED_COMPRESSION_TYPE);
    getSubscriptions(INSTANCE);
    assertThat(push(id, 4, false, MAX_BYTES + 1)).isEqualTo(WireError.TELEMETRY_TOO_LARGE);
    nowMs += 300_000;
    assertThat(push(id, 4, false, MAX_BYTES)).isEqualTo(WireError.NONE);
  }

  // ---- stored metrics

  private static PushedMetrics pushed(PushedMetrics.Point... points) {
    return new PushedMetrics(Map.of("group_id", "readers"), List.of(points));
  }

  private static PushedMetrics.Point point(String name, double value, boolean isDelta) {
    return new PushedMetrics.Point(
        new PushedMetrics.Key(name, Map.of("topic", "t")), value, isDelta);
  }

  @Test
  void deltasAreSummedAndOtherValuesReplaced() {
    getSubscriptions(INSTANCE);

    telemetry.store(identity(INSTANCE), pushed(point("sent", 5, true), point("age", 7, false)));
    telemetry.store(identity(INSTANCE), pushed(point("sent", 3, true), point("age", 2, false)));

    ClientReport report = telemetry.reports("", 10, nowMs).getFirst();
    assertThat(report.clientId()).isEqualTo("payments-7");
    assertThat(report.labels()).containsEntry("group_id", "readers");
    assertThat(telemetry.valuesOf(INSTANCE))
        .containsOnly(
            Map.entry(point("sent", 0, true).key(), 8.0),
            Map.entry(point("age", 0, true).key(), 2.0));
  }

  @Test
  void clientIdleForThreeIntervalsIsNotReported() {
    getSubscriptions(INSTANCE);
    telemetry.store(identity(INSTANCE), pushed(point("sent", 5, true)));

    assertThat(telemetry.reports("", 10, nowMs + 900_000)).hasSize(1);
    assertThat(telemetry.reports("", 10, nowMs + 900_001)).isEmpty();
  }

  @Test
  void reportsAreFilteredAndOrderedByMostRecent() {
    for (int i = 1; i <= 3; i++) {
      getSubscriptions(new Uuid(i, i));
      telemetry.store(identity(new Uuid(i, i)), pushed(point("sent", 5, true)));
      nowMs += 1_000;
    }

    assertThat(telemetry.reports("", 2, nowMs))
        .extracting(ClientReport::instance)
        .containsExactly(new Uuid(3, 3), new Uuid(2, 2));
    assertThat(telemetry.reports("payments", 10, nowMs)).hasSize(3);
    assertThat(telemetry.reports("nobody", 10, nowMs)).isEmpty();
  }

  @Test
  void labeledMetricsAreAggregatedBySumOrMax() {
    getSubscriptions(INSTANCE);
    telemetry.store(
        identity(INSTANCE),
        pushed(
            at("producer.node.request.latency.avg", 3, "node_id", "1"),
            at("producer.node.request.latency.avg", 8, "node_id", "2"),
            at("producer.record.send.rate", Double.NaN, "topic", "t"),
            at("consumer.fetch.manager.records.consumed.rate", 10, "topic", "a"),
            at("consumer.fetch.manager.records.consumed.rate", 20, "topic", "b")));

    assertThat(telemetry.reports("", 10, nowMs).getFirst().figures())
        .containsOnly(Map.entry(ClientMetric.PRODUCE_MS, 8.0), Map.entry(ClientMetric.READ, 30.0));

    telemetry.store(
        identity(INSTANCE),
        pushed(
            new PushedMetrics.Point(
                new PushedMetrics.Key(
                    "org.apache.kafka.consumer.fetch.manager.records.consumed.rate", Map.of()),
                29,
                false)));

    assertThat(telemetry.reports("", 10, nowMs).getFirst().figures())
        .containsEntry(ClientMetric.READ, 29.0);
  }

  private static PushedMetrics.Point at(String name, double value, String key, String of) {
    return new PushedMetrics.Point(
        new PushedMetrics.Key("org.apache.kafka." + name, Map.of(key, of)), value, false);
  }

  @Test
  void storedMetricsSizeIsBounded() {
    var clientMetricsStore = new ClientMetricsStore();
    PushedMetrics much =
        pushed(
            IntStream.range(0, 5_000)
                .mapToObj(i -> point("metric-" + i, 1, true))
                .toArray(PushedMetrics.Point[]::new));

    for (int i = 1; i <= 100; i++) {
      clientMetricsStore.add(new Uuid(i, i), much);
      assertThat(clientMetricsStore.bytes()).isLessThanOrEqualTo(ClientMetricsStore.MAX_BYTES);
    }

    assertThat(clientMetricsStore.contains(new Uuid(1, 1))).isFalse();
    assertThat(clientMetricsStore.values(new Uuid(100, 100))).hasSizeBetween(1_000, 4_999);
  }

  @Test
  void numberOfClientsIsBounded() {
    for (int i = 1; i <= Telemetry.MAX_CLIENTS + 1; i++) {
      getSubscriptions(new Uuid(i, i));
    }

    // The first client was evicted, so its request is accepted as new. The second client was not
    // evicted.
    assertThat(getSubscriptions(new Uuid(2, 2)).errorCode())
        .isEqualTo(WireError.THROTTLING_QUOTA_EXCEEDED.code());
    assertThat(getSubscriptions(new Uuid(1, 1)).errorCode()).isEqualTo(WireError.NONE.code());
  }
}
