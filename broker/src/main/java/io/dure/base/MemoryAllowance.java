package io.dure.base;

/**
 * The part of a {@link MemoryShare} that one state machine may use. The state machine asks before
 * it accepts growth, and counts every change, including those that it replays from its log.
 * Confined to the state machine's event loop.
 */
public final class MemoryAllowance {
  /** The kinds of growth, in the order in which they are rejected as the allowance fills. */
  public enum Growth {
    /** A new entity, such as a group: accepted up to 14/16 of the limit. */
    NEW,
    /** An existing entity becomes larger: accepted up to 15/16 of the limit. */
    EXTENSION,
    /** What an existing entity needs to continue, such as a rebalance: accepted up to the limit. */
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

  /** Counts more bytes, or fewer if {@code bytes} is negative. */
  public void add(long bytes) {
    usedBytes += bytes;
  }

  /**
   * Ends the replay. State that exceeds the limit was accepted with a larger heap or by an earlier
   * release; it gets the usual reserves on top, so that its clients can continue.
   */
  public void markLoaded() {
    loadedBytes = usedBytes;
  }

  /** Returns whether there is room for more bytes; always true if they are not positive. */
  public boolean fits(Growth growth, long bytes) {
    long reserve = limitBytes / 16;
    long ceiling = loadedBytes > limitBytes ? loadedBytes + 2 * reserve : limitBytes;
    long room =
        switch (growth) {
          // A series of large entities stops early enough to leave room for small ones.
          case NEW -> limitBytes - 2 * reserve - bytes / 8;
          case EXTENSION -> ceiling - reserve;
          case OPERATION -> ceiling;
        };
    return bytes <= 0 || usedBytes + bytes <= room;
  }

  /** Like {@link #fits}, and counts a rejection if there is no room. */
  public boolean admit(Growth growth, long bytes) {
    boolean fits = fits(growth, bytes);
    if (!fits) {
      countRejection();
    }
    return fits;
  }

  /**
   * The kind of a routine step of an entity that takes {@code entityBytes}. A large entity does not
   * get the last reserve, which it could take from all others.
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
