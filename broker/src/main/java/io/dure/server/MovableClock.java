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
 * Clocks that run ahead of the machine's by as many milliseconds as a file says: its first eight
 * bytes, big-endian. Tests move the time of all their brokers forward with it. Only a JVM flag
 * chooses it, so that no setting of a real cluster can.
 */
final class MovableClock implements Clock {
  /** The flag: a file's URI, since flags have no spaces. */
  private static final String FILE = "dure.clock";

  private static final VarHandle LONG =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final Clock machine = new SystemClock();
  private final ByteBuffer file;

  MovableClock(Path path) {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      file = channel.map(FileChannel.MapMode.READ_ONLY, 0, Long.BYTES);
    } catch (IOException e) {
      throw new UncheckedIOException("the clock's file " + path + " cannot be read", e);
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
    return machine.nowMs() + aheadMs();
  }

  @Override
  public long nowNs() {
    return machine.nowNs() + aheadMs() * 1_000_000;
  }

  @Override
  public long wallMs() {
    return machine.wallMs() + aheadMs();
  }
}
