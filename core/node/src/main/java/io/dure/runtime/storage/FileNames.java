package io.dure.runtime.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The way in which a data directory stores file names. Topic names are case-sensitive, but the
 * default file system of macOS is not, so the topics {@code Orders} and {@code orders} would
 * overwrite each other's partitions there.
 */
public enum FileNames {
  UNCHANGED,

  /**
   * A name with uppercase letters gets a suffix: {@code ^} and, in base 32, a bit mask of their
   * positions. {@code Orders-0} is stored as {@code Orders-0^1}. A name that would become too long
   * is stored unchanged, which requires more than 210 characters.
   */
  CASE_SUFFIX;

  /** An empty file that selects {@link #CASE_SUFFIX}, even if the directory is moved elsewhere. */
  static final String MARKER = ".case-suffix";

  /** The name of the file that stores the state of all replicas. */
  public static final String STATE_FILE = "replica-states";

  /** A directory that a broker has used contains at least one of these entries. */
  private static final List<String> USED = List.of(STATE_FILE, "__cluster_metadata-0");

  private static final int MAX_NAME_LENGTH = 255;
  private static final int BITS_PER_DIGIT = 5;
  private static final Pattern SUFFIX = Pattern.compile("\\^[0-9a-v]+$");

  /**
   * Returns the format of a directory. It is chosen when the directory is first used.
   *
   * @param existing the lowercase name of a file in the directory
   */
  static FileNames of(Path root, String existing) throws IOException {
    if (Files.exists(root.resolve(MARKER))) {
      return CASE_SUFFIX;
    }
    boolean ignoresCase = Files.exists(root.resolve(existing.toUpperCase(Locale.ROOT)));
    if (!ignoresCase || USED.stream().anyMatch(name -> Files.exists(root.resolve(name)))) {
      return UNCHANGED;
    }
    Files.createFile(root.resolve(MARKER));
    try (FileChannel names = FileChannel.open(root, StandardOpenOption.READ)) {
      names.force(true);
    }
    return CASE_SUFFIX;
  }

  /** Returns the path under which a relative path is stored. */
  String toStored(String path) {
    return this == UNCHANGED
        ? path
        : Stream.of(path.split("/", -1))
            .map(FileNames::withSuffix)
            .collect(Collectors.joining("/"));
  }

  /** Returns the original name of a directory entry. */
  String fromStored(String entry) {
    if (this == UNCHANGED) {
      return entry;
    }
    String name = SUFFIX.matcher(entry).replaceFirst("");
    return withSuffix(name).equals(entry) ? name : entry;
  }

  private static String withSuffix(String name) {
    var mask = new StringBuilder();
    int significant = 0;
    for (int from = 0; from < name.length(); from += BITS_PER_DIGIT) {
      int digit = 0;
      for (int i = from; i < Math.min(name.length(), from + BITS_PER_DIGIT); i++) {
        digit |= Character.isUpperCase(name.charAt(i)) ? 1 << (i - from) : 0;
      }
      mask.append(Character.forDigit(digit, 1 << BITS_PER_DIGIT));
      significant = digit == 0 ? significant : mask.length();
    }
    return significant == 0 || name.length() + 1 + significant > MAX_NAME_LENGTH
        ? name
        : name + "^" + mask.substring(0, significant);
  }
}
