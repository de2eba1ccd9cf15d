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
 * Changes SCRAM credentials, with the validation and the error messages of Apache Kafka's
 * controller. A request may change only one credential per user.
 */
public final class CredentialChanges {
  /** Fewer iterations would make brute-force attacks too cheap. */
  private static final int MIN_ITERATIONS = 4_096;

  /** More iterations would make each authentication too expensive for the broker. */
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
        Optional<CommandResult.Result> rejection = rejection(change);
        results.put(user, rejection.orElse(CommandResult.Result.DONE));
        if (rejection.isEmpty()) {
          records.put(
              user,
              new MetadataRecord.ScramCredentialChanged(
                  user, change.mechanism().orElseThrow(), change.credential()));
        }
      } else if (before.isDone()) {
        records.remove(user);
        results.put(
            user,
            CommandResult.Result.rejected(
                WireError.DUPLICATE_RESOURCE,
                "A user credential cannot be altered twice in the same request"));
      }
    }
    return new SecurityRecords(context)
        .appendOrReject(
            new ArrayList<>(records.values()), new CommandResult.CredentialsAltered(results));
  }

  private Optional<CommandResult.Result> rejection(Command.CredentialChange change) {
    if (change.user().isEmpty()) {
      return rejected(WireError.UNACCEPTABLE_CREDENTIAL, "Username must not be empty");
    }
    if (change.mechanism().isEmpty()) {
      return rejected(WireError.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism");
    }
    return change.credential().isPresent()
        ? rejection(change.credential().get())
        : rejectionOfRemoval(change.user(), change.mechanism().get());
  }

  private static Optional<CommandResult.Result> rejection(ScramCredential credential) {
    if (credential.iterations() < MIN_ITERATIONS) {
      return rejected(WireError.UNACCEPTABLE_CREDENTIAL, "Too few iterations");
    }
    if (credential.iterations() > MAX_ITERATIONS) {
      return rejected(WireError.UNACCEPTABLE_CREDENTIAL, "Too many iterations");
    }
    if (credential.salt().isEmpty() || credential.storedKey().isEmpty()) {
      return rejected(
          WireError.UNACCEPTABLE_CREDENTIAL, "Salt and salted password must not be empty");
    }
    return Optional.empty();
  }

  private Optional<CommandResult.Result> rejectionOfRemoval(String user, ScramMechanism mechanism) {
    return context.image().credentials().of(mechanism, user).isPresent()
        ? Optional.empty()
        : rejected(
            WireError.RESOURCE_NOT_FOUND,
            "Attempt to delete a user credential that does not exist");
  }

  private static Optional<CommandResult.Result> rejected(WireError error, String text) {
    return Optional.of(CommandResult.Result.rejected(error, text));
  }
}
