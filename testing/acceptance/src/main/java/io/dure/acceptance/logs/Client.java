package io.dure.acceptance.logs;

import io.dure.acceptance.logs.Entry.State;
import io.dure.acceptance.logs.Read.Position;
import java.util.Locale;
import org.apache.kafka.common.IsolationLevel;

/** The clients, with their limits and known issues. */
enum Client {
  JAVA,
  LIBRDKAFKA,
  KAFKA_GO,
  SARAMA,
  KAFKAJS,
  KAFKA_PYTHON;

  /** Returns whether the client has the features that the read needs. */
  boolean supports(Read read) {
    return switch (this) {
      case KAFKA_PYTHON -> read.isolation() == IsolationLevel.READ_UNCOMMITTED;
      // Its zstd codec does not compile, and its lookups by time end at the last stable offset.
      case KAFKAJS ->
          !read.log().topic().endsWith("zstd")
              && (read.position() != Position.TIME
                  || !read.with(IsolationLevel.READ_COMMITTED).expected().isEmpty());
      case JAVA, LIBRDKAFKA, KAFKA_GO, SARAMA -> true;
    };
  }

  /**
   * Returns whether the client passes the entry to the application, although it should not. Each
   * case also occurs with Apache Kafka, and is listed in docs/reference/tested-clients.md.
   */
  boolean exposes(Entry entry) {
    return switch (this) {
      case KAFKA_GO -> entry.state() == State.MARKER || entry.state() == State.ABORTED;
      case KAFKA_PYTHON -> entry.state() == State.MARKER;
      // It notes only one aborted transaction per record, although a response may begin in two.
      case KAFKAJS -> entry.state() == State.ABORTED && entry.key().equals(Recipes.OVERLAPPING);
      case JAVA, LIBRDKAFKA, SARAMA -> false;
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
