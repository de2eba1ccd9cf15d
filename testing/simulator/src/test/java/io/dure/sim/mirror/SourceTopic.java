package io.dure.sim.mirror;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/** One incarnation of a topic on the source, and the state of the application that uses it. */
final class SourceTopic {
  /** The broker's defaults, which differ from Dure's, so that a copy must set them. */
  static final Map<String, String> DEFAULTS =
      Map.of(
          "cleanup.policy", "delete",
          "retention.ms", "-1",
          "delete.retention.ms", "3600000",
          "min.compaction.lag.ms", "0",
          "max.message.bytes", "2000000",
          "min.cleanable.dirty.ratio", "0.1");

  final String name;
  final Uuid id;
  final List<SourceLog> logs = new ArrayList<>();

  /** The settings of the topic itself. */
  final Timeline<Map<String, String>> overrides;

  /** Whether the source has the ACL {@link #readAcl}. */
  final Timeline<Boolean> readable;

  /** Whether the application produces and consumes. */
  boolean inUse = true;

  boolean deleted;

  /** Whether the cleanup policy may change. */
  boolean changesPolicy;

  private int compactionsMissed;

  SourceTopic(SimScheduler scheduler, String name, Uuid id, Map<String, String> overrides) {
    this.name = name;
    this.id = id;
    this.overrides = new Timeline<>(scheduler, overrides);
    this.readable = new Timeline<>(scheduler, false);
  }

  static SortedMap<String, String> effective(Map<String, String> overrides) {
    var settings = new TreeMap<>(DEFAULTS);
    settings.putAll(overrides);
    return settings;
  }

  boolean isCompacted() {
    return compacts(overrides.current());
  }

  static boolean compacts(Map<String, String> overrides) {
    return overrides.getOrDefault("cleanup.policy", "delete").contains("compact");
  }

  /** Returns true if the topic has had both policies. Two logs may then be compacted unequally. */
  boolean hasChangedPolicy() {
    return overrides.since(0).stream().anyMatch(it -> compacts(it) != isCompacted());
  }

  boolean mayBeCompacted() {
    return changesPolicy || isCompacted();
  }

  /**
   * Returns the end of the offsets that the source may compact now, or could at an earlier time.
   */
  long compactableEnd(SourceLog log) {
    return isCompacted() ? Long.MAX_VALUE : log.formerlyCompactedEnd;
  }

  long deleteRetentionMs() {
    return Long.parseLong(effective(overrides.current()).get("delete.retention.ms"));
  }

  /**
   * Increases {@code delete.retention.ms}, as the remedy says, once copying again keeps failing.
   */
  void onCompactionMissed() {
    if (++compactionsMissed >= 3) {
      var next = new TreeMap<>(overrides.current());
      next.put("delete.retention.ms", "60000");
      overrides.set(next);
    }
  }

  /** Returns true if tombstones and markers can expire within a run. */
  boolean expiresTombstones() {
    return mayBeCompacted() && overrides.current().containsKey("delete.retention.ms");
  }

  Acl readAcl() {
    return new Acl(
        ResourcePattern.literal(ResourceType.TOPIC, name),
        "User:ann",
        "10.0.0.0/8",
        AclOperation.READ,
        PermissionType.ALLOW);
  }

  /** Returns the ACL with which the operator stops the source's producers. */
  Acl fence() {
    return new Acl(
        ResourcePattern.literal(ResourceType.TOPIC, name),
        Acl.EVERYONE,
        Acl.ANY_HOST,
        AclOperation.WRITE,
        PermissionType.DENY);
  }
}
