package io.dure.controller.security;

import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Changes SCRAM credentials, with the checks and the error messages of Apache Kafka's controller. A
 * request may change one credential of a user.
 */
public final class CredentialChanges {
  /** Fewer would make it too easy to try passwords. */
  private static final int MIN_ITERATIONS = 4_096;

  /** More would make each login too expensive for the broker. */
  private static final int MAX_ITERATIONS = 16_384;

  private final ControllerContext context;

  public CredentialChanges(ControllerContext context) {
    this.context = context;
  }

  public CommandResult alter(Command.AlterCredentials command) {
    Map<String, CommandResult.Result> results = new LinkedHashMap<>();
    Map<String, MetadataRecord> records = new LinkedHashMap<>();
    for (Command.CredentialChange change : command.changes()) {
      String user = change.user();
      CommandResult.Result before = results.get(user);
      if (before == null) {
        Optional<CommandResult.Result> refusal = refusal(change);
        results.put(user, refusal.orElse(CommandResult.Result.DONE));
        if (refusal.isEmpty()) {
          records.put(
              user,
              new MetadataRecord.ScramCredentialChanged(
                  user, change.mechanism().orElseThrow(), change.credential()));
        }
      } else if (before.isDone()) {
        records.remove(user);
        results.put(
            user,
            CommandResult.Result.refused(
                WireError.DUPLICATE_RESOURCE,
                "A user credential cannot be altered twice in the same request"));
      }
    }
    return new SecurityRecords(context)
        .appendOrRefuse(
            new ArrayList<>(records.values()), new CommandResult.CredentialsAltered(results));
  }

  private Optional<CommandResult.Result> refusal(Command.CredentialChange change) {
    if (change.user().isEmpty()) {
      return refused(WireError.UNACCEPTABLE_CREDENTIAL, "Username must not be empty");
    }
    if (change.mechanism().isEmpty()) {
      return refused(WireError.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism");
    }
    return change.credential().isPresent()
        ? refusal(change.credential().get())
        : refusalOfRemoval(change.user(), change.mechanism().get());
  }

  private static Optional<CommandResult.Result> refusal(ScramCredential credential) {
    if (credential.iterations() < MIN_ITERATIONS) {
      return refused(WireError.UNACCEPTABLE_CREDENTIAL, "Too few iterations");
    }
    if (credential.iterations() > MAX_ITERATIONS) {
      return refused(WireError.UNACCEPTABLE_CREDENTIAL, "Too many iterations");
    }
    if (credential.salt().isEmpty() || credential.storedKey().isEmpty()) {
      return refused(
          WireError.UNACCEPTABLE_CREDENTIAL, "Salt and salted password must not be empty");
    }
    return Optional.empty();
  }

  private Optional<CommandResult.Result> refusalOfRemoval(String user, ScramMechanism mechanism) {
    return context.image().credentials().of(mechanism, user).isPresent()
        ? Optional.empty()
        : refused(
            WireError.RESOURCE_NOT_FOUND,
            "Attempt to delete a user credential that does not exist");
  }

  private static Optional<CommandResult.Result> refused(WireError error, String text) {
    return Optional.of(CommandResult.Result.refused(error, text));
  }
}
