package io.dure.cli.topic;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dure topic deleted}: lists the topics that can be restored. */
@Command(
    name = "deleted",
    mixinStandardHelpOptions = true,
    description = "List the deleted topics that can be restored, newest first.")
final class TopicDeletedCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Override
  public Integer call() throws Exception {
    ListDeletedTopics.Response response =
        cluster.connection().dureAdmin().call(new ListDeletedTopics(Optional.empty()));
    List<ListDeletedTopics.Topic> topics = response.topics();
    if (cluster.json() || topics.isEmpty()) {
      cluster
          .format()
          .print(
              object("topics", topics.stream().map(TopicDeletedCommand::json).toList()),
              "There are no deleted topics to restore.");
    } else {
      TerminalOutput.standard()
          .table(
              List.of("TOPIC", "PARTITIONS", "DELETED", "RESTORABLE UNTIL", "ID"),
              topics.stream().map(TopicDeletedCommand::cells).toList());
    }
    return 0;
  }

  private static Object json(ListDeletedTopics.Topic topic) {
    return object(
        "name", topic.name(),
        "id", topic.id().toString(),
        "partitions", topic.partitions(),
        "deleted", time(topic.deletedMs()),
        "until", time(topic.expiresMs()));
  }

  private static List<Cell> cells(ListDeletedTopics.Topic topic) {
    return List.of(
        new Cell(topic.name(), Style.NAME),
        Cell.of(topic.partitions()),
        Cell.of(time(topic.deletedMs())),
        Cell.of(time(topic.expiresMs())),
        new Cell(topic.id().toString(), Style.DIM));
  }

  static String time(long ms) {
    return Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
