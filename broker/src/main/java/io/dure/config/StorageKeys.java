package io.dure.config;

import static io.dure.config.Setting.Trait.EXACT;
import static io.dure.config.ValueType.BOOLEAN;
import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;

/** The settings of a broker for topics, logs and the disk. */
public final class StorageKeys {
  public static final Section KEYS = new Section("Topics and storage");

  public static final Setting<Boolean> AUTO_CREATE_TOPICS =
      KEYS.node("auto.create.topics.enable", BOOLEAN, "true")
          .text("Whether a topic is created when a client asks for one that does not exist.");
  public static final Setting<Boolean> DELETE_TOPICS =
      KEYS.node("delete.topic.enable", BOOLEAN, "true")
          .text(
              "Whether who asks this node may delete topics; to forbid it, set it on every"
                  + " node.");
  public static final Setting<Integer> NUM_PARTITIONS =
      KEYS.node("num.partitions", int32(1, 10_000), 1)
          .with(EXACT)
          .text("Partitions of a topic that is created without saying how many.");
  public static final Setting<Integer> DEFAULT_REPLICATION_FACTOR =
      KEYS.node("default.replication.factor", int32(1, 100), 3)
          .with(EXACT)
          .text(
              "Replicas of a topic that is created without saying how many; as many as there"
                  + " are brokers when there are fewer. The cluster's own topics have three at"
                  + " least.");
  public static final Setting<Long> DISK_RESERVE_BYTES =
      KEYS.node("disk.reserve.bytes", int64(-1, 1L << 50).in("bytes"), -1)
          .text(
              "Left free on the data folder's volume: with less, producers' records are"
                  + " refused until there is room again. -1: 1 GiB, or a twentieth of a smaller"
                  + " volume.");
  public static final Setting<Long> WAITING_BYTES =
      KEYS.node("produce.waiting.max.bytes", int64(1L << 20, 1L << 40).in("bytes"), 128L << 20)
          .text(
              "Appended by this node as leader and not yet on a majority, per event loop;"
                  + " more is refused for now.");
  public static final Setting<Integer> SNAPSHOT_RECORDS =
      KEYS.node("metadata.snapshot.max.records", int32(100, 10_000_000), 20_000)
          .text("A snapshot of the metadata is written after so many changes.");
  public static final Setting<Long> RETENTION_CHECK_MS =
      KEYS.node("log.retention.check.interval.ms", int64(1).in("ms"), 300_000)
          .text(
              "How often a partition is looked at for records that its retention does not"
                  + " keep.");
  public static final Setting<Long> COMPACTION_CHECK_MS =
      KEYS.broker("log.cleaner.backoff.ms", int64(0).in("ms"), 15_000)
          .text("How often a node looks for a partition to compact.");
  public static final Setting<Long> SCRUB_INTERVAL_MS =
      KEYS.node("log.scrub.interval.ms", int64(0, Long.MAX_VALUE / 2).in("ms"), 604_800_000)
          .text(
              "The interval in which a node verifies all stored data and repairs damage. Existing data is also verified soon after a start. 0 disables it.");
  public static final Setting<Long> UNCLEAN_RESTART_WAIT_MS =
      KEYS.node("unclean.restart.wait.ms", int64(0, Long.MAX_VALUE / 2).in("ms"), 30_000)
          .text(
              "How long an election waits for a missing replica if only a bare majority has"
                  + " responded and one of them was restarted after an unclean stop, so that it"
                  + " may have lost acknowledged records. Applies to partitions and to the"
                  + " metadata quorum; 0 disables the wait.");

  private StorageKeys() {}
}
