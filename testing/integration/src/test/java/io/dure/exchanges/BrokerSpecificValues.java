package io.dure.exchanges;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Removes the values of a response that differ between correct brokers. Of most numbers, the sign
 * remains, which shows whether the broker has set them. Stateless.
 */
final class BrokerSpecificValues {
  private BrokerSpecificValues() {}

  /** Returns a comparable copy of the response. */
  static ApiMessage remove(ApiMessage request, ApiMessage response) {
    var copy = (ApiMessage) response.duplicate();
    switch (copy) {
      case ApiVersionsResponseData versions -> keepCommonApis(versions);
      case CreateTopicsResponseData created -> created.topics().forEach(Topics::removeDefaults);
      case DescribeQuorumResponseData quorum -> removeLogPositions(quorum);
      case DescribeLogDirsResponseData directories -> {
        for (var directory : directories.results()) {
          directory.setTotalBytes(Long.signum(directory.totalBytes()));
          directory.setUsableBytes(Long.signum(directory.usableBytes()));
        }
      }
      case GetTelemetrySubscriptionsResponseData subscription ->
          subscription.setSubscriptionId(subscription.subscriptionId() == 0 ? 0 : 1); // a hash
      case ConsumerGroupHeartbeatResponseData joined
          when request instanceof ConsumerGroupHeartbeatRequestData join
              && join.memberId().isEmpty()
              && joined.memberId() != null
              && !joined.memberId().isEmpty() ->
          joined.setMemberId("generated");
      default -> {}
    }
    return copy;
  }

  /** Brokers have different APIs and features, but clients depend on the versions of these two. */
  private static void keepCommonApis(ApiVersionsResponseData versions) {
    versions
        .apiKeys()
        .removeIf(
            it -> it.apiKey() != ApiKeys.PRODUCE.id && it.apiKey() != ApiKeys.API_VERSIONS.id);
    versions.supportedFeatures().clear();
    versions.finalizedFeatures().clear();
    versions.setFinalizedFeaturesEpoch(-1);
  }

  /**
   * The metadata logs have different records and initial epochs, and only Kafka has a listener for
   * controllers.
   */
  private static void removeLogPositions(DescribeQuorumResponseData quorum) {
    quorum.nodes().forEach(node -> node.listeners().clear());
    for (var topic : quorum.topics()) {
      for (var partition : topic.partitions()) {
        partition.setLeaderEpoch(0);
        partition.setHighWatermark(Long.signum(partition.highWatermark()));
        for (var voter : partition.currentVoters()) {
          voter.setLogEndOffset(Long.signum(voter.logEndOffset()));
          voter.setReplicaDirectoryId(Uuid.ZERO_UUID);
        }
      }
    }
  }
}
