package io.dure.backup.host;

import io.dure.base.PartitionId;
import io.dure.base.StepException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The last failure of each tiered partition, for operators. Confined to the home event loop. */
public final class RecentProblems {
  /** Longer than the backoff between attempts, so that a lasting failure is always reported. */
  private static final long KEPT_MS = 60_000;

  private record Entry(String text, long untilMs) {}

  private final BackupServices services;
  private final Map<PartitionId, Entry> entries = new HashMap<>();

  public RecentProblems(BackupServices services) {
    this.services = services;
  }

  public void add(PartitionId id, StepException e) {
    entries.put(id, new Entry(e.text(), services.nowMs() + KEPT_MS));
  }

  public void expire() {
    entries.values().removeIf(it -> it.untilMs() <= services.nowMs());
  }

  public Optional<String> of(PartitionId id) {
    return Optional.ofNullable(entries.get(id)).map(Entry::text);
  }
}
