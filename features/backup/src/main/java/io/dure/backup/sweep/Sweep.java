package io.dure.backup.sweep;

import io.dure.backup.core.Gap;
import io.dure.backup.core.Loan;
import io.dure.backup.core.MergeRules;
import io.dure.backup.core.PointNeeds;
import io.dure.backup.core.SweepRules;
import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Workers;
import io.dure.backup.sweep.SeriesListing.Part;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One pass over the keys of the chunks, which applies {@link SweepRules} and {@link MergeRules} to
 * each series. Confined to the home event loop.
 */
final class Sweep {
  /** A long listing would rarely finish if each failed request restarted it. */
  private static final int PAGE_ATTEMPTS = 3;

  private static final long RETRY_MS = 1_000;

  /**
   * The restore points that a sweep uses.
   *
   * @param bounds see {@link SweepRules.Needs}
   * @param checked those whose chunks must exist, beginning with the newest
   */
  record Points(List<PointNeeds> bounds, List<PointNeeds> checked, List<Loan> loans) {}

  private record SeriesId(PartitionId partition, ChunkSeries series) {}

  private final BackupServices services;
  private final Points points;
  private final Predicate<TopicId> isPurged;
  private final Deletions deletions;
  private final Rewrites rewrites;
  private final DamageLog damage;
  private final BooleanSupplier isOpen;

  /** The metadata from before the listing, whose chunks must therefore be in it. */
  private final ClusterImage image;

  private final Map<PartitionId, BackupFloor> currentLoans;
  private final Map<PartitionId, BackupFloor> pointLoans = new HashMap<>();
  private final Set<SeriesId> listed = new HashSet<>();
  private final Set<TopicId> unfinishedPurges = new TreeSet<>();
  private int pages;

  Sweep(
      BackupServices services,
      Points points,
      Predicate<TopicId> isPurged,
      Deletions deletions,
      Rewrites rewrites,
      DamageLog damage,
      BooleanSupplier isOpen) {
    this.services = services;
    this.points = points;
    this.isPurged = isPurged;
    this.deletions = deletions;
    this.rewrites = rewrites;
    this.damage = damage;
    this.isOpen = isOpen;
    this.image = services.image();

    this.currentLoans = Loan.floorsOf(image.backup().remote().values());
    points.loans().forEach(it -> pointLoans.put(it.lender(), it.floor()));
  }

  int pages() {
    return pages;
  }

  /** Returns the purged topics that still have chunks. */
  Set<TopicId> unfinishedPurges() {
    return unfinishedPurges;
  }

  /** Deletes the chunks of one purged topic. */
  Async<Unit> purge(TopicId topic) {
    return forEach(Keys.ofTopic(topic), this::deleteUnneeded);
  }

  /** Fails only if the check is incomplete. The deletions record their own failures. */
  Async<Unit> run() {
    rewrites.budget().beginSweep();
    return forEach(
            Keys.LOGS,
            part -> check(part).then(_ -> deleteUnneeded(part)).then(kept -> rewrite(part, kept)))
        .then(_ -> checkUnlisted());
  }

  private Async<Unit> forEach(String prefix, Function<Part, Async<?>> step) {

    return SeriesListing.forEach(
        after -> {
          if (!isOpen.getAsBoolean()) {
            throw BackupException.retriable("The controller has changed.");
          }
          pages++;
          return list(prefix, after, after.isEmpty() ? 1 : PAGE_ATTEMPTS);
        },
        step);
  }

  private Async<List<BucketReader.Entry>> list(String prefix, String after, int attempts) {
    Bucket bucket = services.own();
    return services
        .work(Workers.Lane.CONTROL, () -> bucket.list(prefix, after, BucketReader.PAGE))
        .recover(e ->
            attempts == 1
                ? Async.failure(e)
                : services.pause(RETRY_MS).then(_ -> list(prefix, after, attempts - 1)));
  }

  private SweepRules.Needs needsOf(PartitionId id) {
    return new SweepRules.Needs(
        id,
        points.bounds(),
        services.image().backup().remoteOf(id),
        Optional.ofNullable(currentLoans.get(id)),
        Optional.ofNullable(pointLoans.get(id)),
        isPurged.test(id.topic()));
  }

  /** Returns the complete chunks that are still needed. */
  private Async<List<Chunk>> deleteUnneeded(Part part) {
    PartitionId id = part.partition();
    SweepRules.Needs needs = needsOf(id);
    List<Chunk> unneeded = SweepRules.unneeded(needs, part.chunks());
    Set<Chunk> gone = new HashSet<>(unneeded);
    return deletions
        .all(unneeded.stream().map(it -> Keys.ofChunk(id, it)).toList())
        .map(isDone -> {
          if (needs.isPurged() && (!isDone || unneeded.size() < part.chunks().size())) {
            unfinishedPurges.add(id.topic());
          }
          return part.complete().stream().filter(it -> !gone.contains(it)).toList();
        });
  }

  private Async<Unit> rewrite(Part part, List<Chunk> chunks) {
    PartitionId id = part.partition();
    List<Supplier<Async<?>>> steps = new ArrayList<>();
    SweepRules.Needs needs = needsOf(id);
    List<Chunk> deleted = SweepRules.belowStart(needs, chunks);
    if (!deleted.isEmpty()) {
      steps.add(() -> deletions.all(deleted.stream().map(it -> Keys.ofChunk(id, it)).toList()));
    }
    SweepRules.replacements(needs, chunks)
        .forEach(it -> steps.add(() -> rewrites.replace(id, it, deletions)));
    SweepRules.straddlers(needs, chunks)
        .forEach(it -> rewrites.trim(id, it).ifPresent(step -> steps.add(() -> step)));
    MergeRules.runs(spansIn(part, points.checked().subList(0, 1)), chunks)
        .forEach(it -> steps.add(() -> rewrites.merge(id, it)));
    return rewrites
        .budget()
        .run(
            Keys.before(id, part.series(), part.end()),
            steps.stream().map(this::ifAllowed).toList());
  }

  private Async<Unit> ifAllowed(Supplier<Async<?>> step) {
    return Async.defer(() ->
        deletions.areAllowed()
            ? step.get().map(_ -> Unit.UNIT).orElse(Unit.UNIT, deletions.failures()::add)
            : Async.DONE);
  }

  /**
   * Omits the spans that are being copied, which their leaders check. A current span is extended to
   * its named chunk; see {@link Gap#mayAffect}.
   */
  private Stream<Span> spansOf(PartitionId id, List<PointNeeds> checked) {
    String ownUrl = services.ownUrl().orElseThrow();
    return Stream.concat(
        image.backup().remoteOf(id).spans().stream()
            .filter(it -> it.isCompleteAt(ownUrl) && it.from() < it.end())
            .map(Span::throughNamedChunk),
        checked.stream()
            .filter(_ -> !isPurged.test(id.topic()))
            .flatMap(it -> it.ownSpansOf(id).stream()));
  }

  private List<Span> spansIn(Part part, List<PointNeeds> checked) {
    return spansOf(part.partition(), checked)
        .filter(it -> it.last().series().equals(part.series()))
        .toList();
  }

  private Async<Unit> check(Part part) {
    List<Span> spans = spansIn(part, points.checked());
    if (!spans.isEmpty()) {
      listed.add(new SeriesId(part.partition(), part.series()));
    }
    return suspect(
        part.partition(),
        spans.stream()
            .map(it -> it.within(part.from(), part.end()))
            .filter(it -> it.from() < it.end())
            .flatMap(it -> SweepRules.missing(it, part.complete()).stream()));
  }

  private Async<Unit> checkUnlisted() {
    Set<PartitionId> ids = new LinkedHashSet<>();
    image.backup().remote().values().forEach(it -> ids.add(it.partition()));
    points.checked().forEach(it -> ids.addAll(it.partitions().keySet()));
    rewrites.endSweep();
    return Async.each(
        ids,
        DamageLog.CONCURRENT_CHECKS,
        id ->
            suspect(
                id,
                spansOf(id, points.checked())
                    .filter(it -> !listed.contains(new SeriesId(id, it.last().series())))));
  }

  private Async<Unit> suspect(PartitionId id, Stream<Span> missing) {
    return Async.each(
        missing.map(it -> new Gap(id, it.last().series(), it.from(), it.end())).distinct().toList(),
        1,
        damage::suspect);
  }
}
