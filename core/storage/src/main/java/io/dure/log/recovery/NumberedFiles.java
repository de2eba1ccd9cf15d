package io.dure.log.recovery;

import io.dure.base.Disk;
import java.util.List;

/**
 * Normalizes the numbers in file names to ASCII digits. Earlier releases used the digits of the
 * system locale, such as Arabic digits, and could not find the files after the locale changed.
 */
public final class NumberedFiles {
  private static final String ASIDE = ".aside";

  private NumberedFiles() {}

  /**
   * Lists a directory after renaming files with non-ASCII digits. If a file with the ASCII name
   * already exists, it is the newer file, and the other file is moved aside.
   */
  public static List<String> list(Disk disk, String directory) {
    List<String> names = disk.list(directory);
    if (names.stream().noneMatch(NumberedFiles::hasNonAsciiDigits)) {
      return names;
    }
    for (String name : names) {
      if (hasNonAsciiDigits(name)) {
        String path = directory + "/" + toAscii(name);
        disk.rename(directory + "/" + name, disk.exists(path) ? path + ASIDE : path);
      }
    }
    disk.flushDirectory(directory);
    return disk.list(directory);
  }

  private static boolean hasNonAsciiDigits(String name) {
    return name.codePoints().anyMatch(each -> each >= 0x80 && Character.isDigit(each));
  }

  private static String toAscii(String name) {
    return name.codePoints()
        .map(each -> Character.isDigit(each) ? '0' + Character.digit(each, 10) : each)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }
}
