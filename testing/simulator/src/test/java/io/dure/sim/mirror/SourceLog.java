package io.dure.sim.mirror;

import io.dure.sim.SimScheduler;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A partition of the simulated source, with Kafka's rules for leader epochs and offsets. It also
 * remembers every batch that was ever written to it, as the reference for the copies.
 */
final class SourceLog {

  /** A batch as it was written. Truncation makes the links to the predecessors a tree. */
  static final class Written {
    final LogBatch batch;
    final int epoch;
    final Optional<Written> previous;

    /** The checksums of the batch and of the versions that compaction made of it. */
    final Set<Long> checksums = new HashSet<>();

    /** Whether compaction has removed all of its records. */
    boolean cleaned;

    Written(LogBatch batch, int epoch, Optional<Written> previous) {
      this.batch = batch;
      this.epoch = epoch;
      this.previous = previous;
    }
  }

  /** The current version of a batch. */
  record Stored(Written written, LogBatch batch, Optional<Long> deleteHorizonMs, ByteBuffer bytes) {
    static Stored of(Written written, LogBatch batch, Optional<Long> deleteHorizonMs) {
      ByteBuffer bytes = ByteBuffer.wrap(batch.encode(written.epoch, deleteHorizonMs));
      written.checksums.add(LogBatch.split(bytes).iterator().next().checksum());
      return new Stored(written, batch, deleteHorizonMs, bytes);
    }
  }

  record EpochEnd(int epoch, long end) {}

  private final String name;
  private final Timeline<Long> highWatermarks;

  /** By end offset. */
  private final NavigableMap<Long, Stored> stored = new TreeMap<>();

  private final Map<Long, Written> byTimestamp = new HashMap<>();
  private final NavigableMap<Integer, Long> epochStarts = new TreeMap<>();
  private Optional<Written> last = Optional.empty();
  private Transactions transactions = new Transactions();
  private long lastTimestampMs;
  private long start;
  private long end;
  private int leader;
  private int epoch;
  private boolean hasEndedInGap;

  /** The end of the offsets that have been compacted. */
  long cleanedEnd;

  /** The log end at the last compaction, which depended on the markers up to there. */
  long endAtCleaning;

  /** The highest log end at which the topic has stopped being compacted. */
  long formerlyCompactedEnd;

  /** The end of the batches that have been sent to the mirror. */
  long servedEnd;

  /** The time of the last truncation, and of the last one that removed batches already sent. */
  long truncatedUs = -1;

  long servedTruncatedUs = -1;

  /** Whether the current leader's disk returns corrupt bytes, and whether any were ever sent. */
  boolean corrupt;

  boolean servedCorrupt;

  SourceLog(SimScheduler scheduler, String name, long start, int leader) {
    this.name = name;
    this.start = start;
    this.end = start;
    this.highWatermarks = new Timeline<>(scheduler, start);
    this.leader = leader;
    epochStarts.put(0, start);
  }

  long start() {
    return start;
  }

  long end() {
    return end;
  }

  /** Returns the high watermark, which is below the end only for a moment after an election. */
  long highWatermark() {
    return highWatermarks.current();
  }

  /** Returns the end of the offsets that have been committed at all times since {@code fromUs}. */
  long committedSince(long fromUs) {
    return Collections.min(highWatermarks.since(fromUs));
  }

  /** Returns the highest end that the log has had. */
  long highestEnd() {
    return Collections.max(highWatermarks.since(0));
  }

  long lastStable() {
    long firstOpen =
        transactions.open().values().stream()
            .mapToLong(it -> it.getFirst().base())
            .min()
            .orElse(end);
    return Math.clamp(firstOpen, start, highWatermark());
  }

  int leader() {
    return leader;
  }

  int epoch() {
    return epoch;
  }

  Transactions transactions() {
    return transactions;
  }

  NavigableMap<Long, Stored> stored() {
    return stored;
  }

  Optional<Written> writtenAt(long timestampMs) {
    return Optional.ofNullable(byTimestamp.get(timestampMs));
  }

  /** Returns the batches of the log as if none had ever been compacted or deleted. */
  List<LogBatch> lineage() {
    var batches = new ArrayList<LogBatch>();
    for (Optional<Written> at = last; at.isPresent(); at = at.get().previous) {
      batches.add(at.get().batch);
    }
    return batches.reversed();
  }

  Optional<LogBatch> lastOf(long producerId) {
    Optional<Written> at = last;
    while (at.isPresent() && at.get().batch.writer().id() != producerId) {
      at = at.get().previous;
    }
    return at.map(it -> it.batch);
  }

  long nextTimestampMs(long wallMs) {
    lastTimestampMs = Math.max(wallMs, lastTimestampMs + 1);
    return lastTimestampMs;
  }

  /** Appends and commits a batch. Offsets that it skips count as removed by compaction. */
  void append(LogBatch batch) {
    var written = new Written(batch, epoch, last);
    last = Optional.of(written);
    byTimestamp.put(batch.timestampMs(), written);
    stored.put(batch.end(), Stored.of(written, batch, Optional.empty()));
    transactions.add(batch);
    end = batch.end();
    highWatermarks.set(end);
  }

  /** Adds offsets whose batches compaction has removed. */
  void appendGap(int offsets) {
    end += offsets;
    endAtCleaning = end;
    hasEndedInGap = true;
    highWatermarks.set(end);
  }

  /** Starts an epoch, whose leader may not yet know that the last records are committed. */
  void elect(int next, long knownHighWatermark) {
    leader = next;
    epoch++;
    corrupt = false;
    highWatermarks.set(Math.clamp(knownHighWatermark, start, end));
    epochStarts.values().removeIf(offset -> offset >= end);
    epochStarts.put(epoch, end);
  }

  void commitAll() {
    highWatermarks.set(end);
  }

  /** Removes the batches from a batch boundary on. An election must follow. */
  void truncateTo(long offset, long nowUs) {
    stored.tailMap(offset, false).clear();
    while (last.filter(it -> it.batch.end() > offset).isPresent()) {
      last = last.get().previous;
    }
    transactions = Transactions.in(lineage());
    end = offset;
    truncatedUs = nowUs;
    if (offset < servedEnd) {
      servedTruncatedUs = nowUs;
      servedEnd = offset;
    }
  }

  /** Forgets the epochs that began after the last batch. An election must follow. */
  void forgetLaterEpochs() {
    epoch = Math.max(firstEpoch(), last.map(it -> it.epoch).orElse(0));
    epochStarts.tailMap(epoch, false).clear();
  }

  /** Advances the log start offset, which may be inside a batch. */
  void deleteBefore(long offset) {
    start = Math.clamp(offset, start, highWatermark());
    stored.headMap(start, true).clear();
    List<Integer> older =
        epochStarts.keySet().stream().filter(it -> epochStarts.get(it) <= start).toList();
    older.forEach(epochStarts::remove);
    epochStarts.put(older.getLast(), start);
  }

  /** Returns the largest epoch up to the requested one and its end, or empty if it is too new. */
  Optional<EpochEnd> endOf(int requested) {
    if (requested == epochStarts.lastKey()) {
      return Optional.of(new EpochEnd(requested, end));
    }
    int found = Objects.requireNonNullElse(epochStarts.floorKey(requested), requested);
    return Optional.ofNullable(epochStarts.higherEntry(requested))
        .filter(_ -> requested >= 0)
        .map(next -> new EpochEnd(found, next.getValue()));
  }

  boolean hasEndedInGap() {
    return hasEndedInGap;
  }

  /** Returns true if compaction has ever removed a record. */
  boolean hasHoles() {
    return hasEndedInGap
        || byTimestamp.values().stream()
            .anyMatch(it ->
                it.checksums.size() > 1
                    || it.cleaned
                    || it.previous
                        .filter(before -> before.batch.end() < it.batch.base())
                        .isPresent());
  }

  int firstEpoch() {
    return epochStarts.firstKey();
  }

  @Override
  public String toString() {
    return "%s [%d,%d) in epoch %d".formatted(name, start, end, epoch);
  }
}
