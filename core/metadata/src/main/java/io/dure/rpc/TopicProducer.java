package io.dure.rpc;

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
 * @param lastWriteMs milliseconds since the Unix epoch
 */
public record TopicProducer(
    String clientId,
    String principal,
    String host,
    long records,
    double recordsPerSecond,
    long bytesPerSecond,
    long lastWriteMs) {
  /** Orders the busiest producers first, and idle ones by their last write. */
  public static final Comparator<TopicProducer> BUSIEST_FIRST =
      Comparator.comparingLong(TopicProducer::bytesPerSecond)
          .thenComparingLong(TopicProducer::lastWriteMs)
          .reversed();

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
        Math.max(lastWriteMs, other.lastWriteMs));
  }
}
