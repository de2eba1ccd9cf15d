package io.dure.runtime.storage;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Calls Linux's {@code syncfs}. The class is loaded on first use, because linking native functions
 * takes tens of milliseconds. Thread-safe.
 */
final class FileSystemSync {
  private static final int O_RDONLY = 0;
  private static final FunctionDescriptor ON_DESCRIPTOR =
      FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);

  private static final Optional<MethodHandle> SYNCFS = link("syncfs", ON_DESCRIPTOR);
  private static final Optional<MethodHandle> CLOSE = link("close", ON_DESCRIPTOR);
  private static final Optional<MethodHandle> OPEN =
      link(
          "open",
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));

  private FileSystemSync() {}

  private static Optional<MethodHandle> link(String name, FunctionDescriptor descriptor) {
    try {
      Linker linker = Linker.nativeLinker();
      return linker
          .defaultLookup()
          .find(name)
          .map(address -> linker.downcallHandle(address, descriptor));
    } catch (UnsupportedOperationException | IllegalCallerException unavailable) {
      return Optional.empty();
    }
  }

  /**
   * Writes all modified data of the file system that contains {@code directory}. Returns false if
   * that fails or the system has no such call.
   */
  static boolean run(Path directory) {
    if (SYNCFS.isEmpty() || OPEN.isEmpty() || CLOSE.isEmpty()) {
      return false;
    }
    try (Arena arena = Arena.ofConfined()) {
      int descriptor =
          (int) OPEN.get().invokeExact(arena.allocateFrom(directory.toString()), O_RDONLY);
      if (descriptor < 0) {
        return false;
      }
      int synced = (int) SYNCFS.get().invokeExact(descriptor);
      int closed = (int) CLOSE.get().invokeExact(descriptor);
      return synced == 0 && closed == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("syncfs failed", e);
    }
  }
}
