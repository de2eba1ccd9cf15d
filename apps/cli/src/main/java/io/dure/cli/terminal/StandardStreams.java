package io.dure.cli.terminal;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects whether the standard streams of this process are terminals or pipes. The launcher lists
 * the terminal file descriptors in a system property because Java cannot test them individually.
 */
public final class StandardStreams {
  private static final String TERMINALS = System.getProperty("dure.terminals", "");

  /** Used only to query the number of unread bytes. It is never read or closed. */
  private static final FileInputStream OUTPUT = new FileInputStream(FileDescriptor.out);

  private static final int DRAIN_TIMEOUT_MS = 1_000;
  private static final int DRAIN_CHECK_INTERVAL_MS = 10;

  private StandardStreams() {}

  /** Returns whether a user can see a prompt on standard error and type a response. */
  public static boolean isInteractive() {
    return TERMINALS.contains("0") && TERMINALS.contains("2");
  }

  public static boolean isOutputTerminal() {
    return TERMINALS.contains("1");
  }

  /** Returns whether standard output is a pipe whose reader has closed it. */
  public static boolean isOutputPipeClosed() {
    return Poll.reportsError(0);
  }

  /**
   * Returns whether the reader of standard output has closed the pipe without reading all of the
   * output. Waits up to a second for the reader to do one or the other.
   */
  public static boolean hasReaderDiscardedOutput() {
    for (int waitedMs = 0;
        waitedMs < DRAIN_TIMEOUT_MS && hasUnreadOutput();
        waitedMs += DRAIN_CHECK_INTERVAL_MS) {
      if (Poll.reportsError(DRAIN_CHECK_INTERVAL_MS)) {
        return hasUnreadOutput();
      }
    }
    return false;
  }

  /**
   * Waits until the reader of standard output has read all of it. Returns false if the reader
   * closes the pipe first. The wait ends only with one of these events or an interrupt.
   */
  public static boolean awaitOutputRead() throws InterruptedException {
    if (!Pipe.IS_OUTPUT) {
      return true;
    }
    for (int waitMs = 1;
        hasUnreadOutput();
        waitMs = Math.min(waitMs + 1, DRAIN_CHECK_INTERVAL_MS)) {
      if (Poll.reportsError(waitMs)) {
        return !hasUnreadOutput();
      }
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
    return true;
  }

  private static boolean hasUnreadOutput() {
    try {
      return !isOutputTerminal() && OUTPUT.available() > 0;
    } catch (IOException noPipe) {
      return false;
    }
  }

  /** The type of standard output. In a file or a socket, available bytes are not unread output. */
  private static final class Pipe {
    private static final int TYPE_MASK = 0xf000;
    private static final int FIFO = 0x1000;
    static final boolean IS_OUTPUT = isOutput();

    private Pipe() {}

    private static boolean isOutput() {
      try {
        return Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode") instanceof Integer mode
            && (mode & TYPE_MASK) == FIFO;
      } catch (IOException | UnsupportedOperationException unknown) {
        return false;
      }
    }
  }

  /** The poll(2) system call. It is linked on first use because linking loads many classes. */
  private static final class Poll {
    private static final int STANDARD_OUTPUT = 1;
    private static final int POLLERR = 0x8;
    private static final int POLLHUP = 0x10;

    /** The size of a {@code struct pollfd}: an int, then the shorts events and revents. */
    private static final int POLLFD_BYTES = 8;

    private static final int REVENTS_AT = 6;

    @SuppressWarnings("restricted")
    private static final MethodHandle POLL =
        Linker.nativeLinker()
            .downcallHandle(
                Linker.nativeLinker().defaultLookup().findOrThrow("poll"),
                FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));

    private Poll() {}

    /** Waits for the reader of standard output to close the pipe, and returns whether it did. */
    static boolean reportsError(int timeoutMs) {
      try (Arena arena = Arena.ofConfined()) {
        MemorySegment pollfd = arena.allocate(POLLFD_BYTES, Integer.BYTES);
        pollfd.set(JAVA_INT, 0, STANDARD_OUTPUT);
        int ready = (int) POLL.invokeExact(pollfd, 1L, timeoutMs);
        return ready > 0 && (pollfd.get(JAVA_SHORT, REVENTS_AT) & (POLLERR | POLLHUP)) != 0;
      } catch (Throwable e) {
        throw new IllegalStateException("poll failed", e);
      }
    }
  }
}
