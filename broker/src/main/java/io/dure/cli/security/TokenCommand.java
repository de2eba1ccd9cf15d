package io.dure.cli.security;

import static io.dure.base.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.LocalClientFile;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.JoinToken;
import io.dure.pki.PendingToken;
import io.dure.pki.SecurityFolder;
import io.dure.rpc.AdminRequest.CreateJoinToken;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/**
 * {@code dure token}: prints a join token. It is made here from the data folder of a node on this
 * machine, which need not run, or else by a broker for a user with ALTER on the cluster. Only the
 * token goes to standard output, so that a script can take it from there.
 */
@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    description = "Print a token that lets further nodes into a secure cluster.",
    subcommands = {TokenListCommand.class, TokenRevokeCommand.class},
    synopsisSubcommandLabel = "[list | revoke]")
public final class TokenCommand implements Callable<Integer> {
  /** A running node reports a token within this time, so that {@code token list} shows it. */
  private static final int RECORDED_WITHIN_MS = 1_000;

  private static final int POLL_MS = 20;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data folder of a node on this machine, instead of a connection.")
  Optional<Path> data = Optional.empty();

  @Option(
      names = "--minutes",
      paramLabel = "N",
      defaultValue = "30",
      description = "How long the token is good for (default ${DEFAULT-VALUE}).")
  int minutes = 30;

  @Option(
      names = "--uses",
      paramLabel = "N",
      description = "How many nodes may join with the token (default: any number).")
  Optional<Integer> uses = Optional.empty();

  @Override
  public Integer call() throws Exception {
    if (minutes < 1 || minutes > JoinToken.MAX_MINUTES) {
      throw new CommandException(
          "--minutes takes 1 to %d, not %d".formatted(JoinToken.MAX_MINUTES, minutes));
    }
    if (uses.filter(n -> n < 1 || n > JoinToken.MAX_USES).isPresent()) {
      throw new CommandException(
          "--uses takes 1 to %d, not %d".formatted(JoinToken.MAX_USES, uses.get()));
    }
    boolean connects =
        data.isEmpty() && (cluster.isGiven("--bootstrap") || cluster.isGiven("--command-config"));
    JoinToken token = connects ? ask() : create(folder());
    cluster.say(
        object(
            "token",
            token.text(),
            "until",
            token.end().toString(),
            "id",
            token.id(),
            "maxUses",
            uses),
        token.text());
    System.err.printf(
        "good until %s, id %s; start a new node with --listen HOST:PORT --join HOST:PORT --token TOKEN%n",
        token.end().truncatedTo(ChronoUnit.SECONDS), token.id());
    return 0;
  }

  /**
   * Rejects options before a subcommand, where they would be ignored: {@code token -b A revoke ID}
   * must not go to the default cluster.
   */
  static void requireNoParentOptions(CommandSpec subcommand) {
    List<OptionSpec> given = subcommand.commandLine().getParent().getParseResult().matchedOptions();
    if (!given.isEmpty()) {
      throw new CommandException(
          "put options after %s; %s before it has no effect"
              .formatted(subcommand.name(), given.getFirst().longestName()));
    }
  }

  private JoinToken ask() throws ExecutionException, InterruptedException {
    return JoinToken.read(cluster.dureAdmin().call(new CreateJoinToken(minutes, uses)).token())
        .orElseThrow(() -> new CommandException("these brokers have no join tokens"));
  }

  private JoinToken create(Path directory) throws InterruptedException {
    try {
      JoinToken token =
          JoinToken.create(
              SecurityFolder.in(directory).authorities().current(),
              Instant.now(),
              Duration.ofMinutes(minutes),
              uses.map(OptionalInt::of).orElse(OptionalInt.empty()));
      report(PendingToken.of(directory, token));
      return token;
    } catch (AccessDeniedException e) {
      throw new CommandException(
          "this user may not read %s%nRun the command as the user that runs the node."
              .formatted(e.getFile()));
    } catch (IOException | GeneralSecurityException e) {
      throw new CommandException("cannot read the cluster's certificate authority: " + e);
    }
  }

  /** Leaves the token's id for the node. The token is valid without that. */
  private static void report(PendingToken pending) throws InterruptedException {
    try {
      pending.store();
    } catch (IOException e) {
      System.err.println("the token is not listed until it is used: " + e);
      return;
    }
    for (int ms = 0; ms < RECORDED_WITHIN_MS && pending.exists(); ms += POLL_MS) {
      Thread.sleep(POLL_MS);
    }
  }

  private Path folder() {
    return data.map(List::of).orElse(LocalClientFile.USUAL_DATA).stream()
        .filter(each -> SecurityFolder.in(each).exists())
        .findFirst()
        .orElseThrow(() ->
            new CommandException(
                "no secure node has its data in %s%nName the data folder of one on this machine with --data DIR, or connect with --command-config FILE."
                    .formatted(
                        data.orElse(LocalClientFile.USUAL_DATA.getFirst()).toAbsolutePath())));
  }
}
