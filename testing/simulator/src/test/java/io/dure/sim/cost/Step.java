package io.dure.sim.cost;

import io.dure.log.recovery.EpochFile;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.tail.TailCache;
import io.dure.sim.DiskCost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The costs of one request or task on all brokers. */
final class Step {
  /** Ten times the data may double a constant cost, as it does for a binary search. */
  private static final int CONSTANT = 2;

  private static final int PROPORTIONAL = 15;

  /** The records that a turn may copy. */
  private static final long PORTION_BYTES = 2L << 20;

  private static final long PORTION_OPERATIONS = 64;

  final String name;
  private final Set<Allowance> allowed;
  private final long[] total = new long[DiskCost.values().length];
  private final long[] peak = total.clone();
  private final long[] turn = total.clone();
  private final long[] longestTurn = total.clone();

  /** For each cost, a call in the turn that had the most of it. */
  private final Map<DiskCost, Throwable> calls = new EnumMap<>(DiskCost.class);

  private final long[] sampledAt = total.clone();

  Step(String name, Set<Allowance> allowed) {
    this.name = name;
    this.allowed = allowed;
  }

  void count(DiskCost cost, String file, long amount, boolean isInTurn) {
    if (isExempt(cost, file, isInTurn)) {
      return;
    }
    int i = cost.ordinal();
    total[i] += amount;
    peak[i] = Math.max(peak[i], total[i]);
    if (isInTurn) {
      turn[i] += amount;
      longestTurn[i] = Math.max(longestTurn[i], turn[i]);
      if (turn[i] > 2 * sampledAt[i]) {
        sampledAt[i] = turn[i];
        calls.put(cost, new Throwable(file));
      }
    }
  }

  /**
   * A recovery point lists each segment, and the first append to a log reads its small epoch file.
   */
  private boolean isExempt(DiskCost cost, String file, boolean isInTurn) {
    return (isBytes(cost) && file.contains("recovery-checkpoint"))
        || (cost == DiskCost.UNCACHED_READS && file.endsWith(EpochFile.NAME))
        || (cost == DiskCost.UNCACHED_READS && isInTurn && isBeginningATail())
        || (allowed.contains(Allowance.ABORTED_SEARCH) && !isInTurn && file.endsWith(".txnindex"));
  }

  /**
   * A log that enters the tail cache reads its last block. Linux also reads that block for an
   * append through the page cache.
   */
  private static boolean isBeginningATail() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(it ->
                it.getClassName().equals(TailCache.class.getName())
                    && it.getMethodName().equals("begin")));
  }

  void onTurnEnded() {
    Arrays.fill(turn, 0);
  }

  /** Describes each cost that has grown too much since the same step with a tenth of the data. */
  List<String> excessOver(Step small, Size size, boolean comparesTotals) {
    List<String> found = new ArrayList<>();
    for (DiskCost cost : DiskCost.values()) {
      int i = cost.ordinal();
      if (comparesTotals && peak[i] > totalLimit(cost, small.peak[i], size)) {
        found.add("%s: %s in all: %d, then %d".formatted(name, cost, small.peak[i], peak[i]));
      }
      if (longestTurn[i] > turnLimit(cost, small.longestTurn[i], size)) {
        found.add(
            "%s: %s in one turn: %d, then %d, %s"
                .formatted(name, cost, small.longestTurn[i], longestTurn[i], callOf(cost)));
      }
    }
    return found;
  }

  private long totalLimit(DiskCost cost, long small, Size size) {
    boolean eachRecord = allowed.contains(Allowance.EACH_RECORD);
    boolean eachSegment = eachRecord || allowed.contains(Allowance.EACH_SEGMENT);
    boolean grows =
        switch (cost) {
          case UNCACHED_READS, FREED_BYTES -> eachSegment;
          case OPERATIONS, LISTED_ENTRIES -> eachSegment || allowed.contains(Allowance.OPENING);
          case READ_BYTES, WRITTEN_BYTES -> eachRecord;
          case USED_BYTES -> allowed.contains(Allowance.COPY);
          case DESCRIPTORS -> false;
        };
    long workingSpace = cost == DiskCost.USED_BYTES && eachRecord ? 2L * size.segmentBytes() : 0;
    long firstPages = cost == DiskCost.READ_BYTES && eachSegment ? 4096L * size.segments() : 0;
    // A snapshot lists the uncommitted transactions of a portion, and a shorter one may replace it.
    long snapshot = cost == DiskCost.FREED_BYTES && eachRecord ? PORTION_BYTES : 0;
    return (grows ? PROPORTIONAL : CONSTANT) * small
        + noise(cost)
        + firstPages
        + workingSpace
        + snapshot;
  }

  private long turnLimit(DiskCost cost, long small, Size size) {
    long constant = CONSTANT * small + noise(cost);
    boolean eachRecord = allowed.contains(Allowance.EACH_RECORD);
    return switch (cost) {
      case UNCACHED_READS -> allowed.contains(Allowance.BLOCKING_READS) ? constant : 0;
      case LISTED_ENTRIES -> allowed.contains(Allowance.OPENING) ? PROPORTIONAL * small : constant;
      case READ_BYTES, WRITTEN_BYTES, USED_BYTES ->
          eachRecord ? constant + PORTION_BYTES : constant;
      case OPERATIONS ->
          constant
              + (allowed.contains(Allowance.OPENING) ? size.segments() : 0)
              + (eachRecord ? PORTION_OPERATIONS : 0);
      case FREED_BYTES, DESCRIPTORS -> constant;
    };
  }

  /** Returns by how much a cost varies with preallocation and the order of events. */
  private static long noise(DiskCost cost) {
    return isBytes(cost) ? LogSettings.MAX_CHUNK_BYTES : 24;
  }

  private static boolean isBytes(DiskCost cost) {
    return cost.name().endsWith("_BYTES");
  }

  private String callOf(DiskCost cost) {
    Throwable call = Objects.requireNonNull(calls.get(cost));
    return Stream.of(call.getStackTrace())
        .filter(it -> it.getClassName().matches("io\\.dure\\.(?!sim|runtime\\.storage).*"))
        .filter(it -> !it.getMethodName().startsWith("lambda"))
        .limit(14)
        .map(it -> it.getClassName().replaceAll(".*\\.", "") + "." + it.getMethodName())
        .collect(Collectors.joining(" < ", "such as " + call.getMessage() + " in ", ""));
  }
}
