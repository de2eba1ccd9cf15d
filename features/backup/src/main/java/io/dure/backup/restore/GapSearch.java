package io.dure.backup.restore;

import io.dure.backup.core.Gap;
import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Gaps;
import io.dure.backup.read.Piece;
import io.dure.backup.read.Series;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.RestoreGap;
import io.dure.rpc.BackupAdminRequest.FindRestoreGaps;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One step of the search for the gaps that a restore would find. It lists keys, and reads only the
 * offsets that the source cluster has marked as damaged. Confined to the home event loop.
 *
 * <p>The command holds the position, so brokers keep no state. A restore does not wait at the gaps
 * of a borrowed span, so the search normally checks only its first 2,000 chunks and its markers,
 * and says so in a notice.
 */
public final class GapSearch {
  /** A step begins no task after this time, so that the command can show progress. */
  private static final long STEP_MS = 2_000;

  private static final int CONCURRENT_PARTITIONS = 32;
  private static final int GAPS_PER_STEP = 500;
  private static final String UNCHECKED =
      "Only the first objects of long tiered histories have been checked. The others are checked in the background; see backup status. --dry-run checks all of them.";

  private final BackupServices services;
  private final Downloads downloads;
  private final RestorePlan plan;
  private final List<SourcePartition> partitions;
  private final Map<PartitionId, List<Gap>> markers;
  private final List<RestoreGap.Found> found = new ArrayList<>();
  private final Map<Integer, Long> unfinished = new TreeMap<>();

  /** The partitions whose remote spans are checked only at their start and at markers. */
  private final Set<PartitionId> sampled = new HashSet<>();

  private final Set<String> notices = new LinkedHashSet<>();
  private int nextPartition;
  private long deadlineMs;

  /**
   * Reads the markers of damage. Blocks.
   *
   * @param isQuick see {@link FindRestoreGaps#isQuick}
   */
  public GapSearch(
      BackupServices services, Downloads downloads, RestorePlan plan, boolean isQuick) {
    this.services = services;
    this.downloads = downloads;
    this.plan = plan;
    this.partitions = partitionsOf(plan);
    this.markers =
        Keys.damage(plan.opened().bucket()).stream()
            .map(Keys.DamageKey::gap)
            .collect(Collectors.groupingBy(Gap::partition));
    if (isQuick) {
      for (BackupChange.TopicCopy topic : plan.topics()) {
        topic.borrowed().keySet().forEach(it -> sampled.add(new PartitionId(topic.sourceId(), it)));
      }
    }
  }

  private static List<SourcePartition> partitionsOf(RestorePlan plan) {
    List<SourcePartition> all = new ArrayList<>();
    for (BackupChange.TopicCopy topic : plan.topics()) {
      all.addAll(plan.partitionsOf(topic));
    }
    all.addAll(plan.offsetPartitions());
    return all;
  }

  /** Continues the search from the position that the previous step has returned. */
  public Async<FindRestoreGaps.Response> step(FindRestoreGaps.Position position) {
    nextPartition = Math.clamp(position.nextPartition(), 0, partitions.size());
    unfinished.putAll(position.unfinished());
    unfinished.keySet().removeIf(it -> it < 0 || it >= nextPartition);
    List<Integer> indexes = new ArrayList<>(unfinished.keySet());
    IntStream.range(nextPartition, partitions.size()).forEach(indexes::add);
    deadlineMs = services.nowMs() + STEP_MS;
    return Async.each(indexes, CONCURRENT_PARTITIONS, it -> isOver() ? Async.DONE : begin(it))
        .map(_ ->
            new FindRestoreGaps.Response(
                found,
                Stream.concat(notices.stream(), GapNotices.of(plan, found).stream()).toList(),
                new FindRestoreGaps.Position(nextPartition, unfinished),
                partitions.size(),
                Optional.empty()));
  }

  private boolean isOver() {
    return services.nowMs() >= deadlineMs || found.size() >= GAPS_PER_STEP;
  }

  private Async<Unit> begin(int index) {
    nextPartition = Math.max(nextPartition, index + 1);
    return search(index, Math.max(0, unfinished.getOrDefault(index, 0L)));
  }

  private Async<Unit> search(int index, long offset) {
    SourcePartition partition = partitions.get(index);
    Optional<Span> span = partition.spanFrom(offset);
    if (span.isEmpty()) {
      unfinished.remove(index);
      return Async.DONE;
    }
    unfinished.put(index, offset);
    return isOver()
        ? Async.DONE
        : check(partition, span.get(), Math.max(offset, span.get().from()))
            .then(next -> search(index, next));
  }

  /** Checks some offsets of a span, and returns the offset that follows them. */
  private Async<Long> check(SourcePartition partition, Span span, long from) {
    Optional<Gap> marker =
        markers.getOrDefault(partition.id(), List.of()).stream()
            .filter(it -> it.isIn(span) && it.overlaps(from, span.end()))
            .min(Comparator.comparingLong(Gap::from));
    Series series = partition.series(services, span);
    if (marker.filter(it -> it.from() <= from).isPresent()) {
      return read(partition, span, series.asStored(), from, marker.get().end());
    }
    long end = marker.map(Gap::from).orElse(span.end());
    return downloads
        .run(() -> Gaps.missing(series, from, end))
        .map(result -> {
          result.gaps().forEach(it -> found.add(partition.found(it, span)));
          if (!result.gaps().isEmpty()) {
            return Math.max(result.checkedEnd(), found.getLast().gap().end());
          }
          if (result.checkedEnd() < end
              && sampled.contains(partition.id())
              && from < partition.local().start()) {
            notices.add(UNCHECKED);
            return end;
          }
          return result.checkedEnd();
        });
  }

  /** A marker is only a suspicion, because its objects may have been put back. */
  private Async<Long> read(
      SourcePartition partition, Span span, Series series, long from, long end) {
    long[] next = {from};
    Function<Piece, Async<Boolean>> step =
        piece -> {
          next[0] = piece.end();
          return Async.of(!isOver());
        };
    return downloads
        .forEachWhile(series, from, Math.min(end, span.end()), step)
        .map(_ -> next[0])
        .recover(e -> {
          if (e instanceof GapException gap) {
            found.add(partition.found(gap, span));
            return Async.of(found.getLast().gap().end());
          }
          return Async.failure(e);
        });
  }
}
