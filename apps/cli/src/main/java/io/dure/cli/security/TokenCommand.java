package io.dure.cli.security;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.LocalClientFile;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.JoinToken;
import io.dure.pki.PendingToken;
import io.dure.pki.SecurityDirectory;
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
 * {@code dure token}: prints a join token. The token is created either locally from the data
 * directory of a broker on this machine, which need not be running, or by a broker for a user with
 * ALTER permission on the cluster. Only the token is written to standard output, so that scripts
 * can capture it.
 */
@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    description = "Create a token that lets new brokers join a secure cluster.",
    subcommands = {TokenListCommand.class, TokenRevokeCommand.class},
    synopsisSubcommandLabel = "[list | revoke]")
public final class TokenCommand implements Callable<Integer> {
  /**
   * The time within which a running broker records a token, after which {@code token list} shows
   * it.
   */
  private static final int RECORDED_WITHIN_MS = 1_000;

  private static final int POLL_MS = 20;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Use the data directory of a local broker instead of connecting to the cluster.")
  Optional<Path> data = Optional.empty();

  @Option(
      names = "--minutes",
      paramLabel = "N",
      defaultValue = "30",
      description = "Lifetime of the token in minutes (default: ${DEFAULT-VALUE}).")
  int minutes = 30;

  @Option(
      names = "--uses",
      paramLabel = "N",
      description = "Maximum number of brokers that can join with the token (default: unlimited).")
  Optional<Integer> uses = Optional.empty();

  @Override
  public Integer call() throws Exception {
    if (minutes < 1 || minutes > JoinToken.MAX_MINUTES) {
      throw new CommandException(
          "--minutes must be between 1 and %d, but got %d"
              .formatted(JoinToken.MAX_MINUTES, minutes));
    }
    if (uses.filter(n -> n < 1 || n > JoinToken.MAX_USES).isPresent()) {
      throw new CommandException(
          "--uses must be between 1 and %d, but got %d".formatted(JoinToken.MAX_USES, uses.get()));
    }
    boolean connects = data.isEmpty() && !cluster.selection().isEmpty();
    JoinToken token = connects ? requestFromBroker() : create(directory());
    cluster
        .format()
        .print(
            object(
                "token", token.text(),
                "until", token.expiry().toString(),
                "id", token.id(),
                "maxUses", uses),
            token.text());
    System.err.printf(
        "valid until %s, ID %s; start a new broker with --listen HOST:PORT --join HOST:PORT"
            + " --token TOKEN%n",
        token.expiry().truncatedTo(ChronoUnit.SECONDS), token.id());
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
          "options must follow '%s'; %s has no effect before it"
              .formatted(subcommand.name(), given.getFirst().longestName()));
    }
  }

  private JoinToken requestFromBroker() throws ExecutionException, InterruptedException {
    return JoinToken.read(
            cluster.connection().dureAdmin().call(new CreateJoinToken(minutes, uses)).token())
        .orElseThrow(() -> new CommandException("the brokers do not support join tokens"));
  }

  private JoinToken create(Path directory) throws InterruptedException {
    try {
      JoinToken token =
          JoinToken.create(
              SecurityDirectory.in(directory).readCas().current(),
              Instant.now(),
              Duration.ofMinutes(minutes),
              uses.map(OptionalInt::of).orElse(OptionalInt.empty()));
      report(PendingToken.of(directory, token));
      return token;
    } catch (AccessDeniedException e) {
      throw new CommandException(
          "permission denied: %s%nRun the command as the user that runs the broker."
              .formatted(e.getFile()));
    } catch (IOException | GeneralSecurityException e) {
      throw new CommandException("cannot read the cluster's CA: " + FailureText.message(e));
    }
  }

  /** Stores the token's ID for the broker to record. The token is valid even if this fails. */
  private static void report(PendingToken pending) throws InterruptedException {
    try {
      pending.store();
    } catch (IOException e) {
      System.err.println(
          "warning: the token will not be listed until it is used: " + FailureText.message(e));
      return;
    }
    for (int ms = 0; ms < RECORDED_WITHIN_MS && pending.exists(); ms += POLL_MS) {
      Thread.sleep(POLL_MS);
    }
  }

  private Path directory() {
    return data.map(List::of).orElse(LocalClientFile.DEFAULT_DATA_DIRECTORIES).stream()
        .filter(each -> SecurityDirectory.in(each).exists())
        .findFirst()
        .orElseThrow(() ->
            new CommandException(
                ("%s is not the data directory of a secure broker%nSpecify a local broker's"
                        + " data directory with --data DIR, or connect with --command-config FILE.")
                    .formatted(
                        data.orElse(LocalClientFile.DEFAULT_DATA_DIRECTORIES.getFirst())
                            .toAbsolutePath())));
  }
}
