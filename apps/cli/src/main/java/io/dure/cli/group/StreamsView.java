package io.dure.cli.group;

import static io.dure.text.ProgramName.DURE;

import io.dure.admin.StreamsDescription;
import io.dure.admin.TopologyProblem;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@code dure group describe} adds for a streams group. */
record StreamsView(
    List<StreamsDescription.Member> members,
    List<TopologyProblem> problems,
    List<StreamsDescription.Shutdown> shutdowns,
    boolean acceptsNewTopology) {
  static StreamsView of(StreamsDescription group) {
    return new StreamsView(
        group.members(), TopologyProblem.of(group), group.shutdowns(), group.acceptsNewTopology());
  }

  /** Prints a table of threads for each process, and then the conditions of the group. */
  void print(TerminalOutput output) {
    var rows = new ArrayList<List<Cell>>();
    for (int i = 0; i < members.size(); i++) {
      StreamsDescription.Member it = members.get(i);
      var standbys =
          it.standby().stream()
              .map(s -> s.task() + s.lag().map(n -> " (lag " + n + ")").orElse(""));
      rows.add(List.of(Cell.of(it.client()), joined(it.active().stream()), joined(standbys)));
      if (i + 1 == members.size() || !members.get(i + 1).process().equals(it.process())) {
        output.blank();
        output.line(
            output.style(Style.BOLD, "process " + it.process())
                + "  host "
                + GroupView.withoutSlash(it.host())
                + it.endpoint().map(endpoint -> "  endpoint " + endpoint).orElse(""));
        output.table(List.of("CLIENT ID", "ACTIVE TASKS", "STANDBY TASKS"), rows);
        rows.clear();
      }
    }
    for (TopologyProblem problem : problems) {
      output.blank();
      output.lines(text(problem));
    }
    for (StreamsDescription.Shutdown it : shutdowns) {
      output.blank();
      output.line(
          "shutdown requested by member %s of process %s"
              .formatted(it.requester().member(), it.requester().process()));
      output.line(
          "The log of that process has the error. The request still applies to %s, but not to instances that started after it."
              .formatted(Plural.count(it.members(), "member")));
    }
    output.blank();
    output.line(
        acceptsNewTopology
            ? "topology: the next instance may bring a new one; the offsets remain"
            : "topology: in use; to deploy another one, stop all instances first");
  }

  private static Cell joined(Stream<?> items) {
    String text = items.map(String::valueOf).collect(Collectors.joining(", "));
    return Cell.of(text.isEmpty() ? "-" : text);
  }

  private static String text(TopologyProblem problem) {
    var topics = new ArrayList<String>();
    for (TopologyProblem.Topic it : problem.topics()) {
      String required = it.required().map(count -> ", needs " + count).orElse("");
      String size = " (" + Plural.count(it.partitions(), "partition") + required + ")";
      topics.add(it.name() + (it.partitions() == 0 ? "" : size));
    }
    String list = Plural.shortList("topic", topics);
    return switch (problem.kind()) {
      case MISSING_SOURCE_TOPICS ->
          "missing source %s\nThe broker never creates source topics. Create them with %s topic create."
              .formatted(list, DURE);
      case UNEQUAL_PARTITION_COUNTS ->
          "unequal partition counts in %s\nTopics that are joined need the same count. Add partitions with %s topic add-partitions, or repartition in the application."
              .formatted(list, DURE);
      case WRONG_PARTITION_COUNTS ->
          "wrong partition count in internal %s\nThis usually follows the growth of a source. Stop the application. When the group is empty, delete its internal topics and its local state, and run %s group reset --to earliest for it. It then reads its input again."
              .formatted(list, DURE);
      case MISSING_INTERNAL_TOPICS ->
          "missing internal %s\nThe broker creates them once the other topics are correct. If they stay missing, the application's log has the reason, such as a missing CREATE permission."
              .formatted(list);
    };
  }
}
