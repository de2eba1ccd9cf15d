package io.dure.cli.terminal;

import java.util.List;

/** The warning about the objects that a purge leaves outside the cluster's backup. */
public final class EarlierLocationsText {
  private EarlierLocationsText() {}

  /** Returns the lines that follow the result of a purge; empty if there is no such directory. */
  public static String of(List<String> directories) {
    return directories.isEmpty()
        ? ""
        : "\nRecords may remain at other locations, which the cluster never changes. Unless another"
            + " cluster needs them, delete:\n  "
            + String.join("\n  ", directories);
  }
}
