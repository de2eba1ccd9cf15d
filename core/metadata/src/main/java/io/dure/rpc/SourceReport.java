package io.dure.rpc;

import java.util.List;
import java.util.Optional;

/**
 * The result of checking whether a cluster can be mirrored.
 *
 * @param version the Kafka releases that the source's API versions suggest, or {@code Dure}
 * @param topics the topics that would be copied, sorted by name
 * @param groups the number of selected groups
 * @param acls the number of ACLs that would be copied; empty if they cannot be read
 * @param users the SCRAM users of the source that do not exist in this cluster
 */
public record SourceReport(
    String clusterId,
    String version,
    int brokers,
    List<Topic> topics,
    int groups,
    Optional<Integer> acls,
    List<String> users,
    List<Finding> findings) {

  /**
   * A topic of the source.
   *
   * @param offsets the sum of the partitions' offset ranges
   * @param sizeBytes the size of one replica of each partition; empty if it cannot be read
   */
  public record Topic(
      String name, int partitions, long offsets, Optional<Long> sizeBytes, boolean compacted) {}

  /**
   * A condition that needs the operator's attention.
   *
   * @param blocking whether the migration would fail or be incomplete
   */
  public record Finding(boolean blocking, String message, String remedy) {}
}
