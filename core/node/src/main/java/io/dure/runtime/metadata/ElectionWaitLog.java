package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs that elections are waiting for a missing replica after an unclean shutdown. */
final class ElectionWaitLog {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionWaitLog.class);

  static final String CONTROLLER = "the controller";

  private ElectionWaitLog() {}

  static String leadersOf(int partitions) {
    return partitions == 1
        ? "the leader of 1 partition"
        : "the leaders of " + partitions + " partitions";
  }

  static void waiting(String elected, List<NodeId> missing, long remainingMs) {
    LOG.warn(
        "The election of {} waits up to {} ms for {} (unclean.restart.wait.ms). Only a bare"
            + " majority has responded, and it includes a replica that may have lost acknowledged"
            + " records in an unclean shutdown. Start a missing broker to end the wait.",
        elected,
        remainingMs,
        brokers(missing));
  }

  static void expired(String elected, List<NodeId> missing) {
    LOG.warn(
        "The election of {} continues without {}: unclean.restart.wait.ms has expired. If a data"
            + " directory was damaged or restored from a copy, acknowledged records may be lost.",
        elected,
        brokers(missing));
  }

  private static String brokers(List<NodeId> nodes) {
    return (nodes.size() == 1 ? "broker " : "brokers ")
        + nodes.stream()
            .map(node -> String.valueOf(node.value()))
            .collect(Collectors.joining(", "));
  }
}
