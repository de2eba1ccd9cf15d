package io.dure.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Requires a decision on the permissions of every setting that a client can change. */
class EverySettingPermissionTest {
  /**
   * Kafka defines that ALTER_CONFIGS suffices, and the setting makes the broker act on no other
   * resource. The broker synonyms of topic settings are implied.
   */
  private static final String AS_IN_KAFKA =
      """
      log.cleaner.backoff.ms max.connections max.connections.per.ip max.connections.per.ip.overrides
      max.connection.creation.rate group.consumer.assignment.interval.ms producer.id.expiration.ms
      errors.deadletterqueue.topic.name.prefix errors.deadletterqueue.auto.create.topics.enable
      leader.replication.throttled.rate follower.replication.throttled.rate cleanup.policy
      compression.type compression.gzip.level compression.lz4.level compression.zstd.level
      delete.retention.ms errors.deadletterqueue.group.enable
      follower.replication.throttled.replicas index.interval.bytes
      leader.replication.throttled.replicas max.compaction.lag.ms max.message.bytes
      message.timestamp.after.max.ms message.timestamp.before.max.ms message.timestamp.type
      min.cleanable.dirty.ratio min.compaction.lag.ms min.insync.replicas preallocate
      retention.bytes retention.ms segment.bytes segment.index.bytes segment.jitter.ms segment.ms
      local.retention.bytes local.retention.ms remote.log.copy.disable remote.storage.enable
      remote.log.delete.on.disable remote.log.manager.copy.max.bytes.per.second
      remote.log.manager.fetch.max.bytes.per.second
      internal.segment.bytes consumer.session.timeout.ms consumer.heartbeat.interval.ms
      consumer.assignment.interval.ms share.auto.offset.reset share.isolation.level
      share.session.timeout.ms share.heartbeat.interval.ms share.record.lock.duration.ms
      share.delivery.count.limit share.partition.max.record.locks share.renew.acknowledge.enable
      streams.session.timeout.ms streams.heartbeat.interval.ms streams.assignment.interval.ms
      streams.initial.rebalance.delay.ms streams.num.standby.replicas
      streams.rack.aware.assignment.tags streams.acceptable.recovery.lag
      streams.task.offset.interval.ms interval.ms metrics match
      """;

  /** Specific to Dure, and makes the broker read, write, move, grant or erase nothing. */
  private static final String PASSIVE =
      """
      balance.moves.per.broker replica.copy.bytes.per.second deletion.protection description durability
      share.deliver.later.enable share.retry.delay.ms share.retry.delay.max.ms share.ordering
      errors.deadletterqueue.author max.decompressed.message.bytes share.retention.bytes
      backup.enable registry.id record.rule schema.validation confluent.key.schema.validation
      confluent.value.schema.validation confluent.key.subject.name.strategy
      confluent.value.subject.name.strategy
      """;

  @Test
  void everySettingHasARuleOrIsKnownToNeedNone() {
    Set<Setting<?>> synonyms =
        Settings.ALL.stream()
            .filter(it -> it.scope() == Scope.TOPIC && !SettingPermissions.RULES.containsKey(it))
            .flatMap(it -> it.synonym().stream())
            .collect(Collectors.toSet());

    assertThat(
            Settings.ALL.stream()
                .filter(it -> it.scope() != Scope.NODE && it.noEffect().isEmpty())
                .filter(it -> !synonyms.contains(it) && !SettingPermissions.RULES.containsKey(it))
                .map(Setting::key))
        .as(
            "if a new setting makes the broker act on a user's behalf, add it to"
                + " SettingPermissions; otherwise list it here")
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(AS_IN_KAFKA, PASSIVE)
                .flatMap(it -> Stream.of(it.strip().split("\\s+", -1)))
                .toList());
  }
}
