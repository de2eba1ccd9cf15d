package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends queries on the metadata channel of a link. Confined to {@code home}.
 *
 * @param timeoutMs the time limit of each request
 */
public record SourceRequests(SourceLink link, Loop home, int timeoutMs) {
  /** The time after which a request to any broker is also sent to the next one. */
  private static final int NEXT_BROKER_MS = 1_000;

  private static final int CONCURRENT_BATCHES = 8;

  /**
   * A request and the interpretation of its response.
   *
   * @param body returns the request for a version; may be called on any thread
   * @param reader converts the response, and rejects invalid content
   */
  public record Query<T>(
      ApiKeys api,
      int minVersion,
      int maxVersion,
      IntFunction<ApiMessage> body,
      Function<SourceLink.Response, SourceResult<T>> reader) {}

  public <T> void ask(Endpoint broker, Query<T> query, Consumer<SourceResult<T>> done) {
    link.send(
        broker,
        SourceLink.Channel.METADATA,
        new SourceLink.Call(
            query.api(), query.minVersion(), query.maxVersion(), query.body(), timeoutMs),
        home,
        result -> done.accept(result.flatMap(query.reader())));
  }

  /** Like {@link #ask(Endpoint, Query, Consumer)}, as a step that fails if the request does. */
  public <T> Async<T> ask(Endpoint broker, Query<T> query) {
    Async<SourceResult<T>> sent = (done, _) -> ask(broker, query, done);
    return sent.map(SourceResult::orElseThrow);
  }

  /**
   * Sends items in requests of bounded size, a few at a time. After a request has failed, the
   * remaining items fail without being sent. The step itself does not fail.
   *
   * @param send returns the number of leading items that its request covered, which is less than
   *     the batch's size if the source's version of the API accepts only one
   */
  public static <T> Async<Unit> inBatches(
      Collection<T> items,
      int batchSize,
      Function<List<T>, Async<Integer>> send,
      BiConsumer<T, String> onFailure) {
    if (items.isEmpty()) {
      return Async.DONE;
    }
    List<String> failures = new ArrayList<>();
    Function<List<T>, Async<Integer>> attempt =
        batch -> {
          if (!failures.isEmpty()) {
            batch.forEach(item -> onFailure.accept(item, failures.getFirst()));
            return Async.of(batch.size());
          }
          return send.apply(batch)
              .orElse(
                  batch.size(),
                  e -> {
                    failures.add(e.text());
                    batch.forEach(item -> onFailure.accept(item, e.text()));
                  });
        };
    // The first response shows whether the broker is reachable and accepts batches.
    List<T> all = List.copyOf(items);
    return attempt
        .apply(all.subList(0, Math.min(batchSize, all.size())))
        .then(covered ->
            Async.inGroups(
                all.subList(covered, all.size()),
                covered,
                CONCURRENT_BATCHES,
                batch -> cover(batch, attempt)));
  }

  /** Another broker than the first may respond, and accept fewer items. */
  private static <T> Async<Unit> cover(List<T> batch, Function<List<T>, Async<Integer>> send) {
    return send.apply(batch)
        .then(covered ->
            Async.inGroups(
                batch.subList(covered, batch.size()), covered, 1, rest -> cover(rest, send)));
  }

  /**
   * Asks the brokers in order until one responds, without waiting long for a silent one. Completes
   * within twice the time limit of a request.
   */
  public <T> void askAny(List<Endpoint> brokers, Query<T> query, Consumer<SourceResult<T>> done) {
    askAny(brokers, query, _ -> {}, done);
  }

  /** Also passes the broker that has responded to {@code onResponder}. */
  <T> void askAny(
      List<Endpoint> brokers,
      Query<T> query,
      Consumer<Endpoint> onResponder,
      Consumer<SourceResult<T>> done) {
    if (brokers.isEmpty()) {
      home.execute(() -> done.accept(new SourceResult.Failed<>("the source has no valid address")));
    } else {
      new Attempts<>(this, brokers, query, onResponder, done).start();
    }
  }

  private static final class Attempts<T> {
    private final SourceRequests requests;
    private final ArrayDeque<Endpoint> untried;
    private final Query<T> query;
    private final Consumer<Endpoint> onResponder;
    private final Consumer<SourceResult<T>> done;

    /** Sorted, so that the reported reason does not depend on the order of the attempts. */
    private final TreeSet<String> reasons = new TreeSet<>();

    private Runnable cancelNext = () -> {};
    private Runnable cancelLimit = () -> {};
    private int pending;
    private boolean finished;

    Attempts(
        SourceRequests requests,
        List<Endpoint> brokers,
        Query<T> query,
        Consumer<Endpoint> onResponder,
        Consumer<SourceResult<T>> done) {
      this.onResponder = onResponder;
      this.requests = requests;
      this.untried = new ArrayDeque<>(brokers);
      this.query = query;
      this.done = done;
    }

    void start() {
      cancelLimit = requests.home().scheduleTimeout(requests.timeoutMs(), untried::clear);
      tryNext();
    }

    private void tryNext() {
      cancelNext.run();
      Endpoint broker = untried.poll();
      if (broker != null) {
        pending++;
        cancelNext = requests.home().scheduleTimeout(NEXT_BROKER_MS, this::tryNext);
        requests.ask(broker, query, result -> onResult(broker, result));
      } else if (pending == 0) {
        finish(new SourceResult.Failed<>(reasons.first()));
      }
    }

    private void onResult(Endpoint broker, SourceResult<T> result) {
      pending--;
      if (!finished) {
        result.handle(
            _ -> {
              onResponder.accept(broker);
              finish(result);
            },
            reason -> {
              reasons.add(reason);
              tryNext();
            });
      }
    }

    private void finish(SourceResult<T> result) {
      finished = true;
      cancelNext.run();
      cancelLimit.run();
      done.accept(result);
    }
  }
}
