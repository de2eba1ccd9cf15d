package io.dure.base;

/**
 * The part of a {@link MemoryShare} that one state machine may use. The state machine checks it
 * before accepting growth, and counts every change, including those replayed from its log. Confined
 * to the state machine's event loop.
 */
public final class MemoryAllowance {
  /** The kinds of growth, in the order in which they are rejected as the allowance fills. */
  public enum Growth {
    /** A new entity, such as a group: accepted up to 14/16 of the limit. */
    NEW,
    /** Growth of an existing entity: accepted up to 15/16 of the limit. */
    EXTENSION,
    /**
     * An operation that an existing entity needs to make progress, such as a rebalance: accepted up
     * to the limit.
     */
    OPERATION
  }

  private long limitBytes;
  private long usedBytes;
  private long loadedBytes;
  private long rejections;

  public MemoryAllowance(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public static MemoryAllowance unlimited() {
    return new MemoryAllowance(Long.MAX_VALUE / 2);
  }

  public long limitBytes() {
    return limitBytes;
  }

  public void setLimitBytes(long bytes) {
    limitBytes = bytes;
  }

  public long usedBytes() {
    return usedBytes;
  }

  /** Adds {@code bytes}, which may be negative, to the usage. */
  public void add(long bytes) {
    usedBytes += bytes;
  }

  /**
   * Marks the end of the replay. State that exceeds the limit was accepted with a larger heap or by
   * an earlier release; it is granted the usual reserves in addition, so that its clients can
   * continue.
   */
  public void markLoaded() {
    loadedBytes = usedBytes;
  }

  /**
   * Returns whether there is room for {@code bytes} more. Always true if the value is not positive.
   */
  public boolean fits(Growth growth, long bytes) {
    long reserve = limitBytes / 16;
    long ceiling = loadedBytes > limitBytes ? loadedBytes + 2 * reserve : limitBytes;
    long room =
        switch (growth) {
          // Reject a series of large entities early enough to leave room for small ones.
          case NEW -> limitBytes - 2 * reserve - bytes / 8;
          case EXTENSION -> ceiling - reserve;
          case OPERATION -> ceiling;
        };
    return bytes <= 0 || usedBytes + bytes <= room;
  }

  /** Like {@link #fits}, but also counts a rejection if there is no room. */
  public boolean admit(Growth growth, long bytes) {
    boolean fits = fits(growth, bytes);
    if (!fits) {
      countRejection();
    }
    return fits;
  }

  /**
   * Returns the kind of growth for a routine operation on an entity of {@code entityBytes}. A large
   * entity may not use the last reserve, because it could starve all others.
   */
  public Growth stepOf(long entityBytes) {
    return entityBytes > limitBytes / 32 ? Growth.EXTENSION : Growth.OPERATION;
  }

  public void countRejection() {
    rejections++;
  }

  /** Returns the number of rejections since the last call. */
  public long takeRejections() {
    long taken = rejections;
    rejections = 0;
    return taken;
  }
}
