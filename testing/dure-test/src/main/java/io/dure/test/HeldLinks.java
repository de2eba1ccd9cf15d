package io.dure.test;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.Set;

/** The directions in which {@link BrokerLinks} holds data back. Thread-safe. */
final class HeldLinks {
  record Direction(int from, int to) {
    Direction reversed() {
      return new Direction(to, from);
    }
  }

  private final Set<Direction> held = new HashSet<>();

  synchronized void hold(Direction direction) {
    held.add(direction);
  }

  synchronized void release(Direction direction) {
    held.remove(direction);
    notifyAll();
  }

  synchronized void releaseAll() {
    held.clear();
    notifyAll();
  }

  synchronized void awaitRelease(Direction direction) throws InterruptedIOException {
    try {
      while (held.contains(direction)) {
        wait();
      }
    } catch (InterruptedException e) {
      throw new InterruptedIOException();
    }
  }

  /** Returns a stream that returns data only while the direction is not held. */
  InputStream gate(InputStream source, Direction direction) {
    return new FilterInputStream(source) {
      @Override
      public int read() throws IOException {
        return pass(in.read());
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        return pass(in.read(target, offset, length));
      }

      private int pass(int result) throws IOException {
        if (result >= 0) {
          awaitRelease(direction);
        }
        return result;
      }
    };
  }
}
