package io.dure.rpc;

import io.dure.codec.Tag;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A client that has written to a topic. The counts cover the time since the broker started.
 *
 * @param principal the user in Kafka's notation
 * @param host the client's IP address; empty for a console without login
 * @param lastWriteMs the last attempt, in milliseconds since the Unix epoch
 * @param rejected the number of rejected batches
 * @param error the error of a recently rejected batch, or empty
 */
public record TopicProducer(
    String clientId,
    String principal,
    String host,
    long records,
    double recordsPerSecond,
    long bytesPerSecond,
    long lastWriteMs,
    @Tag(0) long rejected,
    @Tag(1) String error) {
  /** Orders the busiest producers first, and idle ones by their last write. */
  public static final Comparator<TopicProducer> BUSIEST_FIRST =
      Comparator.comparingLong(TopicProducer::bytesPerSecond)
          .thenComparingLong(TopicProducer::lastWriteMs)
          .reversed();

  public static TopicProducer of(ClientStatus.Key client, ClientStatus.Use writes) {
    return new TopicProducer(
        client.isOther() ? "(other)" : client.clientId(),
        client.principal(),
        client.isOther() ? "-" : client.host(),
        writes.records().total(),
        writes.records().perSecond(),
        (long) writes.bytes().perSecond(),
        Math.max(writes.lastMs(), writes.lastErrorMs()),
        writes.rejected(),
        writes.lastError());
  }

  /** Combines the reports of several brokers into one entry for each client, busiest first. */
  public static List<TopicProducer> merge(Collection<TopicProducer> reports) {
    Map<List<String>, TopicProducer> merged = new LinkedHashMap<>();
    reports.forEach(
        it -> merged.merge(List.of(it.clientId, it.principal, it.host), it, TopicProducer::plus));
    return merged.values().stream().sorted(BUSIEST_FIRST).toList();
  }

  private TopicProducer plus(TopicProducer other) {
    return new TopicProducer(
        clientId,
        principal,
        host,
        records + other.records,
        recordsPerSecond + other.recordsPerSecond,
        bytesPerSecond + other.bytesPerSecond,
        Math.max(lastWriteMs, other.lastWriteMs),
        rejected + other.rejected,
        error.isEmpty() ? other.error : error);
  }
}
