package io.dure.share.api;

import io.dure.base.StepException;
import io.dure.broker.operation.AdminHandler;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.runtime.loop.Async;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Ends the steps of an admin request with an error for the client. */
final class DeniedException extends StepException {
  private static final long serialVersionUID = 1;

  private final transient Denial denial;

  DeniedException(Denial denial) {
    super(denial.text());
    this.denial = denial;
  }

  static void throwIfPresent(Optional<Denial> denial) {
    if (denial.isPresent()) {
      throw new DeniedException(denial.get());
    }
  }

  /** Returns a step for a call that reports a value or a denial. */
  static <T> Async<T> step(BiConsumer<Consumer<T>, Consumer<Denial>> call) {
    return (done, failed) -> call.accept(done, it -> failed.accept(new DeniedException(it)));
  }

  /** Returns a handler that runs steps, all of whose failures are denials. */
  static <Q, R> AdminHandler<Q, R> handler(BiFunction<Q, RequestContext, Async<R>> steps) {
    return (request, context, done, rejected) ->
        Async.defer(() -> steps.apply(request, context))
            .run(done, e -> rejected.accept(((DeniedException) e).denial));
  }
}
