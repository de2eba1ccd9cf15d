package io.dure.cli.demo;

import io.dure.client.KafkaExchange;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.TopicPartition;

/**
 * Sends Produce and Fetch requests to a broker that may not be the leader, which client libraries
 * do not allow.
 */
final class RawRequests {
  static final int NOT_LEADER = 6;

  /** The value of every record that this class sends. The demo's consumers skip these records. */
  static final String PROBE = "probe";

  private static final String CLIENT_ID = "dure-demo-raw";
  private static final int TIMEOUT_MS = 30_000;

  private RawRequests() {}

  /** Sends one record and returns the partition's error code. */
  static short produce(int port, String topic, int partition, short acks) throws IOException {
    try (var socket = new Socket("127.0.0.1", port)) {
      byte[] value = PROBE.getBytes(StandardCharsets.US_ASCII);
      return exchange(socket).produce(new TopicPartition(topic, partition), value, acks, 1_500);
    }
  }

  /** Fetches the first records of a partition and returns the partition's error code. */
  static short fetch(int port, String topic, int partition) throws IOException {
    try (var socket = new Socket("127.0.0.1", port)) {
      return exchange(socket).fetch(new TopicPartition(topic, partition));
    }
  }

  private static KafkaExchange exchange(Socket socket) throws IOException {
    socket.setSoTimeout(TIMEOUT_MS);
    return new KafkaExchange(socket, CLIENT_ID);
  }
}
