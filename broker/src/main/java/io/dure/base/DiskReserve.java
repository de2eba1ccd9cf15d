package io.dure.base;

/**
 * The part of a volume that producers' records must leave free, for the work that has to continue
 * when producers are refused.
 */
public final class DiskReserve {
  private static final long MOST_BYTES = 1L << 30;
  private static final int SHARE = 20;

  private DiskReserve() {}

  /**
   * The free bytes from which on writes are accepted again, after they were refused below {@code
   * mark}.
   */
  public static long enoughAgain(long mark) {
    return mark + mark / 4;
  }

  /**
   * The reserve in bytes.
   *
   * @param wanted the value of {@code disk.reserve.bytes}; if negative, the size of the volume
   *     decides
   */
  public static long of(long wanted, long totalBytes) {
    return wanted >= 0 ? wanted : Math.min(MOST_BYTES, totalBytes / SHARE);
  }
}
