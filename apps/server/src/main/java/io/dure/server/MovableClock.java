package io.dure.server;

import io.dure.base.Clock;
import io.dure.runtime.loop.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A clock that runs ahead of the system clock by an offset in milliseconds, read from the first
 * eight bytes of a file (big-endian). Tests use it to advance time on all their brokers. Only a JVM
 * flag enables it, so that no setting of a production cluster can.
 */
final class MovableClock implements Clock {
  /**
   * The system property that specifies the file. Its value is a URI because JVM flags cannot
   * contain spaces.
   */
  private static final String FILE = "dure.clock";

  private static final VarHandle LONG =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final Clock systemClock = new SystemClock();
  private final ByteBuffer file;

  MovableClock(Path path) {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      file = channel.map(FileChannel.MapMode.READ_ONLY, 0, Long.BYTES);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the clock offset file " + path, e);
    }
  }

  static Clock ofThisProcess() {
    String file = System.getProperty(FILE);
    return file == null ? new SystemClock() : new MovableClock(Path.of(URI.create(file)));
  }

  private long aheadMs() {
    return (long) LONG.getVolatile(file, 0);
  }

  @Override
  public long nowMs() {
    return systemClock.nowMs() + aheadMs();
  }

  @Override
  public long nowNs() {
    return systemClock.nowNs() + aheadMs() * 1_000_000;
  }

  @Override
  public long wallMs() {
    return systemClock.wallMs() + aheadMs();
  }
}
