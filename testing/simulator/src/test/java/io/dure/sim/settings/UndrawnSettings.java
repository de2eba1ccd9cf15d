package io.dure.sim.settings;

import io.dure.config.ClientMetricsKeys;
import io.dure.config.NodeKeys;
import io.dure.config.OAuthKeys;
import io.dure.config.SaslKeys;
import io.dure.config.Section;
import io.dure.config.SecurityKeys;
import io.dure.config.Setting;
import io.dure.config.TlsKeys;
import io.dure.config.TuningKeys;
import java.util.List;
import java.util.stream.Stream;

/** The settings that no simulation draws from their declarations, and the reasons. */
final class UndrawnSettings {
  /** Settings that are omitted for one reason. In a key, {@code *} matches any text. */
  record Omission(String reason, List<String> keys) {}

  static final List<Omission> ALL =
      List.of(
          sections(
              "The simulator assigns identities and addresses, and omits the server's startup and console",
              NodeKeys.KEYS),
          sections(
              "They decide who may send a request, but not what it stores",
              SecurityKeys.KEYS,
              TlsKeys.KEYS,
              SaslKeys.KEYS,
              OAuthKeys.KEYS),
          sections("No component reads them", TuningKeys.KEYS),
          sections("The metrics of clients are not stored", ClientMetricsKeys.KEYS),
          keys(
              "The simulator has no sockets",
              "socket.request.max.bytes",
              "socket.receive.buffer.bytes",
              "queued.max.request.bytes",
              "connections.max.idle.ms",
              "max.connection*",
              "peer.queue.max.bytes"),
          keys(
              "They affect responses, but no stored data",
              "replica.selector.class",
              "telemetry.max.bytes",
              "quota.window.*"),
          keys(
              "Each seed chooses the event loops and direct writes of its simulated machines",
              "num.network.threads",
              "log.tail.cache.bytes"),
          keys(
              "The fault injectors set them, because they decide which faults a cluster must survive",
              "durability",
              "disk.reserve.bytes",
              "unclean.restart.wait.ms",
              "brokers.drained",
              "brokers.decommissioned",
              "leader.racks"),
          keys(
              "They decide where and how fast records are copied, but not which are kept",
              "balance.*",
              "replica.copy.bytes.per.second",
              "*.replication.throttled.*",
              "remote.log.manager.*.max.bytes.per.second"),
          keys(
              "They decide which partitions and replicas are created, which the workloads specify",
              "auto.create.topics.enable",
              "num.partitions",
              "default.replication.factor"),
          keys(
              "A simulated disk is in memory, and cannot hold the full segments of internal topics",
              "log.preallocate"),
          keys(
              "The store is simulated, and no backup has users to encrypt",
              "backup.url",
              "backup.lost.urls",
              "backup.s3.*",
              "backup.request.timeout.ms",
              "backup.secret"),
          keys(
              "Only the registry's topic can have it, and the registry sets it", "registry.enable"),
          keys("It is only shown to users", "description"),
          keys(
              "They reject the records of all workloads except that of ValidationSimulation",
              "schema.validation",
              "record.rule",
              "confluent.*"),
          keys("It makes the registry reject IDs, which SchemaOriginTest covers", "registry.id"),
          keys("Runs need several restore points within a few seconds", "backup.interval.ms"),
          keys(
              "They only limit the values that groups and members may choose",
              "group.*min.*.ms",
              "group.*max.*.ms",
              "group.share.m*.delivery.count.limit",
              "group.share.m*.partition.max.record.locks",
              "group.streams.max.*.replicas"),
          keys(
              "They decide the members of a group and their assignments, but no record or offset",
              "group.*max.size",
              "group.initial.rebalance.delay.ms",
              "group.consumer.assignors",
              "group.consumer.migration.policy",
              "group.share.max.share.sessions",
              "*share.session.timeout.ms",
              "*share.heartbeat.interval.ms",
              "*streams.session.timeout.ms",
              "*streams.num.standby.replicas",
              "*streams.rack.aware.assignment.tags"),
          keys(
              "They decide the deliveries of queues, whose models in other levels need their own values",
              "errors.deadletterqueue.*",
              "share.auto.offset.reset",
              "share.deliver.later.enable",
              "*share.delivery.count.limit",
              "share.isolation.level",
              "share.ordering",
              "*share.record.lock.duration.ms",
              "share.renew.acknowledge.enable",
              "share.retry.delay.*"));

  private UndrawnSettings() {}

  static boolean isListed(Setting<?> setting) {
    return ALL.stream().flatMap(it -> it.keys().stream()).anyMatch(key -> matches(key, setting));
  }

  static boolean matches(String key, Setting<?> setting) {
    return key.contains("*")
        ? setting.key().matches(key.replace(".", "\\.").replace("*", ".*"))
        : setting.key().equals(key);
  }

  private static Omission keys(String reason, String... keys) {
    return new Omission(reason, List.of(keys));
  }

  private static Omission sections(String reason, Section... sections) {
    return new Omission(
        reason,
        Stream.of(sections).flatMap(it -> it.settings().stream()).map(Setting::key).toList());
  }
}
