package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.text.PrintableText;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request that has not completed. Guarded by the lock of its connection, once it has one. */
final class PendingCall {
  private final Endpoint broker;
  private final SourceLink.Call call;
  private final Executor caller;
  private final Consumer<SourceResult<SourceLink.Response>> done;
  private @Nullable Future<?> timeout;

  PendingCall(
      Endpoint broker,
      SourceLink.Call call,
      Executor caller,
      Consumer<SourceResult<SourceLink.Response>> done) {
    this.broker = broker;
    this.call = call;
    this.caller = caller;
    this.done = done;
  }

  SourceLink.Call call() {
    return call;
  }

  /** Sets the timer that is canceled when the request completes. */
  void setTimeout(Future<?> timer) {
    timeout = timer;
  }

  void complete(SourceResult<SourceLink.Response> result) {
    if (timeout != null) {
      timeout.cancel(false);
    }
    caller.execute(() -> done.accept(result));
  }

  /** Fails the request with a reason that refers to its broker. */
  void fail(String reason) {
    fail(reason, false);
  }

  void fail(String reason, boolean tooLarge) {
    complete(new SourceResult.Failed<>(PrintableText.escape(broker + ": " + reason), tooLarge));
  }
}
