package io.dure.base;

/**
 * The space on a volume that produced records must leave free, for work that has to continue while
 * produce requests are rejected.
 */
public final class DiskReserve {
  private static final long MAX_BYTES = 1L << 30;
  private static final int SHARE = 20;

  private DiskReserve() {}

  /**
   * Returns the free space at which writes are accepted again after being rejected below {@code
   * mark}.
   */
  public static long resumeThreshold(long mark) {
    return mark + mark / 4;
  }

  /**
   * Returns the reserve in bytes.
   *
   * @param wanted the value of {@code disk.reserve.bytes}; if negative, the reserve is derived from
   *     the size of the volume
   */
  public static long of(long wanted, long totalBytes) {
    return wanted >= 0 ? wanted : Math.min(MAX_BYTES, totalBytes / SHARE);
  }

  /** Returns the space above the reserve within which copies give way to producers. */
  public static long copyMargin(long reserveBytes, long totalBytes) {
    return capped(reserveBytes, totalBytes) / 4;
  }

  /** Returns the reserve, but at most the default share of the volume. Margins derive from it. */
  public static long capped(long reserveBytes, long totalBytes) {
    return Math.min(reserveBytes, totalBytes / SHARE);
  }
}
