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
 * Finds the error number of the operating system behind an {@link IOException}. Java passes on only
 * the system's text, in the language of the locale ({@code LC_MESSAGES}). So this class compares
 * the text with the system's current text for each error, and with the English one, which is the
 * fallback. Stateless.
 */
public final class SystemErrorNumbers {
  private static final int EIO = 5;
  private static final int ENOSPC = 28;
  private static final int EMFILE = 24;
  private static final int ENFILE = 23;
  private static final int EDQUOT = isMac() ? 69 : 122;

  private final IntFunction<Optional<String>> texts;

  public SystemErrorNumbers() {
    this(SystemErrorNumbers::strerror);
  }

  /**
   * @param texts returns the system's text for an error number
   */
  SystemErrorNumbers(IntFunction<Optional<String>> texts) {
    this.texts = texts;
  }

  private static boolean isMac() {
    return System.getProperty("os.name", "").startsWith("Mac");
  }

  /** Whether the file system has no space for more bytes or files. */
  public boolean isNoSpace(IOException error) {
    return is(error, ENOSPC, "No space left");
  }

  /** Whether the device failed to read or write. */
  public boolean isOfDevice(IOException error) {
    return is(error, EIO, "Input/output error");
  }

  /** Whether this user has exceeded a quota. */
  public boolean isOverQuota(IOException error) {
    return is(error, EDQUOT, "Disk quota exceeded");
  }

  /**
   * Whether the process or the whole system has too many open files. To be called before the other
   * methods: without a free descriptor the system's texts cannot be loaded, now or later.
   */
  public boolean isOutOfFiles(IOException error) {
    return (isRefusedOpening(error) && !canOpenAny())
        || is(error, EMFILE, "Too many open files")
        || is(error, ENFILE, "Too many open files in system");
  }

  private static boolean isRefusedOpening(IOException error) {
    return error instanceof FileSystemException && !textOf(error).isEmpty();
  }

  /** Whether a file can be opened that needs no disk. */
  private static boolean canOpenAny() {
    try (var _ = FileChannel.open(Path.of("/dev/null"), StandardOpenOption.READ)) {
      return true;
    } catch (NoSuchFileException otherSystem) {
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  private boolean is(IOException error, int number, String english) {
    String text = textOf(error);
    return text.contains(english)
        || (!text.isEmpty() && texts.apply(number).filter(text::equals).isPresent());
  }

  /** The system's text without file names; empty if Java did not pass it on. */
  private static String textOf(IOException error) {
    return error instanceof FileSystemException named
        ? Optional.ofNullable(named.getReason()).orElse("")
        : String.valueOf(error.getMessage());
  }

  /**
   * The system's text for an error in the language of this process. The first call loads many
   * classes, so it is called only after a failure.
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
