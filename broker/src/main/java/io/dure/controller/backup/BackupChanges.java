package io.dure.controller.backup;

import static io.dure.controller.state.CommandJob.decided;

import io.dure.base.TopicId;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.CommandJob;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.BackupClaim;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Decides every {@link BackupChange}. */
public final class BackupChanges {
  static final CommandResult DONE = new CommandResult.BackupChanged();

  private final ControllerContext context;

  public BackupChanges(ControllerContext context) {
    this.context = context;
  }

  public CommandJob decide(BackupChange change) {
    var restores = new RestoreChanges(context);
    return switch (change) {
      case BackupChange.Claim c -> decided(claim(c));
      case BackupChange.ForgetPurged c -> decided(forget(c.topics()));
      case BackupChange.BeginRestore c -> decided(restores.begin(c));
      case BackupChange.RestoreRecords c -> decided(restores.addRecords(c));
      case BackupChange.RestoreTopics c -> restores.createTopics(c);
      case BackupChange.EndRestore c -> restores.end(c);
    };
  }

  private CommandResult claim(BackupChange.Claim change) {
    Optional<UUID> current = context.image().backup().claim().map(BackupClaim::token);
    if (!current.equals(change.expected())
        && !current.equals(Optional.of(change.claim().token()))) {
      return rejected(
          WireError.INVALID_UPDATE_VERSION, "Another controller has taken over the backup.");
    }
    context.append(List.of(new MetadataRecord.BackupClaimed(change.claim())));
    return DONE;
  }

  private CommandResult forget(List<TopicId> topics) {
    topics.forEach(id -> context.enqueue(new MetadataRecord.BackupPurgeChanged(id, false)));
    return DONE;
  }

  static CommandResult rejected(WireError error, String message) {
    return new CommandResult.Rejected(CommandResult.Result.rejected(error, message));
  }
}
