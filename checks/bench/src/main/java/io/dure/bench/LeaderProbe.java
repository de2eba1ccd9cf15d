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
 * Finds out when partitions have a leader again, without the pauses and the metadata requests of a
 * client. It asks every broker where the logs end, which only a leader that can commit tells.
 */
final class LeaderProbe implements AutoCloseable {
  private static final short VERSION = 6;
  private static final int PATIENCE_MINUTES = 10;

  /** Between two questions: nothing announces a new leader. A figure may be so much too high. */
  private static final long PAUSE_MS = 20;

  /** So many partitions are asked for until they have leaders. Asking for all would delay that. */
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

  /** Returns when each of the partitions has been answered for by one of the brokers. */
  void await(List<Integer> partitions) throws IOException, InterruptedException {
    Set<Integer> sample = new TreeSet<>();
    for (int i = 0; i < SAMPLE; i++) {
      sample.add(partitions.get((partitions.size() - 1) * i / (SAMPLE - 1)));
    }
    // Closing also ends the wait for a broker that does not answer at all.
    CompletableFuture<Void> limit =
        CompletableFuture.runAsync(
            this::close, CompletableFuture.delayedExecutor(PATIENCE_MINUTES, TimeUnit.MINUTES));
    try {
      askUntilNone(sample);
      askUntilNone(new TreeSet<>(partitions));
    } catch (ClosedChannelException e) {
      throw new IOException(
          "partitions of %s have no leader after %d minutes; the brokers' logs may say why"
              .formatted(topic, PATIENCE_MINUTES),
          e);
    } finally {
      limit.cancel(false);
    }
  }

  private void askUntilNone(Set<Integer> left) throws IOException, InterruptedException {
    for (ask(left); !left.isEmpty(); ask(left)) {
      Thread.sleep(PAUSE_MS);
    }
  }

  /** Removes the partitions whose end a broker tells. */
  private void ask(Set<Integer> left) throws IOException {
    var frame = Wire.frame(ApiKeys.LIST_OFFSETS, request(left));
    for (Wire broker : brokers) {
      broker.send(frame);
    }
    for (Wire broker : brokers) {
      var answer = broker.receive();
      var header = new RequestHeader(ApiKeys.LIST_OFFSETS, VERSION, "", answer.getInt(0));
      ((ListOffsetsResponse) AbstractResponse.parseResponse(answer, header))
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
