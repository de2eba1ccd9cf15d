package io.dure.cli.local;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.function.Supplier;

/**
 * Detects the Enter key without blocking. A background job must not read from its terminal: the
 * system would suspend it together with its brokers.
 */
final class EnterKey {
  private static final int MAX_READ_BYTES = 4_096;

  /** The kinds of standard input. */
  enum Source {
    FOREGROUND_TERMINAL,
    BACKGROUND_TERMINAL,
    /** A pipe or a file. */
    OTHER
  }

  private final InputStream input;
  private final Supplier<Source> source;

  EnterKey(InputStream input, Supplier<Source> source) {
    this.input = input;
    this.source = source;
  }

  static EnterKey ofStandardInput() {
    return new EnterKey(System.in, () -> JobControl.source());
  }

  /** Returns whether a user can press the key now. */
  boolean isAvailable() {
    return source.get() == Source.FOREGROUND_TERMINAL;
  }

  /** Consumes the pending input, and returns whether it contained a line break. */
  boolean poll() {
    try {
      int pending = Math.min(input.available(), MAX_READ_BYTES);
      if (pending <= 0 || source.get() == Source.BACKGROUND_TERMINAL) {
        return false;
      }
      byte[] bytes = new byte[pending];
      int count = input.read(bytes);
      for (int i = 0; i < count; i++) {
        if (bytes[i] == '\n') {
          return true;
        }
      }
      return false;
    } catch (IOException closed) {
      return false;
    }
  }

  /** The POSIX job control functions. They are linked on first use, which loads many classes. */
  private static final class JobControl {
    private static final int STANDARD_INPUT = 0;
    private static final MethodHandle TCGETPGRP =
        link("tcgetpgrp", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle GETPGRP = link("getpgrp", FunctionDescriptor.of(JAVA_INT));

    private JobControl() {}

    @SuppressWarnings("restricted")
    private static MethodHandle link(String name, FunctionDescriptor type) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
    }

    static Source source() {
      try {
        int foreground = (int) TCGETPGRP.invokeExact(STANDARD_INPUT);
        if (foreground < 0) {
          return Source.OTHER;
        }
        int own = (int) GETPGRP.invokeExact();
        return foreground == own ? Source.FOREGROUND_TERMINAL : Source.BACKGROUND_TERMINAL;
      } catch (Throwable e) {
        throw new IllegalStateException("tcgetpgrp failed", e);
      }
    }
  }
}
