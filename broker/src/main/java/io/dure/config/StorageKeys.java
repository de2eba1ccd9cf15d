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
          .text(
              "Enables automatic creation of a topic when a client requests a topic that does not"
                  + " exist.");
  public static final Setting<Boolean> DELETE_TOPICS =
      KEYS.node("delete.topic.enable", BOOLEAN, "true")
          .text(
              "Enables topic deletion through this broker. To prevent topic deletion in the"
                  + " cluster, disable it on every broker.");
  public static final Setting<Integer> NUM_PARTITIONS =
      KEYS.node("num.partitions", int32(1, 10_000), 1)
          .with(EXACT)
          .text("The default number of partitions per topic.");
  public static final Setting<Integer> DEFAULT_REPLICATION_FACTOR =
      KEYS.node("default.replication.factor", int32(1, 100), 3)
          .with(EXACT)
          .text(
              "The default replication factor of a topic. It is reduced if the cluster has"
                  + " fewer brokers. Internal topics have a replication factor of at least 3.");
  public static final Setting<Long> DISK_RESERVE_BYTES =
      KEYS.node("disk.reserve.bytes", int64(-1, 1L << 50).in("bytes"), -1)
          .text(
              "The space to keep free on the volume of the data directory. Produce requests"
                  + " are rejected while less space is free. If set to -1, the reserve is 1 GiB or"
                  + " 5% of the volume, whichever is smaller.");
  public static final Setting<Long> TAIL_CACHE_BYTES =
      KEYS.node("log.tail.cache.bytes", int64(-1, 1L << 36).in("bytes"), -1)
          .text(
              "The memory outside the heap for the newest records of busy partitions, which are"
                  + " written without the page cache. Consumers that lag further behind read from"
                  + " the disk. If set to -1, the size is an eighth of the heap, up to 256 MiB"
                  + " or 32 MiB per event loop, whichever is more."
                  + " If set to 0, all partitions use the page cache.");
  public static final Setting<Boolean> IO_URING =
      KEYS.node("log.io.uring.enable", BOOLEAN, "true")
          .text(
              "Enables io_uring for the flushes of busy partitions, if the system allows it. If set"
                  + " to false, the broker makes no io_uring system call, and threads perform all"
                  + " flushes.");
  public static final Setting<Long> WAITING_BYTES =
      KEYS.node("produce.waiting.max.bytes", int64(1L << 20, 1L << 40).in("bytes"), 128L << 20)
          .text(
              "The maximum number of bytes per event loop that this broker has appended as"
                  + " leader but that are not yet replicated to a majority. Further writes are"
                  + " temporarily rejected.");
  public static final Setting<Integer> SNAPSHOT_RECORDS =
      KEYS.node("metadata.snapshot.max.records", int32(100, 10_000_000), 20_000)
          .text(
              "The number of metadata records after which a new snapshot is written. It is multiplied by"
                  + " the number of partitions divided by 20,000, rounded up.");
  public static final Setting<Long> RETENTION_CHECK_MS =
      KEYS.node("log.retention.check.interval.ms", int64(1).in("ms"), 300_000)
          .text(
              "The interval at which each partition is checked for records that are eligible"
                  + " for deletion.");
  public static final Setting<Long> COMPACTION_CHECK_MS =
      KEYS.broker("log.cleaner.backoff.ms", int64(0).in("ms"), 15_000)
          .text("The interval at which the broker checks for a partition to compact.");
  public static final Setting<Long> SCRUB_INTERVAL_MS =
      KEYS.node("log.scrub.interval.ms", int64(0, Long.MAX_VALUE / 2).in("ms"), 604_800_000)
          .text(
              "The interval at which the broker verifies all stored data and repairs"
                  + " corruption. Existing data is also verified shortly after startup. A value of"
                  + " 0 disables scrubbing.");
  public static final Setting<Long> UNCLEAN_RESTART_WAIT_MS =
      KEYS.node("unclean.restart.wait.ms", int64(0, Long.MAX_VALUE / 2).in("ms"), 30_000)
          .text(
              "The time that an election waits for a missing replica if only a bare majority"
                  + " has responded and one of those replicas restarted after an unclean shutdown,"
                  + " so that it may have lost acknowledged records. Applies to partitions and to"
                  + " the metadata quorum. A value of 0 disables the wait.");

  private StorageKeys() {}
}
