package io.dure.broker.security;

import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.client.ScramKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.CredentialsImage;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamOwner;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;

/** AlterUserScramCredentials (API key 51): sets and deletes passwords. */
public final class AlterCredentialsApi
    implements ForwardedApi<
        AlterUserScramCredentialsRequestData, AlterUserScramCredentialsResponseData> {
  @Override
  public ApiKeys key() {
    return ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
  }

  @Override
  public Command command(AlterUserScramCredentialsRequestData request) {
    List<Command.CredentialChange> changes = new ArrayList<>();
    for (ScramCredentialDeletion deletion : request.deletions()) {
      changes.add(
          new Command.CredentialChange(
              deletion.name(), ScramMechanism.find(deletion.mechanism()), Optional.empty()));
    }
    for (ScramCredentialUpsertion upsertion : request.upsertions()) {
      Optional<ScramMechanism> mechanism = ScramMechanism.find(upsertion.mechanism());
      changes.add(
          new Command.CredentialChange(
              upsertion.name(), mechanism, mechanism.map(known -> credential(known, upsertion))));
    }
    return new Command.AlterCredentials(changes);
  }

  private static ScramCredential credential(
      ScramMechanism mechanism, ScramCredentialUpsertion upsertion) {
    return ScramKeys.credential(
        mechanism, upsertion.salt(), upsertion.saltedPassword(), upsertion.iterations());
  }

  @Override
  public AlterUserScramCredentialsResponseData response(
      AlterUserScramCredentialsRequestData request, CommandResult commandResult, short version) {
    if (!(commandResult instanceof CommandResult.CredentialsAltered altered)) {
      CommandResult.Result rejection = ControllerErrors.of(commandResult);
      return rejected(request, rejection.error(), rejection.message().orElse(""));
    }
    var response = new AlterUserScramCredentialsResponseData();
    for (String user : users(request)) {
      CommandResult.Result result = altered.users().getOrDefault(user, CommandResult.Result.DONE);
      response
          .results()
          .add(
              new AlterUserScramCredentialsResult()
                  .setUser(user)
                  .setErrorCode(result.error().code())
                  .setErrorMessage(result.message().orElse(null)));
    }
    return response;
  }

  static Optional<String> obstacle(TeamOwner owner, AlterUserScramCredentialsRequestData request) {
    return users(request).stream()
        .flatMap(it -> owner.obstacleToSetPassword(Team.USER_TYPE + it).stream())
        .findFirst();
  }

  private static Set<String> users(AlterUserScramCredentialsRequestData request) {
    var users = new LinkedHashSet<String>();
    request.deletions().forEach(each -> users.add(each.name()));
    request.upsertions().forEach(each -> users.add(each.name()));
    return users;
  }

  @Override
  public AlterUserScramCredentialsResponseData rejected(
      AlterUserScramCredentialsRequestData request, WireError error, String reason) {
    return new AlterUserScramCredentialsResponseData()
        .setResults(
            users(request).stream()
                .map(user ->
                    new AlterUserScramCredentialsResult()
                        .setUser(user)
                        .setErrorCode(error.code())
                        .setErrorMessage(reason))
                .toList());
  }

  @Override
  public boolean isVisible(
      AlterUserScramCredentialsRequestData request,
      AlterUserScramCredentialsResponseData response,
      ClusterImage image) {
    Set<String> done = new HashSet<>();
    response.results().stream()
        .filter(result -> result.errorCode() == WireError.NONE.code())
        .forEach(result -> done.add(result.user()));
    CredentialsImage now = image.credentials();
    return request.deletions().stream()
            .filter(each -> done.contains(each.name()))
            .allMatch(each -> find(now, each.mechanism(), each.name()).isEmpty())
        && request.upsertions().stream()
            .filter(each -> done.contains(each.name()))
            .allMatch(each ->
                ScramMechanism.find(each.mechanism())
                    .map(known -> credential(known, each))
                    .equals(find(now, each.mechanism(), each.name())));
  }

  private static Optional<ScramCredential> find(CredentialsImage image, int code, String user) {
    return ScramMechanism.find(code).flatMap(mechanism -> image.of(mechanism, user));
  }
}
