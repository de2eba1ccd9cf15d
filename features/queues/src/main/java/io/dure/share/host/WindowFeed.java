package io.dure.share.host;

import io.dure.base.DiskException;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.memory.Reservation;
import io.dure.rpc.ShareKey;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.ReadOutcome.Loading;
import io.dure.share.core.SharePartition;
import io.dure.share.core.Window;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the log is scanned for a share-partition: as far as its fetches need and its memory
 * allows. Confined to the partition's event loop.
 */
final class WindowFeed {
  private static final Logger LOG = LoggerFactory.getLogger(WindowFeed.class);

  /** The limit for one share-partition. */
  private static final int MAX_PENDING_RECORDS = 1_000_000_000;

  /** A share-partition can always have this many pending records, so that it makes progress. */
  private static final int MIN_PENDING_RECORDS = 8;

  /** The size of a share-partition without its records. */
  private static final int FIXED_BYTES = 2_000;

  /** Suffices for {@link #MIN_PENDING_RECORDS} with key order, in arrays with spare capacity. */
  static final int MIN_BYTES = FIXED_BYTES + 2_200;

  private static final int WARNING_INTERVAL_MS = 60_000;

  private record Position(long offset, Partitions.Isolation isolation) {}

  private final ShareServices services;
  private final ShareKey key;
  private final SharePartition core;
  private final StateWriter writer;
  private final Reservation memory;
  private final Runnable onRecords;
  private final Obstacle obstacle;
  private Optional<Position> watched = Optional.empty();
  private Partitions.Watch watch = () -> {};

  private long usedBytes;
  private long lastScanMs;
  private long reportedDeleted;
  private long nextWarningMs = Long.MIN_VALUE;

  /**
   * @param onRecords runs when there is more to scan after {@link #awaitRecords}
   */
  WindowFeed(
      ShareServices services,
      ShareKey key,
      SharePartition core,
      StateWriter writer,
      Reservation memory,
      Runnable onRecords) {
    this.services = services;
    this.key = key;
    this.core = core;
    this.writer = writer;
    this.memory = memory;
    this.usedBytes = FIXED_BYTES + core.sizeBytes();
    this.onRecords = onRecords;
    this.obstacle = new Obstacle(services.clock(), onRecords);
    this.reportedDeleted = core.window().deleted();
  }

  /** Returns what a share-partition reserves whose core has this size, shelf included. */
  static long reservationFor(long coreBytes, long shelfBytes) {
    return Math.max(MIN_BYTES + shelfBytes, FIXED_BYTES + coreBytes);
  }

  long lastScanMs() {
    return lastScanMs;
  }

  /** Returns whether a fetch of {@code maxRecords}, or else a rescan, needs a scan step. */
  boolean needsScan(int maxRecords) {
    Window window = core.window();
    return wantsRecords(maxRecords)
        && ((window.isRescanning() && !window.lacksRoom()) || hasRoom());
  }

  private boolean wantsRecords(int maxRecords) {
    return core.needsRecords(core.window().isRescanning() ? Integer.MAX_VALUE : maxRecords);
  }

  /**
   * Runs one scan step if it is needed, and shelves delayed records if they are in the way. Returns
   * the records for which the scan waits.
   *
   * @throws DiskException if the log cannot be read, and the scan cannot continue elsewhere
   */
  Optional<Loading> scan(LeaderLog log, int maxRecords) {
    Optional<Loading> awaited = Optional.empty();
    boolean isDone = false;
    for (int passed = 0;
        !isDone && needsScan(maxRecords) && hasUnscannedRecords(log) && reserve(0);
        passed++) {
      try {
        awaited = step(log, maxRecords);
      } catch (DiskException e) {
        if (passed == 0) {
          obstacle.onFailure(core.window().scanOffset(), e);
        }
        if (passOver(log, passed)) {
          continue;
        }
        throw e;
      }
      if (awaited.isPresent() && passed == 0) {
        obstacle.onLoading(log, awaited.get());
      }
      isDone = awaited.isEmpty() || obstacle.isWorthWaiting() || !passOver(log, passed);
      awaited = isDone ? awaited : Optional.empty();
    }
    boolean isStopped = wantsRecords(maxRecords) && hasUnscannedRecords(log) && !hasMemory();
    if (core.window().shelveDelayed(isStopped)) {
      reserve(0);
    }
    return awaited;
  }

  /** Lets the scan continue after pending remote records that are not available. */
  private boolean passOver(LeaderLog log, int passed) {
    Window window = core.window();
    long from = window.scanOffset();
    long to = passed < Obstacle.MAX_PASSED ? window.endOfPage(from) : Long.MAX_VALUE;
    long untilMs = services.now().wallMs() + Obstacle.PATIENCE_MS;
    return from < log.localStartOffset()
        && window.passOver(Math.min(to, log.localStartOffset()), untilMs);
  }

  /** Scans as many records as it can reserve. */
  private Optional<Loading> step(LeaderLog log, int maxRecords) {
    long unscanned = log.visibleEnd(LogScanner.isolationOf(core)) - core.window().scanOffset();
    int room = Math.clamp(unscanned, 0, LogScanner.MAX_RECORDS);
    while (room > 0 && !tryGrowTo(bytesWith(room))) {
      room /= 2;
    }
    lastScanMs = services.clock().nowMs();
    long shelfBytes = core.shelfBytes();
    core.window().allow(room, Math.max(0, allowedRecords()));
    long from = core.window().scanOffset();
    Optional<Loading> awaited;
    try {
      awaited = new LogScanner(core).run(log, () -> wantsRecords(maxRecords));
    } finally {
      core.endScanStep();
      obstacle.onRead(from, core.window().scanOffset());
    }
    assert FIXED_BYTES + core.sizeBytes()
            <= memory.bytes() + Math.max(0, core.shelfBytes() - shelfBytes)
        : "the scan exceeded its memory";
    reserve(0);
    return awaited;
  }

  /** Shelves the records that no member holds, and releases their memory. */
  void giveBack() {
    core.giveBack();
    reserve(0);
  }

  /** Adjusts the reservation to the current size plus {@code moreBytes}, if that fits. */
  boolean reserve(long moreBytes) {
    long coreBytes = core.sizeBytes();
    usedBytes = FIXED_BYTES + coreBytes;
    return memory.tryResize(
        Growth.OPERATION, reservationFor(coreBytes + moreBytes, core.shelfBytes()));
  }

  private long bytesWith(int records) {
    return Math.max(memory.bytes(), usedBytes + core.growthBytes(records));
  }

  private boolean tryGrowTo(long bytes) {
    return isFair(bytes) && memory.tryResize(memory.budget().stepOf(bytes), bytes);
  }

  private boolean hasMemory() {
    long bytes = bytesWith(1);
    return isFair(bytes)
        && memory.budget().fits(memory.budget().stepOf(bytes), bytes - memory.bytes());
  }

  private boolean isFair(long bytes) {
    return bytes <= memory.bytes() + Math.max(0, unusedFairBytes())
        || services.memory().hasSpare(bytes - memory.bytes());
  }

  /** Returns what remains of the fair part; negative if that is exceeded. */
  long unusedFairBytes() {
    return services.memory().fairBytes() + core.shelfBytes() - memory.bytes();
  }

  /** Returns how many more records may become pending. */
  private int allowedRecords() {
    return (writer.isCoordinatorFull() ? MIN_PENDING_RECORDS : MAX_PENDING_RECORDS)
        - core.pendingRecords();
  }

  boolean hasUnscannedRecords(LeaderLog log) {
    return core.window().scanOffset() < log.visibleEnd(LogScanner.isolationOf(core));
  }

  /** Requests a callback for when the log extends beyond the scan offset, which may be now. */
  void awaitRecords() {
    var wanted = new Position(core.window().scanOffset(), LogScanner.isolationOf(core));
    if (watched.equals(Optional.of(wanted)) || obstacle.isAwaiting(wanted.offset())) {
      return;
    }
    watch.close();
    watched = Optional.of(wanted);
    watch =
        services
            .partitions()
            .watch(
                key.partition(),
                wanted.offset(),
                wanted.isolation(),
                // A timer lets other connections be served between the steps of a long scan.
                task -> services.loop().schedule(0, task),
                () -> {
                  watched = watched.filter(it -> !it.equals(wanted));
                  onRecords.run();
                });
  }

  private boolean hasRoom() {
    return (allowedRecords() > 0 || core.window().isRescanning()) && hasMemory();
  }

  /**
   * Returns why records cannot be scanned.
   *
   * @param holder the text that follows if the leader's memory is the reason
   */
  Optional<String> problem(LeaderLog log, String holder) {
    return obstacle.problem().or(() -> lackOfRoom(log, holder));
  }

  private Optional<String> lackOfRoom(LeaderLog log, String holder) {
    if (core.canDeliver() || !core.needsRecords(1) || needsScan(1) || !hasUnscannedRecords(log)) {
      return Optional.empty();
    }
    String remedy =
        core.pendingRecords() >= MAX_PENDING_RECORDS
            ? "That is the limit for one partition. Use more partitions."
            : hasMemory()
                ? "The group has used up its room on its coordinator. Increase the brokers' heap size."
                : "The brokers have no memory for more. Increase their heap size." + holder;
    return Optional.of(
        "Records from offset %d on are not delivered while %d earlier records are pending. %s"
            .formatted(core.window().scanOffset(), core.pendingRecords(), remedy));
  }

  /** Logs deleted records and a full window at most once a minute. */
  void onTick(LeaderLog log, long nowMs) {
    if (nowMs >= nextWarningMs) {
      Optional<String> problem = lackOfRoom(log, "");
      if (problem.isPresent() && !hasMemory()) {
        memory.budget().warn(services.nameOf(key)); // limits the rate for all partitions
      } else if (problem.isPresent()) {
        LOG.warn("{}: {}", services.nameOf(key), problem.get());
      }
      if (logDeletions() || problem.isPresent()) {
        nextWarningMs = nowMs + WARNING_INTERVAL_MS;
      }
    }
  }

  private boolean logDeletions() {
    long deleted = core.window().deleted() - reportedDeleted;
    if (deleted > 0) {
      reportedDeleted += deleted;
      LOG.warn(
          "{}: {} offsets were deleted by retention, compaction or DeleteRecords before the group"
              + " completed them",
          services.nameOf(key),
          deleted);
    }
    return deleted > 0;
  }

  void close() {
    watch.close();
    logDeletions();
  }
}
