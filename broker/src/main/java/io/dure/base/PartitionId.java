package io.dure.base;

/**
 * A partition of a topic; {@code index} counts from zero. A topic that was deleted and created
 * again has another {@link TopicId}.
 */
public record PartitionId(TopicId topic, int index) {
  /** The only partition of the metadata log. */
  public static final PartitionId METADATA = new PartitionId(TopicId.METADATA, 0);
}
