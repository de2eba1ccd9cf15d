package io.dure.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/** A record in a dead-letter topic, with the position of the record that failed. */
record DeadLetter(Source source, ConsumerRecord<byte[], byte[]> record) {
  private static final String HEADER_PREFIX = "__dlq.errors.";

  /** Returns the dead letter, or empty if the record is not a dead letter of the group. */
  static Optional<DeadLetter> of(ConsumerRecord<byte[], byte[]> record, String group) {
    Optional<String> topic = header(record, "topic");
    Optional<String> partition = header(record, "partition").filter(it -> it.matches("\\d{1,9}"));
    Optional<String> offset = header(record, "offset").filter(it -> it.matches("\\d{1,18}"));
    if (!header(record, "group").equals(Optional.of(group))
        || topic.isEmpty()
        || partition.isEmpty()
        || offset.isEmpty()) {
      return Optional.empty();
    }
    var at = new TopicPartition(topic.get(), Integer.parseInt(partition.get()));
    var source = new Source(at, header(record, "topic.id"), Long.parseLong(offset.get()));
    return Optional.of(new DeadLetter(source, record));
  }

  Optional<Long> deliveries() {
    return header(record, "delivery.count").filter(it -> it.matches("\\d{1,9}")).map(Long::valueOf);
  }

  Optional<String> reason() {
    return header(record, "message");
  }

  Optional<String> copyError() {
    return header(record, "copy.error");
  }

  private static Optional<String> header(ConsumerRecord<byte[], byte[]> record, String name) {
    return Optional.ofNullable(record.headers().lastHeader(HEADER_PREFIX + name))
        .map(Header::value)
        .map(value -> new String(value, UTF_8));
  }
}
