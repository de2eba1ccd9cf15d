package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.JoinToken;
import io.dure.rpc.AdminRequest.RevokeJoinToken;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure token revoke}: invalidates a join token on all brokers. */
@Command(
    name = "revoke",
    mixinStandardHelpOptions = true,
    description =
        "Revoke a join token. Brokers that have already joined with it remain in the cluster.")
final class TokenRevokeCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "ID", description = "Token ID, or the token itself.")
  String given = "";

  @Override
  public Integer call() throws Exception {
    TokenCommand.requireNoParentOptions(Objects.requireNonNull(cluster.command));
    Optional<JoinToken> token = JoinToken.read(given);
    String id = token.map(JoinToken::id).orElse(given);
    if (!RevokeJoinToken.isId(id)) {
      throw new CommandException(
          "the argument is neither a complete join token nor a token ID; "
              + DURE
              + " token list shows the IDs");
    }
    cluster
        .connection()
        .dureAdmin()
        .call(new RevokeJoinToken(id, token.map(it -> it.expiry().toEpochMilli())));
    cluster.format().print(object("revoked", id), "revoked join token " + id);
    return 0;
  }
}
