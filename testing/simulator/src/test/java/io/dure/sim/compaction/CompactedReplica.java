package io.dure.sim.compaction;

import io.dure.base.DiskException;
import io.dure.base.Modified;
import io.dure.log.FlushTicket;
import io.dure.log.PartitionLog;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.LogRecord;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.LogSlice;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;

/** One replica of the log, with its own disk. */
final class CompactedReplica {
  private static final String DIRECTORY = "orders-0";

  final String name;
  private final SimRng rng;
  private final LogSettings settings;
  private final int maxKeys;
  private SimDisk disk;
  private PartitionLog log;
  private Optional<Compaction> compaction = Optional.empty();
  private long touchedEnd;
  private long compactions;

  /** The high watermark known to this replica. */
  private long committed;

  private Optional<DiskCopy> backup = Optional.empty();

  /** Whether the other replicas may have purged without waiting for this one. */
  private boolean mayBeOutdated;

  /** The number of times the log was discarded since this replica or its leader last started. */
  private int recentDiscards;

  private long discards;

  /** The time until which this replica does not replicate, compact or respond to other replicas. */
  long offlineUntilMs;

  /** Whether this replica is removed from the replica set while it is offline. */
  private boolean removed;

  CompactedReplica(String name, SimRng rng, CompactionSettings compactionSettings) {
    this.name = name;
    this.rng = rng;
    this.maxKeys = rng.chance(500) ? 2 + rng.below(20) : 10_000;
    this.settings =
        Modified.of(LogSettings.DEFAULT)
            .with(LogSettings::segmentBytes, 400 + rng.below(4_000))
            .with(LogSettings::indexIntervalBytes, rng.below(800))
            .with(LogSettings::checkpointBytes, 200 + rng.below(3_000))
            .with(LogSettings::compactionSettings, compactionSettings)
            .get();
    this.disk = new SimDisk(rng.split());
    this.log = PartitionLog.open(disk, DIRECTORY, settings);
  }

  PartitionLog log() {
    return log;
  }

  long end() {
    return log.endOffset();
  }

  /** Returns the offset (exclusive) up to which compactions have read records. */
  long touchedEnd() {
    return touchedEnd;
  }

  long compactions() {
    return compactions;
  }

  long discards() {
    return discards;
  }

  /** Returns the offset up to which this replica allows the others to purge. */
  long reportedCleanedEnd(long nowMs) {
    if (nowMs >= offlineUntilMs) {
      return log.cleanedEnd();
    }
    return removed ? Long.MAX_VALUE : 0;
  }

  void goOffline(long untilMs, boolean isRemoved) {
    offlineUntilMs = untilMs;
    removed = isRemoved;
    mayBeOutdated |= isRemoved;
    recentDiscards = 0;
  }

  /** Records that the replica is online and has flushed all committed records. */
  void caughtUp() {
    mayBeOutdated = false;
  }

  void updateHighWatermark(long committedEnd) {
    committed = Math.max(committed, Math.min(committedEnd, end()));
    log.producers().committedTo(committed);
  }

  long lastStableOffset() {
    return Math.min(committed, log.producers().firstUnstable());
  }

  // ---- replication ----

  void replicateFrom(CompactedReplica leader, int epoch, int maxBytes) {
    if (end() >= leader.end()) {
      return;
    }
    if (log.purgeGuard().prepareCopy(epoch, leader.log.purgeGuard().purgedEnd())) {
      log.append(leader.log.readSpan(end(), maxBytes, leader.end()));
    } else {
      discard(leader);
    }
  }

  private void discard(CompactedReplica leader) {
    if (!mayBeOutdated) {
      throw new Violation(name + " had to discard its log although it was only lagging");
    }
    // A compaction that the leader started before it knew about this replica may cause a second
    // discard.
    if (++recentDiscards > 2) {
      throw new Violation(name + " discards its log repeatedly");
    }
    discards++;
    compaction.ifPresent(Compaction::close);
    compaction = Optional.empty();
    log.resetTo(0, leader.log.producersAtStart());
    committed = 0;
  }

  /** Truncates the records that the leader does not have. */
  void follow(CompactedReplica leader) {
    long common = log.history().commonEndWith(leader.log.history());
    if (common < committed) {
      throw new Violation(
          "%s truncates to %d, below its high watermark %d".formatted(name, common, committed));
    }
    recentDiscards = 0;
    log.truncateTo(common);
    log.producers().committedTo(committed);
  }

  // ---- disk ----

  /** Flushes the log. Returns false if power was lost during the flush. */
  boolean flush(boolean fails) {
    return doOrFail(
        fails,
        () -> {
          FlushTicket ticket = log.beginFlush();
          ticket.run();
          log.flushed(ticket);
        });
  }

  private boolean doOrFail(boolean fails, Runnable work) {
    disk.failFlushAfter(fails ? rng.below(5) : -1);
    try {
      work.run();
      return true;
    } catch (DiskException e) {
      return false;
    } finally {
      disk.failFlushAfter(-1);
    }
  }

  void crash(boolean power) {
    if (power) {
      disk.crash();
    } else {
      disk.crashProcess();
    }
    compaction = Optional.empty();
    log = PartitionLog.open(disk, DIRECTORY, settings);
    committed = 0;
  }

  void closeAndOpen() {
    compaction.ifPresent(Compaction::close);
    compaction = Optional.empty();
    log.close();
    log = PartitionLog.open(disk, DIRECTORY, settings);
    committed = 0;
  }

  /** Replaces the disk with an empty one. */
  void replaceDisk() {
    disk = new SimDisk(rng.split());
    compaction = Optional.empty();
    log = PartitionLog.open(disk, DIRECTORY, settings);
    committed = 0;
    touchedEnd = 0;
    mayBeOutdated = true;
    recentDiscards = 0;
  }

  void backUp() {
    backup = Optional.of(disk.copy());
  }

  /** Replaces the disk with the last backup, if there is one. */
  void restore() {
    backup.ifPresent(files -> {
      disk.crash();
      disk.restore(files);
      crash(true);
      mayBeOutdated = true;
    });
  }

  // ---- compaction ----

  /** Runs one step of a compaction. Returns false if power was lost during the step. */
  boolean compact(long wallMs, long cleanedByOthers, boolean fails) {
    if (compaction.isEmpty()) {
      long safeEnd = lastStableOffset();
      compaction =
          log.beginCompaction(
              committed,
              wallMs,
              new CompactionLimits(maxKeys, 16L * maxKeys, 4L * maxKeys),
              cleanedByOthers);
      touchedEnd = compaction.isPresent() ? Math.max(touchedEnd, safeEnd) : touchedEnd;
    }
    return compaction.isEmpty() || doOrFail(fails, () -> advance(compaction.get()));
  }

  private void advance(Compaction running) {
    if (running.isReady()) {
      log.swap(running);
    } else if (!running.isDone()) {
      running.work();
      log.skipDeleted(running);
    }
    running
        .failure()
        .ifPresent(why -> {
          throw new Violation(name + " cannot compact: " + why);
        });
    if (running.isDone()) {
      log.compacted(running);
      running.close();
      compactions++;
      compaction = Optional.empty();
    }
  }

  // ---- reading ----

  /**
   * Reads all records and markers from {@code from} to {@code end}. Fails if batches leave a gap.
   */
  void scan(long from, long end, Consumer<LogRecord> each) {
    long next = from;
    while (next < end) {
      var span = log.readSpan(next, 1 + rng.below(3_000), end);
      if (span.from() != next) {
        throw new Violation(
            "%s: requested offset %d but read %d".formatted(name, next, span.from()));
      }
      LogRecord.in(span.bytes()).forEach(each);
      if (LogRecord.endOf(span.bytes()) != span.end()) {
        throw new Violation(
            "%s: batches from %d do not reach %d".formatted(name, next, span.end()));
      }
      next = span.end();
    }
  }

  /**
   * Fetches once as a read-committed consumer and filters the records as clients do. Returns the
   * next fetch offset.
   */
  long fetch(long from, int maxBytes, Consumer<LogRecord> each) {
    LogSlice slice = log.read(from, maxBytes, lastStableOffset());
    if (slice.sizeBytes() == 0) {
      return from;
    }
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    slice.file().read(slice.position(), bytes);
    var next = new PriorityQueue<>(Comparator.comparingLong(AbortedTxn::firstOffset));
    next.addAll(log.abortedIn(from, slice.end()));
    Set<Long> passedOver = new HashSet<>();
    List<LogRecord> records = LogRecord.in(bytes.flip());
    for (LogRecord record : records) {
      while (!next.isEmpty() && next.peek().firstOffset() <= record.offset()) {
        passedOver.add(next.remove().producerId());
      }
      if (record.marker().isPresent()) {
        if (!record.marker().get().commit()) {
          passedOver.remove(record.producerId());
        }
      } else if (record.offset() >= from
          && !(record.transactional() && passedOver.contains(record.producerId()))) {
        each.accept(record);
      }
    }
    return slice.end();
  }
}
