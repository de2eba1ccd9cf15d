package io.dure.mirror.source;

/** A partition of a source cluster. */
public record SourcePartition(String topic, int index) {
  @Override
  public String toString() {
    return topic + "-" + index;
  }
}
