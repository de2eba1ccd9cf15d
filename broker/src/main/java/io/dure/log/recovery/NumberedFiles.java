package io.dure.log.recovery;

import io.dure.base.Disk;
import java.util.List;

/**
 * The numbers in names of files, in ASCII digits. Brokers of earlier releases wrote them in the
 * digits of the system's language, Arabic ones for example, and found nothing when that changed.
 */
public final class NumberedFiles {
  private static final String ASIDE = ".aside";

  private NumberedFiles() {}

  /**
   * Names in a folder, after files with other digits got theirs. Where a file of that name is there
   * already, it is the newer one, and the other is set aside.
   */
  public static List<String> list(Disk disk, String folder) {
    List<String> names = disk.list(folder);
    if (names.stream().noneMatch(NumberedFiles::hasOtherDigits)) {
      return names;
    }
    for (String name : names) {
      if (hasOtherDigits(name)) {
        String path = folder + "/" + inAscii(name);
        disk.rename(folder + "/" + name, disk.exists(path) ? path + ASIDE : path);
      }
    }
    disk.flushFolder(folder);
    return disk.list(folder);
  }

  private static boolean hasOtherDigits(String name) {
    return name.codePoints().anyMatch(each -> each >= 0x80 && Character.isDigit(each));
  }

  private static String inAscii(String name) {
    return name.codePoints()
        .map(each -> Character.isDigit(each) ? '0' + Character.digit(each, 10) : each)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }
}
