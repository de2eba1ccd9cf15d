package io.dure.mirror.source;

import io.dure.base.PartitionHash;

/** A partition of a source cluster. */
public record SourcePartition(String topic, int index) {
  @Override
  public int hashCode() {
    return PartitionHash.of(topic, index);
  }

  @Override
  public String toString() {
    return topic + "-" + index;
  }
}
