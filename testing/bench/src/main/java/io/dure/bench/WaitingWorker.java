package io.dure.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;

/**
 * Sends the requests of an idle share consumer with default settings to a single broker. A hundred
 * idle Java consumers of a hundred partitions would use more than two cores themselves.
 */
final class WaitingWorker implements AutoCloseable {
  private static final int FETCH_WAIT_MS = 500;

  private final Wire wire;
  private final String group;
  private final String topic;
  private final Uuid topicId;
  private final int partitions;
  private final String member = Uuid.randomUuid().toString();
  private int memberEpoch;
  private int sessionEpoch;
  private long nextHeartbeatNs = System.nanoTime();

  WaitingWorker(Node broker, String group, String topic, Uuid topicId, int partitions)
      throws IOException {
    this.wire = new Wire(broker.host(), broker.port());
    this.group = group;
    this.topic = topic;
    this.topicId = topicId;
    this.partitions = partitions;
  }

  /** Sends a heartbeat if one is due, and a fetch. Returns whether that has acquired a record. */
  boolean poll() throws IOException, InterruptedException {
    if (System.nanoTime() - nextHeartbeatNs >= 0 && !heartbeat()) {
      Thread.sleep(FETCH_WAIT_MS);
      return false;
    }
    var request =
        new ShareFetchRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setShareSessionEpoch(sessionEpoch)
            .setMaxWaitMs(FETCH_WAIT_MS)
            .setMinBytes(1)
            .setMaxRecords(500)
            .setBatchSize(500);
    if (sessionEpoch++ == 0) {
      var fetched = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
      for (int i = 0; i < partitions; i++) {
        fetched.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(i));
      }
      request.topics().add(fetched);
    }
    var response = (ShareFetchResponse) call(new ShareFetchRequest(request, (short) 1));
    response.error().maybeThrow();
    return response.data().responses().stream()
        .flatMap(it -> it.partitions().stream())
        .anyMatch(it -> !it.acquiredRecords().isEmpty());
  }

  /** Returns false while the coordinator is not ready. */
  private boolean heartbeat() throws IOException {
    if (memberEpoch == 0) {
      var find = new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group));
      call(new FindCoordinatorRequest.Builder(find).build()); // creates the offsets topic
    }
    var request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setMemberEpoch(memberEpoch)
            .setSubscribedTopicNames(memberEpoch == 0 ? List.of(topic) : null);
    var response =
        ((ShareGroupHeartbeatResponse)
                call(new ShareGroupHeartbeatRequest.Builder(request).build()))
            .data();
    Errors error = Errors.forCode(response.errorCode());
    if (error.exception() instanceof RetriableException) {
      return false;
    }
    error.maybeThrow();
    memberEpoch = response.memberEpoch();
    nextHeartbeatNs = System.nanoTime() + (response.heartbeatIntervalMs() * 1_000_000L);
    return true;
  }

  private AbstractResponse call(AbstractRequest request) throws IOException {
    wire.send(Wire.frame(request.apiKey(), request));
    ByteBuffer response = wire.receive();
    Wire.skipHeader(response);
    return AbstractResponse.parseResponse(
        request.apiKey(), new ByteBufferAccessor(response), request.version());
  }

  @Override
  public void close() throws IOException {
    wire.close();
  }
}
