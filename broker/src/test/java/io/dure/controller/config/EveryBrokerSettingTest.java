package io.dure.controller.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.BalanceKeys;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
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
 * Every setting that can be changed on a running Apache Kafka broker is either accepted and has an
 * effect, or refused with a reason. Kafka's list is that of {@code DynamicBrokerConfig}, without
 * the settings of TLS and SASL, which are refused as Dure does not support them.
 */
class EveryBrokerSettingTest {
  /** Topic defaults and replication rates. */
  private static final List<String> TAKEN =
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
   * Settings of the broker itself. ConfigsIT, RunningNodeTest and ConsumerGroupTest test their
   * effects.
   */
  private static final List<String> BROKERS_OWN =
      List.of(
          "group.consumer.assignment.interval.ms",
          "log.cleaner.backoff.ms",
          "max.connections",
          "producer.id.expiration.ms");

  /**
   * Accepted because Kafka's tools set it together with others; it has no effect, as replicas do
   * not move between folders here.
   */
  private static final String TAKEN_FOR_TOOLS = BalanceKeys.FOLDER_THROTTLE.key();

  /**
   * Settings of parts that Dure does not have, or that get their size when a node starts. They
   * would be stored without effect.
   */
  private static final List<String> REFUSED =
      List.of(
          "background.threads",
          "config.providers",
          "cordoned.log.dirs",
          "follower.fetch.last.tiered.offset.enable",
          "group.coordinator.cached.buffer.max.bytes",
          "group.share.assignment.interval.ms",
          "group.streams.assignment.interval.ms",
          "listener.security.protocol.map",
          "listeners",
          "log.cleaner.dedupe.buffer.size",
          "log.cleaner.io.buffer.load.factor",
          "log.cleaner.io.buffer.size",
          "log.cleaner.io.max.bytes.per.second",
          "log.cleaner.threads",
          "max.connection.creation.rate",
          "max.connections.per.ip",
          "max.connections.per.ip.overrides",
          "metric.reporters",
          "num.io.threads",
          "num.network.threads",
          "num.recovery.threads.per.data.dir",
          "num.replica.fetchers",
          "principal.builder.class",
          "remote.fetch.max.wait.ms",
          "remote.list.offsets.request.timeout.ms",
          "remote.log.index.file.cache.total.size.bytes",
          "remote.log.manager.copier.thread.pool.size",
          "remote.log.manager.copy.max.bytes.per.second",
          "remote.log.manager.expiration.thread.pool.size",
          "remote.log.manager.fetch.max.bytes.per.second",
          "remote.log.manager.follower.thread.pool.size",
          "remote.log.reader.threads",
          "share.coordinator.cached.buffer.max.bytes",
          "ssl.keystore.location",
          "transaction.partition.verification.enable");

  private final TestCluster cluster = TestCluster.of(3);

  private CommandResult.Result set(String key, String value) {
    var alteration =
        new Command.Alteration(
            new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS),
            false,
            List.of(new Command.ConfigChange(key, Command.Change.SET, value)));
    var commandResult = cluster.ask(new Command.AlterConfigs(List.of(alteration), true));
    return ((CommandResult.ConfigsAltered) commandResult).resources().getFirst();
  }

  static Stream<String> taken() {
    return TAKEN.stream();
  }

  /**
   * EveryTopicSettingTest tests the effects of topic settings, ReplicationThrottleTest those of the
   * rates.
   */
  @ParameterizedTest
  @MethodSource("taken")
  void isTakenAsWhatItIsTheDefaultOf(String name) {
    Setting<?> key = Settings.find(Scope.BROKER, name).orElseThrow();
    boolean isRate = name.endsWith(".throttled.rate");

    assertThat(set(name, key.defaultValue()).isDone()).isTrue();
    assertThat(
            Settings.of(Scope.TOPIC).stream()
                .map(topic -> topic.synonym().map(Setting::key))
                .filter(Optional.of(name)::equals))
        .hasSize(isRate ? 0 : 1);
  }

  static Stream<String> refused() {
    return REFUSED.stream();
  }

  @ParameterizedTest
  @MethodSource("refused")
  void isRefusedWithAReason(String name) {
    CommandResult.Result result = set(name, "1");

    assertThat(result.isDone()).isFalse();
    assertThat(result.message().orElseThrow()).contains(name).contains("start it again");
  }

  @Test
  void nothingElseIsTakenButOurOwn() {
    var others = new TreeSet<String>();
    Settings.of(Scope.BROKER).forEach(key -> others.add(key.key()));
    TAKEN.forEach(others::remove);
    assertThat(others).containsAll(BROKERS_OWN);
    BROKERS_OWN.forEach(others::remove);
    assertThat(others.remove(TAKEN_FOR_TOOLS)).isTrue();

    assertThat(others)
        .allMatch(name ->
            name.startsWith("balance.")
                || name.startsWith("brokers.")
                || name.equals(TopicKeys.DURABILITY.key())
                || name.equals(BalanceKeys.COPY_RATE.key()));
  }
}
