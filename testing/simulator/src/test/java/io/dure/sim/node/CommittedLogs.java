package io.dure.sim.node;

import io.dure.base.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All batches that any node has ever regarded as committed: the reference that every log is
 * compared with.
 */
final class CommittedLogs {
  private final Map<PartitionId, Log> logs = new HashMap<>();

  Log of(PartitionId partition) {
    return logs.computeIfAbsent(partition, _ -> new Log());
  }

  /** Returns the current committed end offset of each partition. */
  Map<PartitionId, Long> ends() {
    var ends = new HashMap<PartitionId, Long>();
    logs.forEach((partition, log) -> ends.put(partition, log.end()));
    return ends;
  }

  /** The committed batches of one partition. */
  static final class Log {
    private final TreeMap<Long, Batch> batches = new TreeMap<>();
    private final List<Commit> commits = new ArrayList<>();
    private long end;
    private boolean compacted;
    private boolean copied;
    private long unseenBefore;

    /** All records below {@code end} were observed as committed in {@code epoch}. */
    private record Commit(int epoch, long end) {}

    long end() {
      return end;
    }

    /**
     * Returns the base offset of the batch that contains this offset, or of the preceding batch.
     */
    long floor(long offset) {
      Long base = batches.floorKey(offset);
      return base == null ? 0 : base;
    }

    Optional<Batch> at(long base) {
      return Optional.ofNullable(batches.get(base));
    }

    List<Batch> all() {
      return List.copyOf(batches.values());
    }

    /** Returns the batches that start before {@code offset}. */
    List<Batch> before(long offset) {
      return List.copyOf(batches.headMap(offset).values());
    }

    /** Returns the end offset of the records committed in epochs before {@code epoch}. */
    long endBefore(int epoch) {
      long most = 0;
      for (Commit commit : commits) {
        if (commit.epoch < epoch) {
          most = Math.max(most, commit.end);
        }
      }
      return most;
    }

    /**
     * Records that a replica committed and deleted batches within one turn, so their content was
     * never observed.
     */
    void droppedBefore(long start) {
      unseenBefore = start > end ? start : unseenBefore;
      end = Math.max(end, start);
    }

    /** Returns true if the batch at {@code base} may have been deleted before it was observed. */
    boolean mayBeUnseen(long base) {
      return base < unseenBefore;
    }

    /** Marks the log as compacted: older values of keys may be removed. */
    void compacted() {
      compacted = true;
    }

    /** Marks the log as a mirror's copy, which has the gaps and sequence numbers of its source. */
    void copied() {
      copied = true;
    }

    boolean isCopied() {
      return copied;
    }

    boolean isCompacted() {
      return compacted;
    }

    /**
     * Returns the offset of the last record of each key.
     *
     * @param held the batches of a replica, which may include some whose commit was never observed
     */
    Set<Long> lastOfEachKey(List<Batch> held) {
      Map<Integer, Long> last = new HashMap<>();
      Stream.concat(
              batches.values().stream(), held.stream().filter(batch -> mayBeUnseen(batch.base())))
          .forEach(
              batch -> batch.keys().forEach((offset, key) -> last.merge(key, offset, Math::max)));
      return Set.copyOf(last.values());
    }

    /** Adds a committed batch. Returns a description of the conflict, if there is one. */
    Optional<String> add(Batch batch, int inEpoch) {
      if (batch.base() < end) {
        return findMismatch(batch);
      }
      if (batch.base() > end) {
        return Optional.of("%s is committed, but there is a gap at %d".formatted(batch, end));
      }
      batches.put(batch.base(), batch);
      end = batch.end();
      if (!commits.isEmpty() && commits.getLast().epoch == inEpoch) {
        commits.removeLast();
      }
      commits.add(new Commit(inEpoch, end));
      return Optional.empty();
    }

    /**
     * Records that all batches from {@code offset} on are permanently lost, so their offsets may be
     * reused.
     */
    void loseFrom(long offset) {
      batches.tailMap(offset, true).clear();
      commits.replaceAll(commit -> new Commit(commit.epoch, Math.min(commit.end, offset)));
      unseenBefore = Math.min(unseenBefore, offset);
      end = Math.min(end, offset);
    }

    /**
     * Describes how a batch below the committed end differs from the committed batch, if it does.
     */
    Optional<String> findMismatch(Batch batch) {
      Batch known = batches.get(batch.base());
      if (compacted
          && (known == null
              ? batch.isPlaceholder()
              : batch.isPlaceholder() || batch.isCompactedFrom(known))) {
        return Optional.empty();
      }
      return batch.equals(known) || known == null && mayBeUnseen(batch.base())
          ? Optional.empty()
          : Optional.of(
              "found %s where %s was committed"
                  .formatted(batch, known == null ? "the middle of another batch" : known));
    }
  }
}
