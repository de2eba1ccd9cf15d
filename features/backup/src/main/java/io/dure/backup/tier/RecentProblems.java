package io.dure.backup.tier;

import io.dure.backup.cache.RemoteCache;
import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.GapException;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Workers;
import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.metadata.backup.RemoteRange;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The last failure of each tiered partition, for operators. It also reports gaps to the controller,
 * which keeps them until they are resolved. Confined to the home event loop.
 */
public final class RecentProblems implements RemoteCache.Listener {
  /** Longer than the backoff between attempts, so that a lasting failure is always reported. */
  private static final long KEPT_MS = 60_000;

  /** A consumer retries every second, and a report can be lost. */
  private static final long REPORT_MS = 5_000;

  private record Entry(StepException failure, long untilMs) {}

  private final BackupServices services;
  private final Map<PartitionId, Entry> entries = new HashMap<>();
  private final Map<PartitionId, Long> reportDueMs = new HashMap<>();

  /**
   * Why the whole backup could not be found at the last gap. That is then the cause of all gaps.
   */
  private Optional<StepException> absence = Optional.empty();

  RecentProblems(BackupServices services) {
    this.services = services;
  }

  /** Forgets a gap whose object is back. */
  @Override
  public void onRead(PartitionId id, long from, long end) {
    entries.computeIfPresent(
        id,
        (_, it) ->
            it.failure() instanceof GapException e && e.gap().overlaps(from, end) ? null : it);
  }

  @Override
  public void onFailure(PartitionId id, StepException e) {
    long nowMs = services.nowMs();
    entries.put(id, new Entry(e, nowMs + KEPT_MS));
    if (e instanceof GapException found && reportDueMs.getOrDefault(id, nowMs) <= nowMs) {
      reportDueMs.put(id, nowMs + Math.min(REPORT_MS, services.settings().intervalMs()));
      services.reportDamage(found.gap()).start();
      services.ownUrl().map(services::reader).ifPresent(this::checkPresence);
    }
  }

  private void checkPresence(BucketReader own) {
    services
        .work(Workers.Lane.READ, () -> Keys.newestClaim(own).isEmpty())
        .accept(isAbsent ->
            absence =
                isAbsent
                    ? Optional.of(BackupException.disappeared(own.urlOf("")))
                    : Optional.empty())
        .start();
  }

  void expire() {
    entries.values().removeIf(it -> it.untilMs() <= services.nowMs());
    reportDueMs.keySet().retainAll(entries.keySet());
  }

  /** Omits a gap that has been accepted or deleted since. */
  public Optional<StepException> of(PartitionId id) {
    RemoteRange range = services.image().backup().remoteOf(id);
    return Optional.ofNullable(entries.get(id))
        .map(Entry::failure)
        .filter(it ->
            !(it instanceof GapException e)
                || e.gap().end() > range.end()
                || range.spans().stream().anyMatch(span -> e.gap().isIn(span)))
        .map(it -> it instanceof GapException ? absence.orElse(it) : it);
  }
}
