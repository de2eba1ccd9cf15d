package io.dure.runtime.host;

import io.dure.base.PartitionId;
import io.dure.runtime.durability.OpenedLog;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs when a replica may be missing acknowledged records, and when it is complete again. An
 * incomplete replica is excluded from elections and commits until it has rejoined an epoch.
 */
public final class CompletenessReporter {
  private static final Logger LOG = LoggerFactory.getLogger(CompletenessReporter.class);

  private static final String LATER_LOSS =
      "the data directory has changed since this broker last used it";

  private final PartitionId id;
  private final String directory;

  /** The loss detected when the log was opened. Cleared once the replica is complete. */
  private Optional<String> foundLoss;

  /** Logs the loss, if the replica was found incomplete. */
  public CompletenessReporter(OpenedLog opened) {
    this.id = opened.id();
    this.directory = opened.directory();
    this.foundLoss = opened.loss();
    foundLoss.ifPresent(reason ->
        LOG.warn("{} is incomplete and cannot vote until it has caught up: {}", subject(), reason));
    int adopted = opened.evidence().state().epoch();
    if (foundLoss.isEmpty() && opened.unjoinedEpoch().orElse(adopted) > adopted) {
      LOG.warn(
          "{} has records of epoch {}, but replica-states ends at epoch {}; elections use the epoch"
              + " of the records. The last writes of that file were interrupted or lost",
          subject(),
          opened.unjoinedEpoch().getAsInt(),
          adopted);
    }
  }

  private String subject() {
    return id.equals(PartitionId.METADATA) ? "the metadata log" : "the replica in " + directory;
  }

  /** Returns the reason why the incomplete replica may be missing records. */
  public String reason() {
    return foundLoss.orElse(LATER_LOSS);
  }

  /** Logs that a message from the leader shows this replica to be missing acknowledged records. */
  public void becameIncomplete() {
    LOG.warn(
        "{} is incomplete and cannot vote until it has caught up: it is missing records that"
            + " it acknowledged to its leader",
        subject());
  }

  /** Logs that the replica has been durably marked complete again. */
  public void becameComplete() {
    foundLoss = Optional.empty();
    LOG.info("{} is complete again", subject());
  }
}
