package io.dure.runtime.loop;

/** Bounds the bytes that the objects of one event loop hold. Accessed only from that loop. */
public final class ByteBudget {
  private final long limit;
  private long taken;

  public ByteBudget(long limit) {
    this.limit = limit;
  }

  /** Whether {@code sizeBytes} more may be held. Always true while nothing is held. */
  public boolean allows(long sizeBytes) {
    return taken == 0 || taken + sizeBytes <= limit;
  }

  public void take(long sizeBytes) {
    taken += sizeBytes;
  }

  public void giveBack(long sizeBytes) {
    taken -= sizeBytes;
  }

  public boolean isOver() {
    return taken > limit;
  }

  public long taken() {
    return taken;
  }
}
