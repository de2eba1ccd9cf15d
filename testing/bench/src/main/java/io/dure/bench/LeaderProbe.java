package io.dure.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Detects when partitions have a leader again, without a client's backoff and metadata requests. It
 * requests the end offsets from every broker, which only a leader that can commit returns.
 */
final class LeaderProbe implements AutoCloseable {
  private static final short VERSION = 6;
  private static final int TIMEOUT_MINUTES = 10;

  /**
   * The polling interval, since new leaders are not announced. A result may be too high by this
   * amount.
   */
  private static final long PAUSE_MS = 20;

  /**
   * The number of partitions that are polled first. Polling all partitions would delay the
   * elections.
   */
  private static final int SAMPLE = 20;

  private final String topic;
  private final List<Wire> brokers = new ArrayList<>();

  LeaderProbe(List<String> addresses, String topic) throws IOException {
    this.topic = topic;
    for (String address : addresses) {
      int colon = address.lastIndexOf(':');
      brokers.add(
          new Wire(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
    }
  }

  /** Waits until a broker has returned the end offset of each partition. */
  void await(List<Integer> partitions) throws IOException, InterruptedException {
    Set<Integer> sample = new TreeSet<>();
    for (int i = 0; i < SAMPLE; i++) {
      sample.add(partitions.get((partitions.size() - 1) * i / (SAMPLE - 1)));
    }
    // Closing also interrupts the wait for an unresponsive broker.
    CompletableFuture<Void> limit =
        CompletableFuture.runAsync(
            this::close, CompletableFuture.delayedExecutor(TIMEOUT_MINUTES, TimeUnit.MINUTES));
    try {
      pollUntilEmpty(sample);
      pollUntilEmpty(new TreeSet<>(partitions));
    } catch (ClosedChannelException e) {
      throw new IOException(
          "partitions of %s have no leader after %d minutes; check the broker logs"
              .formatted(topic, TIMEOUT_MINUTES),
          e);
    } finally {
      limit.cancel(false);
    }
  }

  private void pollUntilEmpty(Set<Integer> left) throws IOException, InterruptedException {
    for (poll(left); !left.isEmpty(); poll(left)) {
      Thread.sleep(PAUSE_MS);
    }
  }

  /** Queries all brokers, and removes the partitions whose end offset was returned. */
  private void poll(Set<Integer> left) throws IOException {
    var frame = Wire.frame(ApiKeys.LIST_OFFSETS, request(left));
    for (Wire broker : brokers) {
      broker.send(frame);
    }
    for (Wire broker : brokers) {
      var response = broker.receive();
      var header = new RequestHeader(ApiKeys.LIST_OFFSETS, VERSION, "", response.getInt(0));
      ((ListOffsetsResponse) AbstractResponse.parseResponse(response, header))
          .topics().stream()
              .flatMap(each -> each.partitions().stream())
              .filter(each -> each.errorCode() == Errors.NONE.code())
              .forEach(each -> left.remove(each.partitionIndex()));
    }
  }

  private ListOffsetsRequest request(Collection<Integer> partitions) {
    List<ListOffsetsPartition> ends =
        partitions.stream()
            .map(index ->
                new ListOffsetsPartition()
                    .setPartitionIndex(index)
                    .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP))
            .toList();
    return ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED)
        .setTargetTimes(List.of(new ListOffsetsTopic().setName(topic).setPartitions(ends)))
        .build(VERSION);
  }

  @Override
  public void close() {
    try {
      for (Wire broker : brokers) {
        broker.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
