package io.dure.sim;

import io.dure.runtime.storage.SpareMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Lends up to a changing limit. A returned region is overwritten, as if another program had it. */
public final class SimSpareMemory implements SpareMemory {
  private final int regionBytes;
  private final LongSupplier limitBytes;
  private long lentBytes;

  public SimSpareMemory(int regionBytes, LongSupplier limitBytes) {
    this.regionBytes = regionBytes;
    this.limitBytes = limitBytes;
  }

  public long lentBytes() {
    return lentBytes;
  }

  @Override
  public int regionBytes() {
    return regionBytes;
  }

  @Override
  public Optional<ByteBuffer> borrow() {
    if (lentBytes + regionBytes > limitBytes.getAsLong()) {
      return Optional.empty();
    }
    lentBytes += regionBytes;
    return Optional.of(ByteBuffer.allocate(regionBytes));
  }

  @Override
  public void giveBack(ByteBuffer region) {
    var garbage = new byte[regionBytes];
    Arrays.fill(garbage, (byte) 0x55);
    region.put(0, garbage);
    lentBytes -= regionBytes;
  }

  @Override
  public long excessBytes() {
    return Math.max(0, lentBytes - limitBytes.getAsLong());
  }
}
