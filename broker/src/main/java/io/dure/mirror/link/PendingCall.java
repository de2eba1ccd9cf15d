package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.text.PrintableText;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A request that has not completed.
 *
 * @param deadlineMs the monotonic time at which it times out
 */
record PendingCall(
    Endpoint broker,
    SourceLink.Channel channel,
    SourceLink.Call call,
    long deadlineMs,
    Executor caller,
    Consumer<SourceResult<SourceLink.Response>> done) {

  void complete(SourceResult<SourceLink.Response> result) {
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
