package io.dure.admin;

import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * What the headers of a record in a dead-letter topic say about the record that failed.
 *
 * @param copyError why the dead letter lacks a part of the record
 */
public record DeadLetter(
    Source source, Optional<Long> deliveries, Optional<String> reason, Optional<String> copyError) {
  public static final String HEADER_PREFIX = "__dlq.errors.";

  /**
   * The position of a record that may be dead.
   *
   * @param topicId empty unless a dead letter states it
   */
  public record Source(TopicPartition partition, Optional<String> topicId, long offset) {
    /** Returns this position in a topic that has been restored from its own. */
    Source in(String topic) {
      return new Source(new TopicPartition(topic, partition.partition()), topicId, offset);
    }
  }

  /**
   * Returns the dead letter, or empty if the record is not a dead letter of the group.
   *
   * @param lastHeader returns the last header with a name, because a copied record may have such
   *     headers of its own, which those of the broker follow
   */
  public static Optional<DeadLetter> of(
      String group, Function<String, Optional<String>> lastHeader) {
    Function<String, Optional<String>> header = name -> lastHeader.apply(HEADER_PREFIX + name);
    Optional<String> topic = header.apply("topic");
    Optional<String> partition = header.apply("partition").filter(it -> it.matches("\\d{1,9}"));
    Optional<String> offset = header.apply("offset").filter(it -> it.matches("\\d{1,18}"));
    if (!header.apply("group").equals(Optional.of(group))
        || topic.isEmpty()
        || partition.isEmpty()
        || offset.isEmpty()) {
      return Optional.empty();
    }
    var at = new TopicPartition(topic.get(), Integer.parseInt(partition.get()));
    return Optional.of(
        new DeadLetter(
            new Source(at, header.apply("topic.id"), Long.parseLong(offset.get())),
            header.apply("delivery.count").filter(it -> it.matches("\\d{1,9}")).map(Long::valueOf),
            header.apply("message"),
            header.apply("copy.error")));
  }
}
