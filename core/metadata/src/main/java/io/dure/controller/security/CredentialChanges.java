package io.dure.controller.security;

import static io.dure.text.ProgramName.DURE;

import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.CredentialsImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.password.PasswordChange;
import io.dure.security.PreviousPassword;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.text.ShellWord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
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

  public CommandResult change(PasswordChange change, long wallMs) {
    CredentialsImage image = context.image().credentials();
    String user = change.user();
    List<MetadataRecord> records = new ArrayList<>();
    if (image.of(user).isEmpty()) {
      return new CommandResult.Rejected(
          CommandResult.Result.rejected(WireError.RESOURCE_NOT_FOUND, "The user does not exist."));
    } else if (change instanceof PasswordChange.Rotate rotate) {
      boolean overlaps = image.previous(user).filter(it -> it.isValidAt(wallMs)).isPresent();
      if (overlaps && image.hasApplied(change)) {
        return new CommandResult.SecurityChanged();
      }
      Optional<CommandResult.Result> rejection = rejection(rotate, image.of(user), overlaps);
      if (rejection.isPresent()) {
        return new CommandResult.Rejected(rejection.get());
      }
      rotate
          .credentials()
          .forEach((key, it) ->
              records.add(new MetadataRecord.ScramCredentialChanged(user, key, Optional.of(it))));
      var previous = new PreviousPassword(image.of(user), wallMs + rotate.overlapMs());
      records.add(new MetadataRecord.PreviousPasswordChanged(user, Optional.of(previous)));
    } else if (!image.hasApplied(change)) {
      records.add(new MetadataRecord.PreviousPasswordChanged(user, Optional.empty()));
    }
    return new SecurityRecords(context)
        .appendOrReject(records, new CommandResult.SecurityChanged());
  }

  private static Optional<CommandResult.Result> rejection(
      PasswordChange.Rotate rotate,
      Map<ScramMechanism, ScramCredential> current,
      boolean overlaps) {
    if (overlaps) {
      return rejected(
          WireError.INVALID_REQUEST,
          "The password from before the last rotation is still valid, and a user has at most two. First run: %s user rotate %s --finish"
              .formatted(DURE, ShellWord.quote(rotate.user())));
    } else if (rotate.overlapMs() <= 0
        || rotate.overlapMs() > PasswordChange.Rotate.MAX_OVERLAP_MS) {
      return rejected(WireError.INVALID_REQUEST, "The overlap must be positive, and at most 365d.");
    }
    for (Map.Entry<ScramMechanism, ScramCredential> each : current.entrySet()) {
      ScramCredential now = each.getValue();
      ScramCredential next = rotate.credentials().get(each.getKey());
      if (next == null
          || !next.salt().equals(now.salt())
          || next.iterations() != now.iterations()) {
        return rejected(
            WireError.INVALID_REQUEST, "The password has changed meanwhile. Try again.");
      } else if (next.equals(now)) {
        return rejected(WireError.UNACCEPTABLE_CREDENTIAL, "The new password is the current one.");
      }
    }
    return rotate.credentials().values().stream().flatMap(it -> rejection(it).stream()).findFirst();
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
