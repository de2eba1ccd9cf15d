package io.dure.acceptance.damage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What came of the rounds, by kind. Used by one thread. */
final class Tally {
  private static final class Row {
    private int mattered;
    private int reported;
    private final List<Long> mendedMs = new ArrayList<>();
  }

  private final Map<String, Row> rows = new TreeMap<>();

  /**
   * @param mattered whether records were gone from the disk
   * @param mendedMs from the start of the broker, or the end of the cut, until all was complete
   */
  void add(String kind, boolean mattered, boolean reported, long mendedMs) {
    Row row = rows.computeIfAbsent(kind, _ -> new Row());
    row.mattered += mattered ? 1 : 0;
    row.reported += mattered && reported ? 1 : 0;
    row.mendedMs.add(mendedMs);
  }

  String table() {
    var table =
        new StringBuilder(
            "| kind | rounds | lost records | of these reported | mended after ms, median | longest |\n|---|---|---|---|---|---|\n");
    rows.forEach((kind, row) -> {
      List<Long> sorted = row.mendedMs.stream().sorted().toList();
      table.append(
          "| %s | %d | %d | %d | %d | %d |%n"
              .formatted(
                  kind,
                  sorted.size(),
                  row.mattered,
                  row.reported,
                  sorted.get(sorted.size() / 2),
                  sorted.getLast()));
    });
    return table.toString();
  }
}
