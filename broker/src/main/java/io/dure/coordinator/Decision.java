package io.dure.coordinator;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The result of a coordinator's command or tick. The core has already applied the records, and its
 * host appends them at once. When these and all earlier records are committed, the host runs the
 * effects and sends the replies. If the append fails, the core is dropped and the log replayed, so
 * nothing has to be undone.
 *
 * @param <R> type of the records
 * @param <A> type of the answers
 * @param <E> type of the effects; {@link Void} if there are none
 */
public record Decision<R, A, E>(List<R> records, List<Reply<A>> replies, List<E> effects) {
  /** The ticket of a command of the coordinator itself, whose reply is discarded. */
  public static final long OWN_TICKET = -1;

  public Decision {
    records = List.copyOf(records);
    replies = List.copyOf(replies);
    effects = List.copyOf(effects);
  }

  /**
   * The answer to the command with this ticket. Each ticket gets one reply, possibly from a later
   * decision, or an error from the host.
   */
  public record Reply<A>(long ticket, A answer) {}

  /** This decision followed by {@code next}. */
  public Decision<R, A, E> and(Decision<R, A, E> next) {
    return new Decision<>(
        Stream.concat(records.stream(), next.records.stream()).toList(),
        Stream.concat(replies.stream(), next.replies.stream()).toList(),
        Stream.concat(effects.stream(), next.effects.stream()).toList());
  }

  /** The form for the host: encoded records, and one task that runs all effects. */
  public <S> Decision<S, A, Runnable> encoded(Function<R, S> encoder, Consumer<List<E>> runner) {
    return new Decision<>(
        records.stream().map(encoder).toList(),
        replies,
        effects.isEmpty() ? List.of() : List.<Runnable>of(() -> runner.accept(effects)));
  }
}
