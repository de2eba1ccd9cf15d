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

/**
 * What the standard streams of this process are connected to. The launcher lists the file
 * descriptors that are terminals in a system property, as Java cannot test them one by one.
 */
public final class StandardStreams {
  private static final String TERMINALS = System.getProperty("dure.terminals", "");

  /** Only asked for the number of unread bytes; it is never read or closed. */
  private static final FileInputStream OUTPUT = new FileInputStream(FileDescriptor.out);

  private static final int DRAIN_TIMEOUT_MS = 1_000;
  private static final int DRAIN_CHECK_INTERVAL_MS = 10;

  private StandardStreams() {}

  /** Returns whether a person can see a question on standard error, and type the answer. */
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
   * Returns whether the reader of standard output has closed its pipe without reading all of it.
   * Waits up to a second for a reader that has done neither.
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

  private static boolean hasUnreadOutput() {
    try {
      return !isOutputTerminal() && OUTPUT.available() > 0;
    } catch (IOException noPipe) {
      return false;
    }
  }

  /** The system call poll(2). Linking it loads many classes, so this happens on first use. */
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

    /** Waits for standard output to lose its reader, and returns whether it has. */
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
