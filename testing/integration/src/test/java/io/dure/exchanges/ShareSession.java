package io.dure.exchanges;

import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;

/**
 * Builds the requests of one member's share session for partition 0 of a topic. Each request uses
 * the next session epoch. Not thread-safe.
 */
final class ShareSession {
  static final int GAP = 0;
  static final int ACCEPT = 1;
  static final int RELEASE = 2;
  static final int REJECT = 3;
  static final int RENEW = 4;

  /** The maximum wait of a fetch that is expected to return records. */
  private static final int WAIT_MS = 8_000;

  /**
   * An acknowledgement of the offsets from {@code first} to {@code last}, both inclusive.
   *
   * @param types one type for all offsets, or one for each offset
   */
  record Range(long first, long last, List<Byte> types) {}

  private final String group;
  private final String member;
  private final Uuid topic;
  private int epoch;

  ShareSession(String group, String member, Uuid topic) {
    this.group = group;
    this.member = member;
    this.topic = topic;
  }

  static Range range(long first, long last, int... types) {
    return new Range(first, last, Arrays.stream(types).mapToObj(type -> (byte) type).toList());
  }

  /** Returns a fetch that waits for records. */
  ShareFetchRequestData fetch(int maxRecords, Range... acknowledgements) {
    var partition = new ShareFetchRequestData.FetchPartition();
    for (Range each : acknowledgements) {
      partition
          .acknowledgementBatches()
          .add(
              new ShareFetchRequestData.AcknowledgementBatch()
                  .setFirstOffset(each.first())
                  .setLastOffset(each.last())
                  .setAcknowledgeTypes(each.types()));
    }
    var fetched = new ShareFetchRequestData.FetchTopic().setTopicId(topic);
    fetched.partitions().add(partition);
    var request =
        new ShareFetchRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setShareSessionEpoch(epoch++)
            .setMaxWaitMs(WAIT_MS)
            .setMinBytes(1)
            .setMaxBytes(1 << 20)
            .setMaxRecords(maxRecords)
            .setBatchSize(maxRecords);
    request.topics().add(fetched);
    return request;
  }

  /** Returns a fetch that is expected to return no records. */
  ShareFetchRequestData fetchNothing(Range... acknowledgements) {
    return fetch(100, acknowledgements).setMaxWaitMs(10);
  }

  /** Returns a fetch that only renews locks. */
  ShareFetchRequestData renew(Range... acknowledgements) {
    return fetch(0, acknowledgements)
        .setIsRenewAck(true)
        .setMaxWaitMs(0)
        .setMinBytes(0)
        .setMaxBytes(0);
  }

  ShareAcknowledgeRequestData acknowledge(Range... acknowledgements) {
    var partition = new ShareAcknowledgeRequestData.AcknowledgePartition();
    for (Range each : acknowledgements) {
      partition
          .acknowledgementBatches()
          .add(
              new ShareAcknowledgeRequestData.AcknowledgementBatch()
                  .setFirstOffset(each.first())
                  .setLastOffset(each.last())
                  .setAcknowledgeTypes(each.types()));
    }
    var acknowledged = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topic);
    acknowledged.partitions().add(partition);
    var request =
        new ShareAcknowledgeRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setShareSessionEpoch(epoch++);
    if (acknowledgements.length > 0) {
      request.topics().add(acknowledged);
    }
    return request;
  }

  /** Returns the request that closes the session. */
  ShareAcknowledgeRequestData close(Range... acknowledgements) {
    return acknowledge(acknowledgements).setShareSessionEpoch(-1);
  }
}
