package io.dure.runtime.host;

import io.dure.log.PartitionLog;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs when a replica may hold less than it has acknowledged, and when it is complete again. An
 * incomplete replica counts in no election and no commit until it has joined an epoch again.
 */
public final class CompletenessReporter {
  private static final Logger LOG = LoggerFactory.getLogger(CompletenessReporter.class);

  private final PartitionLog log;
  private final String subject;
  private final String folder;
  private final String consequence;
  private final Supplier<Optional<String>> otherLoss;

  private CompletenessReporter(
      PartitionLog log,
      String subject,
      String folder,
      String consequence,
      Supplier<Optional<String>> otherLoss) {
    this.log = log;
    this.subject = subject;
    this.folder = folder;
    this.consequence = consequence;
    this.otherLoss = otherLoss;
  }

  /**
   * @param otherLoss why the replica may lack records although its log is not damaged, if it is
   *     known
   */
  public static CompletenessReporter ofPartition(
      PartitionLog log, String folder, Supplier<Optional<String>> otherLoss) {
    return new CompletenessReporter(
        log, "the replica in ", folder, " and counts for nothing", otherLoss);
  }

  public static CompletenessReporter ofMetadata(PartitionLog log) {
    return new CompletenessReporter(
        log, "the metadata log", "", ", and this node votes for nobody", Optional::empty);
  }

  /** Why the replica may lack records. */
  public String reason() {
    return log.lacks()
        .or(otherLoss)
        .orElse("this data folder is not as it was when the node last had it");
  }

  /** The replica is incomplete as it was found on the disk. */
  public void foundIncomplete() {
    LOG.warn(
        "{}{} is incomplete{} until it is copied again: {}",
        subject,
        folder,
        consequence,
        reason());
  }

  /** A message of the leader shows that this replica lacks records that it has acknowledged. */
  public void becameIncomplete() {
    LOG.warn(
        "{}{} holds less than it has acknowledged, as its leader knows: it is incomplete{} until it"
            + " is copied again",
        subject,
        folder,
        consequence);
  }

  /** The replica is durably known as complete again. */
  public void becameComplete() {
    LOG.info("{}{} is complete again", subject, folder);
  }
}
