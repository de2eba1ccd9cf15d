package io.dure.model;

/**
 * Offsets of a restore point whose objects are missing or damaged.
 *
 * @param topic the topic's name in the point
 * @param from the first offset (inclusive)
 * @param end the offset at which the records continue (exclusive)
 */
public record RestoreGap(String topic, int partition, long from, long end) {
  /** The number of gaps that one restore can accept. The metadata keeps them all in one record. */
  public static final int MAX_ACCEPTED = 5_000;

  /**
   * A gap that has been found.
   *
   * @param cause a sentence that names the object
   */
  public record Found(RestoreGap gap, String cause) {}

  public boolean isOf(String otherTopic, int otherPartition) {
    return partition == otherPartition && topic.equals(otherTopic);
  }

  /** Returns a description for operators, in which the last offset is inclusive. */
  public String text() {
    return "%s-%d, offsets %d to %d".formatted(topic, partition, from, end - 1);
  }
}
