package io.dure.console.records;

import io.dure.rpc.RecordContent;
import java.util.Optional;

/** Writes records as a producer would. The caller checks permissions and quotas. */
public interface RecordWriter {
  /**
   * Appends one record and blocks until it is committed. If no partition is given, it is derived
   * from the key as in Kafka's Java client, or chosen at random if there is no key.
   *
   * @throws io.dure.console.node.ClusterClient.Rejected if the cluster rejects the record
   */
  Written write(String topic, Optional<Integer> partition, RecordContent record);

  /** The position of a written record. */
  record Written(int partition, long offset) {}
}
