package io.dure.group.consumer;

import io.dure.base.TopicId;
import java.util.Comparator;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The epoch from which a member has held each of its partitions without a break (KIP-1251).
 * Immutable.
 *
 * <p>A partition that the member lost and got again counts from the later epoch. So a commit sent
 * before the loss can be recognized by its older epoch: another member may have held the partition
 * in between.
 */
public final class AssignmentEpochs {
  private static final Comparator<TopicId> ORDER = Comparator.comparing(TopicId::value);

  static final AssignmentEpochs NONE = new AssignmentEpochs(new TreeMap<>(ORDER));

  /** Epochs by topic and partition. A topic without partitions has no entry. */
  private final SortedMap<TopicId, Map<Integer, Integer>> epochs;

  private AssignmentEpochs(SortedMap<TopicId, Map<Integer, Integer>> epochs) {
    this.epochs = epochs;
  }

  /** Returns the same epoch for all these partitions. */
  public static AssignmentEpochs since(int epoch, PartitionSet partitions) {
    return NONE.over(partitions, epoch);
  }

  /** A builder of {@link AssignmentEpochs}. */
  static final class Draft {
    private final TreeMap<TopicId, Map<Integer, Integer>> epochs = new TreeMap<>(ORDER);

    Draft add(TopicId topic, int partition, int epoch) {
      epochs.computeIfAbsent(topic, _ -> new TreeMap<>()).put(partition, epoch);
      return this;
    }

    AssignmentEpochs done() {
      return epochs.isEmpty() ? NONE : new AssignmentEpochs(epochs);
    }
  }

  /**
   * Returns the epochs of the partitions in {@code held} only; a partition that was not held yet
   * gets {@code epoch}.
   */
  AssignmentEpochs over(PartitionSet held, int epoch) {
    var draft = new Draft();
    held.forEach(
        (topic, partition) -> draft.add(topic, partition, of(topic, partition).orElse(epoch)));
    return draft.done();
  }

  /** Returns the epoch of the partition; empty if it is not held. */
  public OptionalInt of(TopicId topic, int partition) {
    Integer epoch = epochs.getOrDefault(topic, Map.of()).get(partition);
    return epoch == null ? OptionalInt.empty() : OptionalInt.of(epoch);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof AssignmentEpochs that && epochs.equals(that.epochs);
  }

  @Override
  public int hashCode() {
    return epochs.hashCode();
  }

  @Override
  public String toString() {
    return epochs.toString();
  }
}
