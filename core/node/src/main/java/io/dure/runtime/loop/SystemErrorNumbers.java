package io.dure.runtime.loop;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Determines the operating system error number of an {@link IOException}. Java exposes only the
 * system's error text, which is localized ({@code LC_MESSAGES}). This class therefore compares the
 * text with the system's current text for each error, and falls back to the English text.
 * Stateless.
 */
public final class SystemErrorNumbers {
  private static final int EIO = 5;
  private static final int ENOMEM = 12;
  private static final int EINVAL = 22;
  private static final int ENOSPC = 28;
  private static final int EMFILE = 24;
  private static final int ENFILE = 23;
  private static final int EDQUOT = isMac() ? 69 : 122;
  private static final int EOPNOTSUPP = isMac() ? 102 : 95;

  private final IntFunction<Optional<String>> texts;

  public SystemErrorNumbers() {
    this(SystemErrorNumbers::strerror);
  }

  /**
   * Creates an instance.
   *
   * @param texts returns the system's text for an error number
   */
  SystemErrorNumbers(IntFunction<Optional<String>> texts) {
    this.texts = texts;
  }

  private static boolean isMac() {
    return System.getProperty("os.name", "").startsWith("Mac");
  }

  /** Returns the exception that the JDK would throw for an error number. */
  public IOException exception(int number) {
    return new IOException(texts.apply(number).orElse("system error " + number));
  }

  /** Returns true if the file system is out of space or inodes. */
  public boolean isNoSpace(IOException error) {
    return is(error, ENOSPC, "No space left");
  }

  /** Returns true if the device reported an I/O error. */
  public boolean isDeviceError(IOException error) {
    return is(error, EIO, "Input/output error");
  }

  /** Returns true if the system would not attempt an operation, which implies no device failure. */
  public boolean isDeclined(IOException error) {
    return is(error, EINVAL, "Invalid argument")
        || is(error, EOPNOTSUPP, "Operation not supported")
        || is(error, ENOMEM, "Cannot allocate memory");
  }

  /** Returns true if this user has exceeded a disk quota. */
  public boolean isOverQuota(IOException error) {
    return is(error, EDQUOT, "Disk quota exceeded");
  }

  /**
   * Returns true if the process or the system has too many open files. Must be called before the
   * other methods: loading the system's texts without a free file descriptor fails permanently.
   */
  public boolean isOutOfFiles(IOException error) {
    return (isOpenFailure(error) && !canOpenAny())
        || is(error, EMFILE, "Too many open files")
        || is(error, ENFILE, "Too many open files in system");
  }

  private static boolean isOpenFailure(IOException error) {
    return error instanceof FileSystemException && !textOf(error).isEmpty();
  }

  /** Returns true if a file that needs no disk can be opened. */
  private static boolean canOpenAny() {
    try (var _ = FileChannel.open(Path.of("/dev/null"), StandardOpenOption.READ)) {
      return true;
    } catch (NoSuchFileException otherSystem) {
      return true;
    } catch (IOException rejected) {
      return false;
    }
  }

  private boolean is(IOException error, int number, String english) {
    String text = textOf(error);
    return text.contains(english)
        || (!text.isEmpty() && texts.apply(number).filter(text::equals).isPresent());
  }

  /**
   * Returns the system's error text without file names, or an empty string if Java did not expose
   * it.
   */
  private static String textOf(IOException error) {
    return error instanceof FileSystemException named
        ? Optional.ofNullable(named.getReason()).orElse("")
        : String.valueOf(error.getMessage());
  }

  /**
   * Returns the system's text for an error in the locale of this process. The first call loads many
   * classes, so this is called only after a failure.
   */
  static Optional<String> strerror(int number) {
    var linker = Linker.nativeLinker();
    return linker
        .defaultLookup()
        .find("strerror")
        .map(address -> {
          var call =
              linker.downcallHandle(
                  address, FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
          try {
            return text((MemorySegment) call.invokeExact(number));
          } catch (Throwable e) {
            throw new IllegalStateException("strerror failed", e);
          }
        });
  }

  private static String text(MemorySegment address) {
    MemorySegment text = address.reinterpret(1_000);
    int length = 0;
    while (text.get(ValueLayout.JAVA_BYTE, length) != 0) {
      length++;
    }
    byte[] bytes = text.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
    return new String(bytes, Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")));
  }
}
