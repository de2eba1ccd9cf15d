package io.dure.base;

/**
 * A partition of a topic, with a zero-based {@code index}. A topic that is deleted and recreated
 * has a different {@link TopicId}.
 */
public record PartitionId(TopicId topic, int index) {
  /** The only partition of the metadata log. */
  public static final PartitionId METADATA = new PartitionId(TopicId.METADATA, 0);

  @Override
  public int hashCode() {
    return PartitionHash.of(topic, index);
  }

  @Override
  public String toString() {
    return topic + "-" + index;
  }
}
