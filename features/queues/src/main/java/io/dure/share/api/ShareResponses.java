package io.dure.share.api;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Ids;
import io.dure.broker.request.LeaderHints;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.share.core.AcquiredRange;
import io.dure.share.core.ShareError;
import io.dure.share.host.Deliveries.Acquisition;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;

/** Builds the response to one completed request. Confined to the connection's event loop. */
final class ShareResponses {
  /** The leader ID and epoch that tell a client to request metadata. */
  private static final int UNKNOWN = -1;

  private final SessionRequest request;
  private final LeaderHints hints;

  ShareResponses(Cluster cluster, SessionRequest request) {
    this.request = request;
    this.hints = new LeaderHints(cluster, cluster.image(), request.context().arrivedAt());
  }

  ShareFetchResponseData fetch() {
    var response =
        new ShareFetchResponseData()
            .setThrottleTimeMs(request.context().allowance().waitMs())
            .setAcquisitionLockTimeoutMs(request.lockMs());
    request
        .results()
        .forEach((partition, result) -> {
          Uuid topicId = Ids.wire(partition.topic());
          ShareFetchableTopicResponse topic = response.responses().find(topicId);
          if (topic == null) {
            topic = new ShareFetchableTopicResponse().setTopicId(topicId);
            response.responses().add(topic);
          }
          topic.partitions().add(fetched(partition, result));
        });
    for (LeaderHints.Address leader : hints.addresses()) {
      response
          .nodeEndpoints()
          .add(
              new ShareFetchResponseData.NodeEndpoint()
                  .setNodeId(leader.broker().node().value())
                  .setHost(leader.endpoint().host())
                  .setPort(leader.endpoint().port())
                  .setRack(leader.broker().rack().orElse(null)));
    }
    return response;
  }

  private ShareFetchResponseData.PartitionData fetched(
      PartitionId partition, PartitionResult result) {
    var data = new ShareFetchResponseData.PartitionData().setPartitionIndex(partition.index());
    result.fetchError.ifPresent(
        error -> data.setErrorCode(error.error().code()).setErrorMessage(error.message()));
    result.acknowledgeError.ifPresent(error ->
        data.setAcknowledgeErrorCode(error.error().code())
            .setAcknowledgeErrorMessage(error.message()));
    if (isLeaderChange(result.fetchError) || isLeaderChange(result.acknowledgeError)) {
      Optional<Leadership> leader = leader(partition);
      data.currentLeader()
          .setLeaderId(leader.map(it -> it.leader().value()).orElse(UNKNOWN))
          .setLeaderEpoch(leader.map(Leadership::epoch).orElse(UNKNOWN));
    }
    result.records.ifPresentOrElse(records -> put(data, records), () -> WireRecords.putNone(data));
    return data;
  }

  private static void put(ShareFetchResponseData.PartitionData data, Acquisition.Records records) {
    WireRecords.put(data, records.batches());
    for (AcquiredRange range : records.ranges()) {
      data.acquiredRecords()
          .add(
              new AcquiredRecords()
                  .setFirstOffset(range.first())
                  .setLastOffset(range.last())
                  .setDeliveryCount((short) range.deliveryCount()));
    }
  }

  ShareAcknowledgeResponseData acknowledge() {
    var response =
        new ShareAcknowledgeResponseData()
            .setThrottleTimeMs(request.context().allowance().waitMs())
            .setAcquisitionLockTimeoutMs(request.lockMs());
    request
        .results()
        .forEach((partition, result) -> {
          Uuid topicId = Ids.wire(partition.topic());
          ShareAcknowledgeTopicResponse topic = response.responses().find(topicId);
          if (topic == null) {
            topic = new ShareAcknowledgeTopicResponse().setTopicId(topicId);
            response.responses().add(topic);
          }
          topic.partitions().add(acknowledged(partition, result.acknowledgeError));
        });
    for (LeaderHints.Address leader : hints.addresses()) {
      response
          .nodeEndpoints()
          .add(
              new ShareAcknowledgeResponseData.NodeEndpoint()
                  .setNodeId(leader.broker().node().value())
                  .setHost(leader.endpoint().host())
                  .setPort(leader.endpoint().port())
                  .setRack(leader.broker().rack().orElse(null)));
    }
    return response;
  }

  private ShareAcknowledgeResponseData.PartitionData acknowledged(
      PartitionId partition, Optional<ShareError> error) {
    var data =
        new ShareAcknowledgeResponseData.PartitionData().setPartitionIndex(partition.index());
    error.ifPresent(it -> data.setErrorCode(it.error().code()).setErrorMessage(it.message()));
    if (isLeaderChange(error)) {
      Optional<Leadership> leader = leader(partition);
      data.currentLeader()
          .setLeaderId(leader.map(it -> it.leader().value()).orElse(UNKNOWN))
          .setLeaderEpoch(leader.map(Leadership::epoch).orElse(UNKNOWN));
    }
    return data;
  }

  private static boolean isLeaderChange(Optional<ShareError> error) {
    return error.isPresent()
        && (error.get().error() == WireError.NOT_LEADER_OR_FOLLOWER
            || error.get().error() == WireError.FENCED_LEADER_EPOCH);
  }

  private Optional<Leadership> leader(PartitionId partition) {
    return hints.leaderFor(WireError.NOT_LEADER_OR_FOLLOWER, request.otherLeader(partition));
  }
}
