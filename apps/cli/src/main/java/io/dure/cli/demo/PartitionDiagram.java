package io.dure.cli.demo;

import io.dure.cli.client.ClusterView;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** Draws a table of a topic's partitions and brokers, with the role of each replica. */
final class PartitionDiagram {
  private PartitionDiagram() {}

  static void draw(
      TerminalOutput terminalOutput,
      List<ClusterView.Partition> partitions,
      Collection<Integer> brokers,
      Set<Integer> dead) {
    var heads = new ArrayList<String>();
    heads.add("");
    brokers.forEach(id -> heads.add("broker " + id));
    var rows = new ArrayList<List<Cell>>();
    for (ClusterView.Partition p : partitions) {
      var row = new ArrayList<Cell>();
      row.add(Cell.of("    " + p.topic() + "-" + p.index()));
      for (int id : brokers) {
        row.add(cell(p, id, dead));
      }
      rows.add(row);
    }
    terminalOutput.blank();
    terminalOutput.table(heads, rows);
    terminalOutput.blank();
  }

  private static Cell cell(ClusterView.Partition p, int broker, Set<Integer> dead) {
    if (!p.replicas().contains(broker)) {
      return new Cell("", Style.PLAIN);
    }
    if (dead.contains(broker)) {
      return new Cell("† offline", Style.BAD);
    }
    if (p.leader().filter(id -> id == broker).isPresent()) {
      return new Cell("● leader", Style.GOOD);
    }
    return p.inSync().contains(broker)
        ? new Cell("○ follower", Style.PLAIN)
        : new Cell("◌ out of sync", Style.WARN);
  }
}
