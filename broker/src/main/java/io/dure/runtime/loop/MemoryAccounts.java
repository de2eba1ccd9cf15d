package io.dure.runtime.loop;

import io.dure.base.MemoryBudget;
import io.dure.base.MemoryShare;
import io.dure.base.MemoryUse;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the usage of each share of the {@link MemoryBudget} on one broker. The owners of the data
 * report changes here and enforce the limits themselves. Thread-safe.
 */
public final class MemoryAccounts {
  private final MemoryBudget budget;
  private final Map<MemoryShare, Account> accounts = new EnumMap<>(MemoryShare.class);

  private record Account(AtomicLong usedBytes, AtomicLong rejections, AtomicLong evictions) {}

  public MemoryAccounts(MemoryBudget budget) {
    this.budget = budget;
    for (MemoryShare share : MemoryShare.values()) {
      accounts.put(share, new Account(new AtomicLong(), new AtomicLong(), new AtomicLong()));
    }
  }

  public MemoryBudget budget() {
    return budget;
  }

  /** Returns the size of a share, in bytes. */
  public long limit(MemoryShare share) {
    return budget.limit(share);
  }

  /** Returns the used bytes of a share, which may exceed its limit. */
  public long used(MemoryShare share) {
    return of(share).usedBytes().get();
  }

  /** Reports that more bytes are in use, or fewer if {@code bytes} is negative. */
  public void add(MemoryShare share, long bytes) {
    of(share).usedBytes().addAndGet(bytes);
  }

  /** Counts a request that was rejected because the share was full. */
  public void countRejection(MemoryShare share) {
    of(share).rejections().incrementAndGet();
  }

  /** Counts entries or connections that were dropped because the share was full. */
  public void countEvictions(MemoryShare share, long count) {
    of(share).evictions().addAndGet(count);
  }

  public long rejections(MemoryShare share) {
    return of(share).rejections().get();
  }

  public long evictions(MemoryShare share) {
    return of(share).evictions().get();
  }

  /** Returns the current state of all shares. */
  public List<MemoryUse> shares() {
    return Arrays.stream(MemoryShare.values())
        .map(share ->
            new MemoryUse(share, limit(share), used(share), rejections(share), evictions(share)))
        .toList();
  }

  private Account of(MemoryShare share) {
    return Objects.requireNonNull(accounts.get(share));
  }
}
