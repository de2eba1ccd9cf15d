package io.dure.coordinator;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The result of a coordinator command or tick. The core has already applied the records, and its
 * host appends them immediately. Once these and all earlier records are committed, the host runs
 * the effects and sends the replies. If the append fails, the core is discarded and the log is
 * replayed, so nothing has to be rolled back.
 *
 * @param <R> the record type
 * @param <A> the response type
 * @param <E> the effect type, or {@link Void} if there are no effects
 */
public record Decision<R, A, E>(List<R> records, List<Reply<A>> replies, List<E> effects) {
  /** The ticket for the coordinator's internal commands, whose replies are discarded. */
  public static final long OWN_TICKET = -1;

  public Decision {
    records = List.copyOf(records);
    replies = List.copyOf(replies);
    effects = List.copyOf(effects);
  }

  /**
   * The response to the command with the given ticket. Each ticket gets exactly one reply, possibly
   * from a later decision, or an error from the host.
   */
  public record Reply<A>(long ticket, A response) {}

  /** Returns this decision followed by {@code next}. */
  public Decision<R, A, E> and(Decision<R, A, E> next) {
    return new Decision<>(
        Stream.concat(records.stream(), next.records.stream()).toList(),
        Stream.concat(replies.stream(), next.replies.stream()).toList(),
        Stream.concat(effects.stream(), next.effects.stream()).toList());
  }

  /**
   * Converts the decision to the form that the host uses: encoded records, and a single task that
   * runs all effects.
   */
  public <S> Decision<S, A, Runnable> encoded(Function<R, S> encoder, Consumer<List<E>> runner) {
    return new Decision<>(
        records.stream().map(encoder).toList(),
        replies,
        effects.isEmpty() ? List.of() : List.<Runnable>of(() -> runner.accept(effects)));
  }
}
