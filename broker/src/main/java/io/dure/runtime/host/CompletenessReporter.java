package io.dure.runtime.host;

import io.dure.base.PartitionId;
import io.dure.runtime.durability.OpenedLog;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs when a replica may hold less than it has acknowledged, and when it is complete again. An
 * incomplete replica counts in no election and no commit until it has joined an epoch again.
 */
public final class CompletenessReporter {
  private static final Logger LOG = LoggerFactory.getLogger(CompletenessReporter.class);

  private static final String LATER_LOSS =
      "the data directory is not as it was when this broker last used it";

  private final PartitionId id;
  private final String folder;

  /** The loss that was found when the log was opened, until the replica is complete. */
  private Optional<String> foundLoss;

  /** Logs the loss, if the replica was found incomplete. */
  public CompletenessReporter(OpenedLog opened) {
    this.id = opened.id();
    this.folder = opened.folder();
    this.foundLoss = opened.loss();
    foundLoss.ifPresent(reason ->
        LOG.warn("{} is incomplete and cannot vote until it has caught up: {}", subject(), reason));
  }

  private String subject() {
    return id.equals(PartitionId.METADATA) ? "the metadata log" : "the replica in " + folder;
  }

  /** Why the replica may lack records, while it is incomplete. */
  public String reason() {
    return foundLoss.orElse(LATER_LOSS);
  }

  /** A message of the leader shows that this replica lacks records that it has acknowledged. */
  public void becameIncomplete() {
    LOG.warn(
        "{} is incomplete and cannot vote until it has caught up: it holds less than it has"
            + " acknowledged to its leader",
        subject());
  }

  /** The replica is durably known as complete again. */
  public void becameComplete() {
    foundLoss = Optional.empty();
    LOG.info("{} is complete again", subject());
  }
}
