package io.dure.group.consumer;

import io.dure.base.TopicId;
import java.util.Comparator;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The epoch since which a member has continuously owned each of its partitions (KIP-1251).
 * Immutable.
 *
 * <p>A partition that the member lost and later regained has the later epoch. A commit sent before
 * the loss can therefore be detected by its older epoch; another member may have owned the
 * partition in between.
 */
public final class AssignmentEpochs {
  private static final Comparator<TopicId> ORDER = Comparator.comparing(TopicId::value);

  static final AssignmentEpochs NONE = new AssignmentEpochs(new TreeMap<>(ORDER));

  /** Epochs by topic and partition. A topic without partitions has no entry. */
  private final SortedMap<TopicId, Map<Integer, Integer>> epochs;

  private AssignmentEpochs(SortedMap<TopicId, Map<Integer, Integer>> epochs) {
    this.epochs = epochs;
  }

  /** Returns an instance in which all given partitions have the same epoch. */
  public static AssignmentEpochs since(int epoch, PartitionSet partitions) {
    return NONE.over(partitions, epoch);
  }

  /** A builder of {@link AssignmentEpochs}. */
  static final class Builder {
    private final TreeMap<TopicId, Map<Integer, Integer>> epochs = new TreeMap<>(ORDER);

    Builder add(TopicId topic, int partition, int epoch) {
      epochs.computeIfAbsent(topic, _ -> new TreeMap<>()).put(partition, epoch);
      return this;
    }

    AssignmentEpochs build() {
      return epochs.isEmpty() ? NONE : new AssignmentEpochs(epochs);
    }
  }

  /**
   * Returns the epochs of only the partitions in {@code held}. A newly assigned partition gets
   * {@code epoch}.
   */
  AssignmentEpochs over(PartitionSet held, int epoch) {
    var draft = new Builder();
    held.forEach(
        (topic, partition) -> draft.add(topic, partition, of(topic, partition).orElse(epoch)));
    return draft.build();
  }

  /** Returns the partition's assignment epoch, or empty if the member does not own it. */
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
