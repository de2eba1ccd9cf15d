package io.dure.sim.sweep;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Finds the files that one fault of a disk may damage together. Files are of one kind if their
 * names differ only in numbers and in the suffix {@code .copy}, so a new file needs no change here.
 */
final class FileGroups {
  private static final String WILDCARD = "%";

  private FileGroups() {}

  /**
   * Returns the distinct groups of at least two files, by name: each file with its copy, the files
   * of one kind in one directory, and those on the whole disk. A name is a pattern in which {@code
   * %} stands for any text.
   */
  static SortedMap<String, List<String>> of(Collection<String> files) {
    var groups = new TreeMap<String, List<String>>();
    Set<List<String>> seen = new HashSet<>();
    List<UnaryOperator<String>> patterns =
        List.of(
            file -> withoutCopy(file) + WILDCARD,
            file -> directoryOf(file) + kindOf(file),
            file -> WILDCARD + "/" + kindOf(file));
    for (UnaryOperator<String> pattern : patterns) {
      files.stream()
          .sorted()
          .collect(Collectors.groupingBy(pattern))
          .forEach((name, members) -> {
            if (members.size() > 1 && seen.add(members)) {
              groups.put(name, members);
            }
          });
    }
    return groups;
  }

  private static String withoutCopy(String file) {
    return file.replaceFirst("\\.copy$", "");
  }

  private static String directoryOf(String file) {
    return file.substring(0, file.lastIndexOf('/') + 1);
  }

  private static String kindOf(String file) {
    return withoutCopy(file.substring(directoryOf(file).length())).replaceAll("[0-9]+", WILDCARD);
  }
}
