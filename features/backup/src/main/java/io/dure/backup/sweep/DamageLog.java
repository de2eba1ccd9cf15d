package io.dure.backup.sweep;

import io.dure.backup.core.DamageRules;
import io.dure.backup.core.Gap;
import io.dure.backup.core.PointNeeds;
import io.dure.backup.core.RangeRules;
import io.dure.backup.format.Keys;
import io.dure.backup.format.Keys.DamageKey;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Downloads;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.Content;
import io.dure.backup.store.Workers;
import io.dure.backup.sweep.GapCheck.Finding;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The damage that the controller knows. Each finding has a marker in the backup, so it outlasts the
 * controller, and a restore into another cluster finds it. Confined to the home event loop.
 *
 * <p>Each sweep reads the marked offsets again, so a repaired object does not stay reported. A
 * finding requires that the backup has a claim before and after the read, because an unmounted
 * directory would otherwise offer all its records to be given up. An accepted gap keeps a marker
 * until its points expire, because they still lack the offsets.
 *
 * <p>Before a controller's first check, it reports known damage, but never its absence.
 */
final class DamageLog {
  static final int CONCURRENT_CHECKS = 8;

  private static final Logger LOG = LoggerFactory.getLogger(DamageLog.class);

  /** A listing of the markers returns twice as many, which leaves room for accepted ones. */
  private static final int MAX_FINDINGS = 5_000;

  private static final int ACCEPT_ATTEMPTS = 3;

  private final BackupServices services;
  private final GapCheck check;
  private final Supplier<Optional<PointNeeds>> oldest;
  private final Predicate<TopicId> isPurged;
  private final Consumer<Gap> onFound;
  private final Map<Gap, Finding> findings = new LinkedHashMap<>();

  /** The markers in the backup, as far as they are known. */
  private final Set<DamageKey> markers = new LinkedHashSet<>();

  /** The offsets that an operator has given up. */
  private final Set<Gap> accepted = new LinkedHashSet<>();

  /**
   * @param oldest the oldest restore point that has not expired, if it is known
   * @param onFound is called whenever a finding is confirmed
   */
  DamageLog(
      BackupServices services,
      Downloads downloads,
      Supplier<Optional<PointNeeds>> oldest,
      Predicate<TopicId> isPurged,
      Consumer<Gap> onFound) {
    this.services = services;
    this.check = new GapCheck(services, downloads, oldest);
    this.oldest = oldest;
    this.isPurged = isPurged;
    this.onFound = onFound;
  }

  /** Returns the damage that is neither repaired, nor expired, nor accepted. */
  List<Finding> findings() {
    return findings.values().stream().flatMap(it -> current(it).stream()).toList();
  }

  private Optional<Finding> current(Finding finding) {
    Gap gap = finding.gap();
    return finding.isUnreadable() && isInRange(gap)
        ? Optional.of(finding)
        : Optional.of(new Finding(gap, false, finding.cause())).filter(_ -> affectsPoints(gap));
  }

  private boolean isInRange(Gap gap) {
    return spansOf(gap).anyMatch(gap::isIn);
  }

  private Stream<Span> spansOf(Gap gap) {
    return services.image().backup().remoteOf(gap.partition()).spans().stream();
  }

  private boolean isNeededByPoints(Gap gap) {
    return !isPurged.test(gap.partition().topic())
        && oldest.get().map(it -> DamageRules.isNeededSince(it, gap)).orElse(true);
  }

  private boolean affectsPoints(Gap gap) {
    return isNeededByPoints(gap) && !gap.without(accepted).isEmpty();
  }

  /** Checks offsets that a listing or a reader has not found, unless they are known. */
  Async<Unit> suspect(Gap gap) {
    boolean isRead = spansOf(gap).anyMatch(gap::mayAffect);
    List<Gap> known =
        findings.values().stream()
            .filter(it -> it.gap().partition().equals(gap.partition()))
            .map(Finding::gap)
            .toList();
    boolean isNew = !gap.without(known).isEmpty() && (isRead || affectsPoints(gap));
    return isNew && findings.size() < MAX_FINDINGS ? confirm(gap).map(_ -> Unit.UNIT) : Async.DONE;
  }

  /** Returns whether a finding has some of these offsets. */
  boolean overlaps(Gap offsets) {
    return findings.keySet().stream().anyMatch(offsets::overlaps);
  }

  /** Reads the findings among these offsets again. The next review deletes obsolete markers. */
  Async<Unit> recheck(Gap offsets) {
    List<Gap> known = findings.keySet().stream().filter(offsets::overlaps).toList();
    return Async.each(known, CONCURRENT_CHECKS, this::confirm);
  }

  /** Replaces the findings that touch these offsets, and stores their markers. */
  private Async<List<Finding>> confirm(Gap suspected) {
    Gap all = findings.keySet().stream().filter(suspected::overlaps).reduce(suspected, Gap::hull);
    return requireBackup()
        .then(_ -> check.run(all))
        .then(results -> requireBackup().map(_ -> results))
        .then(results -> {
          List<Finding> found = results.stream().flatMap(it -> current(it).stream()).toList();
          found.stream()
              .filter(it -> !findings.containsKey(it.gap()))
              .forEach(it ->
                  LOG.error(
                      "the offsets from {} to {} of {} cannot be read from the backup: {}",
                      it.gap().from(),
                      it.gap().end() - 1,
                      services.nameOf(it.gap().partition()),
                      it.cause()));
          findings.keySet().removeIf(it -> it.without(List.of(all)).isEmpty());
          for (Finding each : found) {
            findings.keySet().removeIf(it -> it.without(List.of(each.gap())).isEmpty());
            findings.put(each.gap(), each);
            onFound.accept(each.gap());
          }
          return Async.each(found, 1, it -> mark(new DamageKey(it.gap(), false))).map(_ -> found);
        });
  }

  /** While the whole backup is absent, a failed read says nothing about its objects. */
  private Async<Keys.ClaimKey> requireBackup() {
    Bucket bucket = services.own();
    return services.work(Workers.Lane.CONTROL, () -> Keys.requireClaim(bucket));
  }

  private Async<Unit> mark(DamageKey marker) {
    Bucket bucket = services.own();
    Supplier<DamageKey> put =
        () -> {
          bucket.put(Keys.ofDamage(marker), Content.EMPTY);
          return marker;
        };
    return markers.contains(marker)
        ? Async.DONE
        : services.work(Workers.Lane.CONTROL, put).accept(markers::add);
  }

  /** Reads the markers, checks all findings again, and deletes the markers that are obsolete. */
  Async<Unit> review(Deletions deletions) {
    Bucket bucket = services.own();
    return services
        .work(Workers.Lane.CONTROL, () -> Keys.damage(bucket))
        .then(stored -> {
          Set<Gap> open = new LinkedHashSet<>(findings.keySet());
          for (DamageKey marker : stored) {
            if (marker.isAccepted()) {
              accepted.add(marker.gap());
            } else if (!markers.contains(marker)) {
              open.add(marker.gap());
            }
          }
          accepted.removeIf(it -> !isNeededByPoints(it));
          List<Gap> relevant =
              open.stream().filter(it -> isInRange(it) || affectsPoints(it)).toList();
          findings.keySet().retainAll(new HashSet<>(relevant));
          return Async.each(relevant, CONCURRENT_CHECKS, this::confirm)
              .then(_ -> deleteObsolete(stored, deletions));
        });
  }

  private Async<Unit> deleteObsolete(List<DamageKey> stored, Deletions deletions) {
    markers.addAll(stored);
    List<DamageKey> obsolete =
        stored.stream()
            .filter(it ->
                it.isAccepted() ? !accepted.contains(it.gap()) : !findings.containsKey(it.gap()))
            .toList();
    // A marker that the store protects is only a suspicion, and the next review checks it again.
    obsolete.forEach(markers::remove);
    return deletions
        .inOrder(obsolete.stream().map(Keys::ofDamage).toList(), _ -> {})
        .map(_ -> Unit.UNIT);
  }

  /** Gives up the damaged offsets within a range, and returns their number. */
  Async<Long> accept(PartitionId id, long from, long end) {
    // A restore has found these gaps, which the copy of the borrowed records may not have reached.
    List<Gap> borrowed =
        services.image().backup().remoteOf(id).spans().stream()
            .filter(it -> !it.origins().isEmpty())
            .map(it -> it.within(from, end))
            .filter(it -> it.from() < it.end())
            .map(it -> new Gap(id, it.last().series(), it.from(), it.end()))
            .toList();
    return Async.each(borrowed, 1, this::suspect).then(_ -> acceptFindings(id, from, end));
  }

  private Async<Long> acceptFindings(PartitionId id, long from, long end) {
    long[] offsets = {0};
    List<Gap> listed =
        findings().stream()
            .map(Finding::gap)
            .filter(it -> it.partition().equals(id) && it.overlaps(from, end))
            .toList();
    Function<Finding, Async<?>> giveUp =
        finding -> {
          Gap it = finding.gap();
          var gap = new Gap(id, it.series(), Math.max(from, it.from()), Math.min(end, it.end()));
          if (gap.from() >= gap.end()) {
            return Async.DONE;
          }
          return (finding.isUnreadable() ? removeFromRange(gap, ACCEPT_ATTEMPTS) : Async.DONE)
              .then(_ -> mark(new DamageKey(gap, true)))
              .accept(_ -> {
                accepted.add(gap);
                offsets[0] += gap.end() - gap.from();
              });
        };
    return Async.each(listed, 1, it -> confirm(it).then(found -> Async.each(found, 1, giveUp)))
        .map(_ -> offsets[0]);
  }

  /** The partition's leader may change the range at the same time. */
  private Async<Unit> removeFromRange(Gap gap, int attempts) {
    ClusterImage image = services.image();
    PartitionId id = gap.partition();
    Optional<RemoteRange> next = DamageRules.accept(image.backup().remoteOf(id), gap);
    if (next.isEmpty()) {
      return Async.DONE;
    } else if (next.get().spans().size() > RangeRules.MAX_SPANS) {
      return Async.failure(
          BackupException.permanent(
              "The remote records of %s have too many gaps. Delete the oldest records."
                  .formatted(services.nameOf(id))));
    }
    int epoch = image.partition(id).map(PartitionImage::epoch).orElse(-1);
    return services
        .setRange(id, epoch, next.get(), Optional.empty())
        .recover(e ->
            attempts == 1
                ? Async.failure(e)
                : services.pause(50).then(_ -> removeFromRange(gap, attempts - 1)));
  }
}
