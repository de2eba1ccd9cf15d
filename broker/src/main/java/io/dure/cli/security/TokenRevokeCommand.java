package io.dure.cli.security;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;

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

/** {@code dure token revoke}: makes a join token invalid on all brokers. */
@Command(
    name = "revoke",
    mixinStandardHelpOptions = true,
    description = "Revoke a join token. Nodes that have joined with it stay in the cluster.")
final class TokenRevokeCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "ID", description = "The token's id, or the token itself.")
  String given = "";

  @Override
  public Integer call() throws Exception {
    TokenCommand.requireNoParentOptions(Objects.requireNonNull(cluster.command));
    Optional<JoinToken> token = JoinToken.read(given);
    String id = token.map(JoinToken::id).orElse(given);
    if (!RevokeJoinToken.isId(id)) {
      throw new CommandException(
          "this is neither a whole join token nor the id of one; "
              + DURE
              + " token list shows the ids");
    }
    cluster.dureAdmin().call(new RevokeJoinToken(id, token.map(it -> it.end().toEpochMilli())));
    cluster.say(object("revoked", id), "revoked join token " + id);
    return 0;
  }
}
