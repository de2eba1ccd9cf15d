package io.dure.cli.security;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.AdminRequest.ListJoinTokens;
import io.dure.rpc.AdminRequest.ListJoinTokens.Token;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dure token list}: lists the recorded join tokens without their secrets. */
@Command(
    name = "list",
    mixinStandardHelpOptions = true,
    description = "List the join tokens that have not expired.")
final class TokenListCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  private static String state(Token token) {
    return token.state().name().toLowerCase(Locale.ROOT);
  }

  private static Object json(Token token) {
    return object(
        "id", token.id(),
        "state", state(token),
        "until", Instant.ofEpochMilli(token.endMs()).toString(),
        "uses", token.uses(),
        "maxUses", token.maxUses(),
        "createdBy", token.creator());
  }

  private static List<Cell> cells(Token token) {
    return List.of(
        new Cell(token.id(), Style.NAME),
        Cell.of(state(token)),
        Cell.of(Instant.ofEpochMilli(token.endMs()).toString()),
        Cell.of(token.uses() + token.maxUses().map(max -> " of " + max).orElse("")),
        Cell.of(token.creator().orElse("not recorded")));
  }

  @Override
  public Integer call() throws Exception {
    TokenCommand.requireNoParentOptions(Objects.requireNonNull(cluster.command));
    List<Token> rows =
        cluster.connection().dureAdmin().call(new ListJoinTokens()).tokens().stream()
            .sorted(Comparator.comparingLong(Token::endMs).thenComparing(Token::id))
            .toList();
    if (cluster.json() || rows.isEmpty()) {
      cluster
          .format()
          .print(
              object("tokens", rows.stream().map(TokenListCommand::json).toList()),
              "No join tokens are recorded.");
    } else {
      TerminalOutput.standard()
          .table(
              List.of("ID", "STATE", "EXPIRES", "USES", "CREATED BY"),
              rows.stream().map(TokenListCommand::cells).toList());
    }
    return 0;
  }
}
