package io.dure.console.node;

import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.QueueReport;

/**
 * Describes share groups and redrives their records, without authorization. All methods block, and
 * throw {@link ClusterClient.Rejected} if the cluster rejects a request.
 */
public interface QueueAdmin {
  QueueReport describe(String group);

  /** Delivers a record to the group again. Returns false if the record is still pending. */
  boolean redrive(String group, TopicPartition partition, long offset);
}
