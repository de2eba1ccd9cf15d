package io.dure.acceptance.damage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The results of the rounds by damage type. Not thread-safe. */
final class RoundStats {
  private static final class Row {
    private int lostRecords;
    private int reported;
    private final List<Long> recoveryMs = new ArrayList<>();
  }

  private final Map<String, Row> rows = new TreeMap<>();

  /**
   * Records one round.
   *
   * @param lostRecords whether records were lost from the disk
   * @param recoveryMs the time from the broker's start, or the end of the network partition, until
   *     full recovery
   */
  void add(String kind, boolean lostRecords, boolean reported, long recoveryMs) {
    Row row = rows.computeIfAbsent(kind, _ -> new Row());
    row.lostRecords += lostRecords ? 1 : 0;
    row.reported += lostRecords && reported ? 1 : 0;
    row.recoveryMs.add(recoveryMs);
  }

  String table() {
    var table =
        new StringBuilder(
            "| type | rounds | with lost records | reported | median recovery, ms | max"
                + " |\n|---|---|---|---|---|---|\n");
    rows.forEach((kind, row) -> {
      List<Long> sorted = row.recoveryMs.stream().sorted().toList();
      table.append(
          "| %s | %d | %d | %d | %d | %d |%n"
              .formatted(
                  kind,
                  sorted.size(),
                  row.lostRecords,
                  row.reported,
                  sorted.get(sorted.size() / 2),
                  sorted.getLast()));
    });
    return table.toString();
  }
}
