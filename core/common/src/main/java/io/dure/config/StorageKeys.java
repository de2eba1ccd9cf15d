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
          .text("Creates a missing topic when a client requests it.");
  public static final Setting<Boolean> DELETE_TOPICS =
      KEYS.node("delete.topic.enable", BOOLEAN, "true")
          .text(
              "Enables topic deletion through this broker; disable it on every broker to"
                  + " prevent deletion.");
  public static final Setting<Integer> NUM_PARTITIONS =
      KEYS.node("num.partitions", int32(1, 10_000), 1)
          .with(EXACT)
          .text("The default number of partitions per topic.");
  public static final Setting<Integer> DEFAULT_REPLICATION_FACTOR =
      KEYS.node("default.replication.factor", int32(1, 100), 3)
          .with(EXACT)
          .text(
              "The default replication factor, reduced if there are fewer brokers."
                  + " Internal topics use at least 3. The value 2 gives three replicas, unless a"
                  + " topic sets min.insync.replicas.");
  public static final Setting<Long> DISK_RESERVE_BYTES =
      KEYS.node("disk.reserve.bytes", int64(-1, 1L << 50).in("bytes"), -1)
          .text(
              "The free space below which produce requests are rejected. -1 means the"
                  + " smaller of 1 GiB and 5% of the volume.");
  public static final Setting<Long> TAIL_CACHE_BYTES =
      KEYS.node("log.tail.cache.bytes", int64(-1, 1L << 36).in("bytes"), -1)
          .text(
              "The memory outside the heap for the newest records of busy partitions,"
                  + " which bypass the page cache. Consumers further behind read from the disk."
                  + " -1 is up to a quarter of the heap's size. While consumers are behind, it grows"
                  + " to the records of the last minute, in up to half of the free memory of"
                  + " the machine or container. Any other value is a fixed size, of which"
                  + " each event loop uses up to 1 GiB. Less than 1 MiB per loop disables it."
                  + " Reads from the disk take up to a quarter of this size in addition.");
  public static final Setting<Long> WAITING_BYTES =
      KEYS.node("produce.waiting.max.bytes", int64(1L << 20, 1L << 40).in("bytes"), 128L << 20)
          .text(
              "The uncommitted bytes per event loop above which a leader temporarily"
                  + " rejects writes.");
  public static final Setting<Integer> SNAPSHOT_RECORDS =
      KEYS.node("metadata.snapshot.max.records", int32(100, 10_000_000), 20_000)
          .text(
              "The number of metadata records between snapshots, for every 20,000"
                  + " partitions or part thereof.");
  public static final Setting<Long> RETENTION_CHECK_MS =
      KEYS.node("log.retention.check.interval.ms", int64(1).in("ms"), 300_000)
          .text("The interval between retention checks.");
  public static final Setting<Long> COMPACTION_CHECK_MS =
      KEYS.broker("log.cleaner.backoff.ms", int64(0).in("ms"), 15_000)
          .text("The interval between checks for a partition to compact.");
  public static final Setting<Long> SCRUB_INTERVAL_MS =
      KEYS.node("log.scrub.interval.ms", int64(0, Long.MAX_VALUE / 2).in("ms"), 604_800_000)
          .text(
              "The interval at which stored data is verified and repaired, which also"
                  + " happens after startup. 0 disables this.");
  public static final Setting<Long> UNCLEAN_RESTART_WAIT_MS =
      KEYS.node("unclean.restart.wait.ms", int64(0, Long.MAX_VALUE / 2).in("ms"), 30_000)
          .text(
              "The time that an election waits for another replica if only a bare majority"
                  + " has responded, and one of them may have lost records in an unclean"
                  + " shutdown. 0 disables the wait.");

  static {
    KEYS.node("log.io.uring.enable", BOOLEAN, "true").withoutEffect("Dure does not use io_uring");
  }

  private StorageKeys() {}
}
