package io.dure.runtime.peer;

import io.dure.runtime.partition.EpochChecks;
import io.dure.runtime.partition.RepairRequest;

/**
 * Keys of requests between nodes that Kafka does not have. They take the place of Kafka's API key.
 * A node of a release that does not know a key sends an empty response.
 */
public final class PeerApiKey {
  /** Asks for a text for the web console. */
  public static final short CONSOLE = -2;

  /** Asks for the epochs that replicas have adopted; see {@link EpochChecks}. */
  public static final short EPOCHS = -3;

  /** Asks for records to repair a log; see {@link RepairRequest}. */
  public static final short RECORDS_AS_WRITTEN = -4;

  /** Asks for the same, and accepts compacted batches. */
  public static final short RECORDS_AS_COMPACTED = -5;

  /** Asks for the certificate authorities that a node trusts, or has it trust others. */
  public static final short AUTHORITIES = -6;

  /** Asks how far a replica has compacted its log. */
  public static final short CLEANED_END = -7;

  /** Asks a follower whether it can continue its log with records of the leader's purged log. */
  public static final short PREPARE_COPY = -8;

  /** Asks for compacted batches to repair a log, if both logs are compacted compatibly. */
  public static final short RECORDS_IF_COMPATIBLE = -9;

  /** Asks the controller to record the creation, a use or the revocation of a join token. */
  public static final short JOIN_TOKEN = -20;

  private PeerApiKey() {}
}
