package io.dure.broker.operation;

import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import java.util.function.Consumer;

/** Handles one type of admin request. Called on an event loop, so it must not block. */
@FunctionalInterface
public interface AdminHandler<Q, R> {
  /** Must invoke exactly one of the callbacks, on any thread. */
  void handle(Q request, RequestContext context, Consumer<R> done, Consumer<Denial> rejected);
}
