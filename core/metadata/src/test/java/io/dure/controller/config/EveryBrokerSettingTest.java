package io.dure.controller.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.BalanceKeys;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import io.dure.config.TuningKeys;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ConfigResource;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that every dynamic broker setting of Apache Kafka is applied, accepted with a warning,
 * or rejected with a reason. The list comes from Kafka's {@code DynamicBrokerConfig} and omits the
 * TLS and SASL settings, which cannot be changed dynamically.
 */
class EveryBrokerSettingTest {
  /** Topic defaults and replication throttle rates. */
  private static final List<String> ACCEPTED =
      List.of(
          "compression.gzip.level",
          "compression.lz4.level",
          "compression.type",
          "compression.zstd.level",
          "follower.replication.throttled.rate",
          "leader.replication.throttled.rate",
          "log.cleaner.delete.retention.ms",
          "log.cleaner.max.compaction.lag.ms",
          "log.cleaner.min.cleanable.ratio",
          "log.cleaner.min.compaction.lag.ms",
          "log.cleanup.policy",
          "log.flush.interval.messages",
          "log.flush.interval.ms",
          "log.index.interval.bytes",
          "log.index.size.max.bytes",
          "log.local.retention.bytes",
          "log.local.retention.ms",
          "log.message.timestamp.after.max.ms",
          "log.message.timestamp.before.max.ms",
          "log.message.timestamp.type",
          "log.preallocate",
          "log.remote.copy.lag.bytes",
          "log.remote.copy.lag.ms",
          "log.retention.bytes",
          "log.retention.ms",
          "log.roll.jitter.ms",
          "log.roll.ms",
          "log.segment.bytes",
          "log.segment.delete.delay.ms",
          "max.decompressed.message.bytes",
          "message.max.bytes",
          "min.insync.replicas",
          "unclean.leader.election.enable");

  /**
   * Settings that apply to the broker itself. ConfigsIT, ConnectionLimitsIT, RunningNodeTest,
   * ConsumerGroupTest, ShareSettingChangesTest and TierLimitsTest test their effects.
   */
  private static final List<String> BROKER_SETTINGS =
      List.of(
          "errors.deadletterqueue.auto.create.topics.enable",
          "errors.deadletterqueue.topic.name.prefix",
          "group.consumer.assignment.interval.ms",
          "log.cleaner.backoff.ms",
          "max.connection.creation.rate",
          "max.connections",
          "max.connections.per.ip",
          "max.connections.per.ip.overrides",
          "producer.id.expiration.ms",
          "remote.log.manager.copy.max.bytes.per.second",
          "remote.log.manager.fetch.max.bytes.per.second");

  /**
   * Accepted because Kafka's tools set it together with other throttles. It has no effect, because
   * Dure does not move replicas between directories.
   */
  private static final String ACCEPTED_FOR_TOOLS = BalanceKeys.DIRECTORY_THROTTLE.key();

  /** Settings that only a restart changes, or whose effect an operator would rely on. */
  private static final List<String> REJECTED =
      List.of(
          "config.providers",
          "cordoned.log.dirs",
          "group.share.assignment.interval.ms",
          "group.streams.assignment.interval.ms",
          "listener.security.protocol.map",
          "listeners",
          "metric.reporters",
          "num.network.threads",
          "principal.builder.class",
          "ssl.keystore.location",
          "transaction.partition.verification.enable");

  private final TestCluster cluster = TestCluster.of(3);

  private CommandResult.Result set(String key, String value) {
    var alteration =
        new Command.Alteration(
            new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS),
            false,
            List.of(new Command.ConfigChange(key, Command.Change.SET, value)));
    var commandResult = cluster.execute(new Command.AlterConfigs(List.of(alteration), true));
    return ((CommandResult.ConfigsAltered) commandResult).resources().getFirst();
  }

  static Stream<String> accepted() {
    return ACCEPTED.stream();
  }

  /**
   * EveryTopicSettingTest covers the effects of topic settings, and ReplicationThrottleTest covers
   * the throttle rates.
   */
  @ParameterizedTest
  @MethodSource("accepted")
  void topicDefaultOrThrottleRateIsAccepted(String name) {
    Setting<?> key = Settings.find(Scope.BROKER, name).orElseThrow();
    boolean isRate = name.endsWith(".throttled.rate");

    assertThat(set(name, key.defaultValue()).isDone()).isTrue();
    assertThat(
            Settings.of(Scope.TOPIC).stream()
                .map(topic -> topic.synonym().map(Setting::key))
                .filter(Optional.of(name)::equals))
        .hasSize(isRate ? 0 : 1);
  }

  @Test
  void tuningSettingIsValidatedAndAccepted() {
    for (Setting<?> each : TuningKeys.KEYS.settings()) {
      assertThat(set(each.key(), each.defaultValue()).isDone()).as(each.key()).isTrue();
      assertThat(set(each.key(), "many").isDone()).as(each.key()).isFalse();
    }
  }

  @Test
  void anyNegativeRetentionSizeIsAccepted() {
    String key = "log.retention.bytes";

    assertThat(set(key, "-5").isDone()).isTrue();
  }

  static Stream<String> rejected() {
    return REJECTED.stream();
  }

  @ParameterizedTest
  @MethodSource("rejected")
  void unsupportedSettingIsRejectedWithReason(String name) {
    CommandResult.Result result = set(name, "1");

    assertThat(result.isDone()).isFalse();
    assertThat(result.message().orElseThrow()).contains(name).contains("restart the broker");
  }

  @Test
  void remainingDynamicSettingsAreDureSpecific() {
    var others = new TreeSet<String>();
    Settings.of(Scope.BROKER).forEach(key -> others.add(key.key()));
    ACCEPTED.forEach(others::remove);
    TuningKeys.KEYS.settings().forEach(it -> others.remove(it.key()));
    assertThat(others).containsAll(BROKER_SETTINGS);
    BROKER_SETTINGS.forEach(others::remove);
    assertThat(others.remove(ACCEPTED_FOR_TOOLS)).isTrue();

    assertThat(others)
        .allMatch(name ->
            name.startsWith("balance.")
                || name.startsWith("brokers.")
                || name.equals(BalanceKeys.LEADER_RACKS.key())
                || name.equals(TopicKeys.DURABILITY.key())
                || name.equals(TopicKeys.RESTORE_WINDOW_MS.key())
                || name.equals("log.backup.enable")
                || name.equals("backup.retention.ms")
                || name.equals(BalanceKeys.COPY_RATE.key()));
  }
}
