package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.base.TopicId;
import io.dure.mirror.core.CopiedSettings;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.ShareRequest.OfferedState;
import io.dure.security.Acl;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The queries to one source cluster. Confined to the broker's home event loop, on which each
 * callback runs exactly once and never inline. A query is not retried, and never changes the
 * source.
 */
public interface Source {
  /** Returns the connections, for requests that have no query here. */
  SourceLink link();

  /**
   * Reads the metadata from any broker that responds. Successive calls use different brokers, so a
   * result may be older than the previous one.
   *
   * @param topics empty for all topics
   */
  void metadata(Optional<Set<String>> topics, Consumer<SourceResult<SourceMetadata>> done);

  /** Reads the metadata of all topics, and asks why those among {@code expected} are absent. */
  default void metadataExpecting(
      Set<String> expected, Consumer<SourceResult<SourceMetadata>> done) {
    metadata(
        Optional.empty(),
        result -> {
          if (!(result instanceof SourceResult.Ok<SourceMetadata>(SourceMetadata all))
              || all.topics().keySet().containsAll(expected)) {
            done.accept(result);
            return;
          }
          var missing = new HashSet<>(expected);
          missing.removeAll(all.topics().keySet());
          metadata(
              Optional.of(missing),
              named ->
                  done.accept(
                      named.map(it ->
                          new SourceMetadata(
                              all.clusterId(), all.brokers(), all.topics(), it.absent()))));
        });
  }

  /**
   * Reads the metadata from the given broker.
   *
   * @param topics empty for all topics
   */
  void metadataFrom(
      Endpoint broker, Optional<Set<String>> topics, Consumer<SourceResult<SourceMetadata>> done);

  /** The offsets that can be looked up. */
  enum Boundary {
    LOG_START,
    HIGH_WATERMARK,
    LAST_STABLE
  }

  /**
   * Looks up offsets at the partitions' leaders, in the leader epochs of {@code metadata}. The
   * result has an entry for each partition.
   */
  void offsets(
      SourceMetadata metadata,
      Collection<SourcePartition> partitions,
      Boundary boundary,
      Consumer<Map<SourcePartition, SourceResult<Long>>> done);

  /**
   * The effective value of a topic setting.
   *
   * @param overridden whether it is set on the topic itself
   */
  record SettingValue(String value, boolean overridden) {
    static Map<String, String> values(Map<String, SettingValue> settings) {
      Map<String, String> values = new HashMap<>();
      settings.forEach((key, it) -> values.put(key, it.value()));
      return values;
    }

    /** Translates the settings of a topic for this cluster. */
    public static CopiedSettings copied(Map<String, SettingValue> settings) {
      Set<String> overridden = new HashSet<>(settings.keySet());
      overridden.removeIf(key -> !Objects.requireNonNull(settings.get(key)).overridden());
      return CopiedSettings.of(values(settings), overridden);
    }
  }

  /**
   * Reads the effective settings of topics. The result has an entry for each topic, which fails
   * unless the same broker afterwards reports the expected ID. Settings are read by name, and may
   * otherwise be those of a recreated topic.
   *
   * @param broker empty for any broker
   */
  void settingsOf(
      Optional<Endpoint> broker,
      Map<String, TopicId> topics,
      Consumer<Map<String, SourceResult<Map<String, SettingValue>>>> done);

  /** Reads the effective settings that the broker with the lowest ID reveals. */
  void brokerSettings(SourceMetadata metadata, Consumer<SourceResult<Map<String, String>>> done);

  /**
   * The first open transaction of a partition, if no coordinator is known to have it.
   *
   * @param timestampMs the timestamp of the producer's last record
   * @param isChecked false if the coordinators cannot be queried, as with Kafka 2.8
   */
  record OrphanedTransaction(
      long producerId, long firstOffset, long timestampMs, boolean isChecked) {}

  /** Examines the open transactions of partitions. The result omits those without an orphan. */
  void orphanedTransactions(
      SourceMetadata metadata,
      Collection<SourcePartition> partitions,
      Consumer<Map<SourcePartition, SourceResult<OrphanedTransaction>>> done);

  /**
   * A group of the source.
   *
   * @param type the group type in lower case, such as {@code classic} or {@code share}
   * @param active whether it has members
   */
  record Group(String id, String type, boolean active) {
    public boolean isShare() {
      return type.equals("share");
    }

    /** Returns whether settings of the group itself apply to it. */
    public boolean hasSettings() {
      return !type.equals("classic");
    }
  }

  /** Lists the groups of all brokers in {@code metadata}. Fails unless each broker responds. */
  void groups(SourceMetadata metadata, Consumer<SourceResult<List<Group>>> done);

  /**
   * The offsets of a group.
   *
   * @param committed for a share group, the start offsets; -1 if the source has stored none yet
   * @param pending the partitions for which an open transaction has offsets, and whose committed
   *     offsets are therefore unknown
   * @param lags for each start offset, the records that are not completed; -1 if that is unknown
   * @param states the delivery states, if they were requested and the source offers them
   */
  record GroupOffsets(
      Map<SourcePartition, MirrorRequest.CopiedOffset> committed,
      Set<SourcePartition> pending,
      Map<SourcePartition, Long> lags,
      Map<SourcePartition, OfferedState> states) {
    public GroupOffsets(
        Map<SourcePartition, MirrorRequest.CopiedOffset> committed, Set<SourcePartition> pending) {
      this(committed, pending, Map.of(), Map.of());
    }
  }

  /**
   * Reads all committed offsets of groups, regardless of open transactions. The result has an entry
   * for each group, even an unknown one.
   */
  void committedOffsets(
      Collection<Group> groups, Consumer<Map<String, SourceResult<GroupOffsets>>> done);

  /**
   * Reads offsets of groups, and reports those that an open transaction may change as pending.
   *
   * @param named the partitions to request from consumer groups; empty for those with a committed
   *     offset. Only a named partition is reported as pending if it has no committed offset yet
   * @param maxStateBytes the total size beyond which the states of share groups keep only their
   *     start offsets; empty to request no states
   */
  void groupOffsets(
      Collection<Group> groups,
      Optional<Set<SourcePartition>> named,
      Optional<Long> maxStateBytes,
      Consumer<Map<String, SourceResult<GroupOffsets>>> done);

  /** Reads the settings of groups that a mirror copies. The result has an entry for each group. */
  void groupSettings(
      Collection<Group> groups, Consumer<Map<String, SourceResult<CopiedGroupSettings>>> done);

  /**
   * The ACLs of the source.
   *
   * @param enabled whether the source has an authorizer
   * @param unsupported descriptions of the ACLs that this cluster cannot represent
   */
  record Acls(boolean enabled, List<Acl> acls, List<String> unsupported) {}

  void acls(Consumer<SourceResult<Acls>> done);
}
