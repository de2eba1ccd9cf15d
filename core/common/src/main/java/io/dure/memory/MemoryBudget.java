package io.dure.memory;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A limit on heap usage. A budget can be a {@linkplain #part part} of another, whose usage then
 * includes its own. The outermost of these budgets is their <em>total</em>. Thread-safe.
 *
 * <p>Owners that share a budget use {@link #tryReserve} or a {@link Reservation}. A core that has a
 * part to itself can instead {@link #admit} a command, and {@link #add} its changes as it applies
 * them.
 *
 * <p>A coordinator's part rejects, above 88 %, the new groups and transactional IDs of the largest
 * application, if it uses an eighth of the part; above 93 %, all new ones; above 94 %, additional
 * offsets, and the growth of groups and transactions that use more than 3 % of the part; and at 100
 * %, anything that adds state. An application that keeps growing stops at 92 %, so the others can
 * continue.
 */
public final class MemoryBudget {
  /** The kinds of growth, in the order in which they are rejected as the budget fills. */
  public enum Growth {
    /** A new entity, such as a group: accepted up to 14/16 of the limit. */
    NEW,
    /** A new entity while another application fills the budget: accepted up to 119/128. */
    NEW_OF_OTHER_APPLICATION,
    /** Growth of an existing entity: accepted up to 15/16 of the limit. */
    EXTENSION,
    /**
     * An operation that an existing entity needs to make progress, such as a rebalance: accepted up
     * to the limit.
     */
    OPERATION
  }

  private final @Nullable MemoryBudget parent;
  private final MemoryBudget total;
  private final Consumer<String> onExhausted;
  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicLong rejections = new AtomicLong();
  private final AtomicLong evictions = new AtomicLong();
  private final Map<MemoryBudget, Applications.Usage> largestByPart = new ConcurrentHashMap<>();
  private final ApplicationShares shares = new ApplicationShares();
  private volatile long limitBytes;
  private volatile long loadedBytes;

  public MemoryBudget(long limitBytes) {
    this(limitBytes, null, _ -> {});
  }

  MemoryBudget(long limitBytes, @Nullable MemoryBudget parent, Consumer<String> onExhausted) {
    this.limitBytes = limitBytes;
    this.parent = parent;
    this.total = parent == null ? this : parent.total;
    this.onExhausted = onExhausted;
  }

  public static MemoryBudget unlimited() {
    return new MemoryBudget(Long.MAX_VALUE / 2);
  }

  /**
   * Returns a part of this budget. Growth is checked against the part and the total, so the caller
   * divides this budget among its parts.
   *
   * @param owner the name of the part in log messages
   */
  public MemoryBudget part(String owner, long limitBytes) {
    return new MemoryBudget(limitBytes, this, _ -> warn(owner));
  }

  /** Returns a budget for planned growth: it has this limit and counts no usage here. */
  public MemoryBudget forecast(String owner) {
    return new MemoryBudget(limitBytes, null, _ -> countRejection(owner));
  }

  public long limitBytes() {
    return limitBytes;
  }

  public void setLimitBytes(long bytes) {
    limitBytes = bytes;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  public boolean isExceeded() {
    return usedBytes() > limitBytes;
  }

  /** Returns whether there is room for {@code bytes} more. Always true if that is not positive. */
  public boolean fits(Growth growth, long bytes) {
    return bytes <= 0
        || (usedBytes() + bytes <= ceiling(growth, bytes)
            && total.usedBytes() + bytes <= total.ceiling(growth, bytes));
  }

  /**
   * Returns whether a group or transactional ID may grow, given the {@link ApplicationShares}. Only
   * the owner of this part may call the methods that take an ID.
   */
  public boolean fits(String id, Growth growth, long bytes) {
    if (isExceeded()) {
      // State from a larger heap needs all of its reserves, and new IDs are rejected in any case.
      return fits(growth, bytes);
    }
    return fits(
        growth == Growth.NEW && isOfOtherApplication(id) ? Growth.NEW_OF_OTHER_APPLICATION : growth,
        bytes + shares.requiredFreeBytes(id, growth, bytes, inReserveBytes() + bytes));
  }

  /** Returns the usage above the start of the reserves, which is negative below it. */
  private long inReserveBytes() {
    return usedBytes() - ceiling(Growth.NEW, 0);
  }

  private long ceiling(Growth growth, long bytes) {
    long reserve = limitBytes / 16;
    long last = loadedBytes > limitBytes ? loadedBytes + 2 * reserve : limitBytes;
    return switch (growth) {
      // Reject a series of large entities early enough to leave room for small ones.
      case NEW -> limitBytes - 2 * reserve - bytes / 8;
      case NEW_OF_OTHER_APPLICATION -> limitBytes - 9 * reserve / 8;
      case EXTENSION -> last - reserve;
      case OPERATION -> last;
    };
  }

  /** Returns whether a buffer fits, or would be the only one, so that any size makes progress. */
  public boolean fitsOrIsEmpty(long bytes) {
    return usedBytes() == 0 || fits(Growth.OPERATION, bytes);
  }

  /**
   * Returns whether stored state of {@code bytes} more may be loaded. State that was accepted with
   * a larger heap or by an earlier release may exceed this budget, while the total has room for it.
   */
  public boolean canLoad(long bytes) {
    return fits(Growth.OPERATION, bytes) || total.fits(Growth.NEW, bytes);
  }

  /**
   * Marks the end of a load. State that exceeds the limit is granted the usual reserves in
   * addition, so that its clients can continue.
   */
  public void markLoaded() {
    loadedBytes = usedBytes();
    shares.reset();
  }

  /** Like {@link #fits}, but also counts a rejection if there is no room. */
  public boolean admit(Growth growth, long bytes) {
    return counted(fits(growth, bytes));
  }

  /** Like {@link #fits(String, Growth, long)}, but also counts a rejection. */
  public boolean admit(String id, Growth growth, long bytes) {
    return counted(fits(id, growth, bytes));
  }

  private boolean counted(boolean fits) {
    if (!fits) {
      countRejection("this broker");
    }
    return fits;
  }

  /** Adds {@code bytes} to the usage if they fit, atomically. A negative value releases memory. */
  public boolean tryReserve(Growth growth, long bytes) {
    for (long used = usedBytes(); fits(growth, bytes); used = usedBytes()) {
      if (usedBytes.compareAndSet(used, used + bytes)) {
        if (parent != null) {
          parent.add(bytes);
        }
        return true;
      }
    }
    return false;
  }

  /** Adds memory that was admitted or cannot be refused. A negative value releases memory. */
  public void add(long bytes) {
    for (MemoryBudget each = this; each != null && bytes != 0; each = each.parent) {
      each.usedBytes.addAndGet(bytes);
    }
  }

  /** Adds or releases memory of a group or transactional ID. */
  public void add(String id, long bytes) {
    if (bytes != 0) {
      add(bytes);
      shares.onChange(id, bytes, inReserveBytes());
    }
  }

  public void release(long bytes) {
    add(-bytes);
  }

  /**
   * Returns the kind of growth for a routine operation on an entity of {@code entityBytes}. A large
   * entity may not use the last reserve, because it could starve all others.
   */
  public Growth stepOf(long entityBytes) {
    return entityBytes > limitBytes / 32 ? Growth.EXTENSION : Growth.OPERATION;
  }

  /** Returns whether new entities are rejected, or soon will be, after {@code bytes} more. */
  public boolean isNearlyFull(long bytes) {
    return usedBytes() + bytes > limitBytes / 4 * 3;
  }

  /** Records which applications use this part, or empty if it has room. */
  public void setApplications(Optional<Applications> all) {
    Optional<Applications.Usage> largest =
        all.flatMap(Applications::largest).filter(it -> it.bytes() >= usedBytes() / 8);
    shares.setLargest(all.isPresent(), largest);
    if (parent != null) {
      parent.largestByPart.compute(this, (_, _) -> largest.orElse(null));
    }
  }

  /** Returns whether this part is nearly full, but not because of the application of the ID. */
  public boolean isOfOtherApplication(String id) {
    return shares.isOther(id);
  }

  /** Releases all memory of this part. */
  public void clear() {
    release(usedBytes());
    setApplications(Optional.empty());
  }

  /** Counts and reports a request that {@code owner} has rejected or delayed for lack of memory. */
  public void countRejection(String owner) {
    for (MemoryBudget each = this; each != null; each = each.parent) {
      each.rejections.incrementAndGet();
    }
    warn(owner);
  }

  /** Reports that {@code owner} lacks memory. */
  public void warn(String owner) {
    onExhausted.accept(owner);
  }

  /** Counts entries or connections that were dropped for lack of memory. */
  public void countEvictions(long count) {
    for (MemoryBudget each = this; each != null; each = each.parent) {
      each.evictions.addAndGet(count);
    }
  }

  public long rejections() {
    return rejections.get();
  }

  public long evictions() {
    return evictions.get();
  }

  MemoryUse use(Budget budget) {
    var applications = new Applications();
    largestByPart.values().forEach(applications::add);
    return new MemoryUse(
        budget, limitBytes, usedBytes(), rejections(), evictions(), applications.largest());
  }
}
