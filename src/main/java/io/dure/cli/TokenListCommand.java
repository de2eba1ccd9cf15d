package io.dure.cli;

import static io.dure.base.Json.object;

import io.dure.cli.TerminalOutput.Cell;
import io.dure.cli.TerminalOutput.Ink;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.ConfigEntry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dure token list}: shows the recorded join tokens, but not their text. */
@Command(
    name = "list",
    mixinStandardHelpOptions = true,
    description = "List the join tokens that have not expired.")
final class TokenListCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  private record Row(
      String id,
      String state,
      Instant until,
      int uses,
      Optional<Integer> maxUses,
      Optional<String> creator) {
    static Row of(ConfigEntry entry) {
      String[] fields = entry.value().split(" ", 5);
      return new Row(
          entry.name(),
          fields[0],
          Instant.ofEpochMilli(Long.parseLong(fields[1])),
          Integer.parseInt(fields[2]),
          Optional.of(fields[3]).filter(max -> !max.equals("-")).map(Integer::parseInt),
          Optional.of(fields[4]).filter(name -> !name.isEmpty()));
    }

    Object json() {
      return object(
          "id",
          id,
          "state",
          state,
          "until",
          until.toString(),
          "uses",
          uses,
          "maxUses",
          maxUses,
          "createdBy",
          creator);
    }

    List<Cell> cells() {
      return List.of(
          new Cell(id, Ink.NAME),
          Cell.of(state),
          Cell.of(until.toString()),
          Cell.of(uses + maxUses.map(max -> " of " + max).orElse("")),
          Cell.of(creator.orElse("not recorded")));
    }
  }

  @Override
  public Integer call() throws Exception {
    TokenCommand.requireNoParentOptions(Objects.requireNonNull(cluster.command));
    List<Row> rows =
        TokenCommand.request(cluster, "list").stream()
            .map(Row::of)
            .sorted(Comparator.comparing(Row::until).thenComparing(Row::id))
            .toList();
    if (cluster.json() || rows.isEmpty()) {
      cluster.say(
          object("tokens", rows.stream().map(Row::json).toList()), "No join token is recorded.");
    } else {
      TerminalOutput.standard()
          .table(
              List.of("ID", "STATE", "UNTIL", "USES", "CREATED BY"),
              rows.stream().map(Row::cells).toList());
    }
    return 0;
  }
}
