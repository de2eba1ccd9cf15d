package io.dure.group;

import io.dure.group.member.PartitionSet;

/** Creates the sets of partitions that tests expect. */
public final class PartitionSets {
  private PartitionSets() {}

  public static <K extends Comparable<K>> PartitionSet<K> of(K key, int... partitions) {
    var draft = new PartitionSet.Builder<K>();
    for (int partition : partitions) {
      draft.add(key, partition);
    }
    return draft.build();
  }
}
