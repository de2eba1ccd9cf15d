package io.dure.share.api;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Ids;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.FeatureLevel;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.share.core.ShareDefaults;
import io.dure.share.core.ShareError;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.jspecify.annotations.Nullable;

/** Validates ShareFetch and ShareAcknowledge requests as a whole, and extracts their partitions. */
final class ShareRequests {
  private static final int MAX_MEMBER_ID_LENGTH = 36;
  private static final byte BATCH_OPTIMIZED = 0;
  private static final byte RECORD_LIMIT = 1;

  private ShareRequests() {}

  static Optional<ShareError> rejection(
      ShareFetchRequestData request, ClusterImage image, Access access) {
    return rejection(request.groupId(), request.memberId(), image, access)
        .or(() -> fetchRejection(request));
  }

  static Optional<ShareError> rejection(
      ShareAcknowledgeRequestData request, ClusterImage image, Access access) {
    Optional<ShareError> rejection =
        rejection(request.groupId(), request.memberId(), image, access);
    if (rejection.isEmpty() && request.shareSessionEpoch() == ShareRequestMetadata.INITIAL_EPOCH) {
      return Optional.of(
          new ShareError(
              WireError.INVALID_SHARE_SESSION_EPOCH,
              "A ShareAcknowledge request cannot open a share session. Send a ShareFetch first."));
    }
    return rejection;
  }

  private static Optional<ShareError> rejection(
      @Nullable String groupId, @Nullable String memberId, ClusterImage image, Access access) {
    if (!ShareDefaults.isEnabled(image)) {
      return FeatureLevel.SHARE_GROUPS
          .rejection(image)
          .map(remedy -> new ShareError(WireError.UNSUPPORTED_VERSION, remedy));
    }
    if (groupId == null || groupId.isEmpty()) {
      return invalid("Invalid group id in the request.");
    }
    Optional<Denial> denial = Denial.of(access, AclOperation.READ, ResourceType.GROUP, groupId);
    if (denial.isPresent()) {
      return Optional.of(new ShareError(denial.get().error(), denial.get().text()));
    }
    if (memberId == null || memberId.isEmpty() || memberId.length() > MAX_MEMBER_ID_LENGTH) {
      return invalid("Invalid member id in the request. It must have 1 to 36 characters.");
    }
    return Optional.empty();
  }

  private static Optional<ShareError> fetchRejection(ShareFetchRequestData request) {
    if (request.shareSessionEpoch() == ShareRequestMetadata.INITIAL_EPOCH
        && hasAcknowledgements(request)) {
      return invalid("The request that opens a share session must not acknowledge records.");
    }
    if (request.shareAcquireMode() != BATCH_OPTIMIZED && !isExact(request)) {
      return invalid("ShareAcquireMode must be 0 (batch-optimized) or 1 (record limit).");
    }
    if (request.isRenewAck()
        && (request.maxBytes() != 0
            || request.minBytes() != 0
            || request.maxRecords() != 0
            || request.maxWaitMs() != 0)) {
      return invalid("With IsRenewAck, MaxBytes, MinBytes, MaxRecords and MaxWaitMs must be 0.");
    }
    return Optional.empty();
  }

  static boolean isExact(ShareFetchRequestData request) {
    return request.shareAcquireMode() == RECORD_LIMIT;
  }

  static boolean hasAcknowledgements(ShareFetchRequestData request) {
    for (ShareFetchRequestData.FetchTopic topic : request.topics()) {
      for (ShareFetchRequestData.FetchPartition partition : topic.partitions()) {
        if (!partition.acknowledgementBatches().isEmpty()) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the listed partitions in request order, each with its acknowledgements, if any. */
  static Map<PartitionId, List<AcknowledgementBatch>> listed(ShareFetchRequestData request) {
    var listed = new LinkedHashMap<PartitionId, List<AcknowledgementBatch>>();
    for (ShareFetchRequestData.FetchTopic topic : request.topics()) {
      TopicId id = Ids.topic(topic.topicId());
      for (ShareFetchRequestData.FetchPartition partition : topic.partitions()) {
        List<AcknowledgementBatch> batches = batchesOf(listed, id, partition.partitionIndex());
        for (ShareFetchRequestData.AcknowledgementBatch it : partition.acknowledgementBatches()) {
          batches.add(
              new AcknowledgementBatch(it.firstOffset(), it.lastOffset(), it.acknowledgeTypes()));
        }
      }
    }
    return listed;
  }

  /** Returns the listed partitions in request order, each with its acknowledgements, if any. */
  static Map<PartitionId, List<AcknowledgementBatch>> listed(ShareAcknowledgeRequestData request) {
    var listed = new LinkedHashMap<PartitionId, List<AcknowledgementBatch>>();
    for (ShareAcknowledgeRequestData.AcknowledgeTopic topic : request.topics()) {
      TopicId id = Ids.topic(topic.topicId());
      for (ShareAcknowledgeRequestData.AcknowledgePartition partition : topic.partitions()) {
        List<AcknowledgementBatch> batches = batchesOf(listed, id, partition.partitionIndex());
        for (ShareAcknowledgeRequestData.AcknowledgementBatch it :
            partition.acknowledgementBatches()) {
          batches.add(
              new AcknowledgementBatch(it.firstOffset(), it.lastOffset(), it.acknowledgeTypes()));
        }
      }
    }
    return listed;
  }

  private static List<AcknowledgementBatch> batchesOf(
      Map<PartitionId, List<AcknowledgementBatch>> listed, TopicId topic, int index) {
    return listed.computeIfAbsent(new PartitionId(topic, index), _ -> new ArrayList<>());
  }

  static List<PartitionId> forgotten(ShareFetchRequestData request) {
    var forgotten = new ArrayList<PartitionId>();
    for (ShareFetchRequestData.ForgottenTopic topic : request.forgottenTopicsData()) {
      TopicId id = Ids.topic(topic.topicId());
      topic.partitions().forEach(index -> forgotten.add(new PartitionId(id, index)));
    }
    return forgotten;
  }

  private static Optional<ShareError> invalid(String message) {
    return Optional.of(new ShareError(WireError.INVALID_REQUEST, message));
  }
}
