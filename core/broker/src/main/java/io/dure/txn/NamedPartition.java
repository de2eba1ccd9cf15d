package io.dure.txn;

import io.dure.base.PartitionHash;
import java.util.Comparator;

/** A partition identified by the storage name of its topic, which is usually the topic's name. */
public record NamedPartition(String topic, int partition) implements Comparable<NamedPartition> {
  private static final Comparator<NamedPartition> ORDER =
      Comparator.comparing(NamedPartition::topic).thenComparingInt(NamedPartition::partition);

  @Override
  public int hashCode() {
    return PartitionHash.of(topic, partition);
  }

  @Override
  public int compareTo(NamedPartition other) {
    return ORDER.compare(this, other);
  }
}
