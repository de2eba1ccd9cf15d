package io.dure.broker.coordinator;

import io.dure.runtime.partition.api.Partitions.KeyValue;
import java.util.List;
import java.util.stream.Stream;

/**
 * Output of a {@link CoordinatorCore}. The host appends the records at once. When these and all
 * earlier records are committed, it runs the effects and sends the replies; it does neither if the
 * coordinator is reloaded or closed before.
 *
 * @param effects run on the partition's event loop
 */
public record CoordinatorDecision<A>(
    List<KeyValue> records, List<Reply<A>> replies, List<Runnable> effects) {
  public CoordinatorDecision {
    records = List.copyOf(records);
    replies = List.copyOf(replies);
    effects = List.copyOf(effects);
  }

  /**
   * The answer to the command with this {@code ticket}. Every ticket gets one reply, or an error
   * from the host.
   */
  public record Reply<A>(long ticket, A answer) {}

  public static <A> CoordinatorDecision<A> nothing() {
    return new CoordinatorDecision<>(List.of(), List.of(), List.of());
  }

  /** This decision followed by {@code next}. */
  public CoordinatorDecision<A> and(CoordinatorDecision<A> next) {
    return new CoordinatorDecision<>(
        Stream.concat(records.stream(), next.records.stream()).toList(),
        Stream.concat(replies.stream(), next.replies.stream()).toList(),
        Stream.concat(effects.stream(), next.effects.stream()).toList());
  }
}
