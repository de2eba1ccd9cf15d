package io.dure.mirror.source;

import io.dure.broker.request.CompletionCounter;
import io.dure.mirror.link.SourceResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Sends the items of a query in requests of bounded size, a few at a time. After a request has
 * failed, the remaining items fail without being sent. Confined to the home event loop.
 */
public final class Batches<T> {
  private static final int CONCURRENT_REQUESTS = 8;

  /** Sends one request. */
  @FunctionalInterface
  public interface Sender<T> {
    /**
     * Sends the batch.
     *
     * @param done receives the number of leading items that the request covered, which is less than
     *     the batch's size if the source's version of the API accepts only one
     */
    void send(List<T> batch, Consumer<SourceResult<Integer>> done);
  }

  private final ArrayDeque<T> unsent;
  private final Sender<T> sender;
  private final BiConsumer<T, String> onFailure;
  private final CompletionCounter parts;
  private int batchSize;
  private int pending;

  private Batches(
      Collection<T> items,
      int batchSize,
      Sender<T> sender,
      BiConsumer<T, String> onFailure,
      CompletionCounter parts) {
    this.unsent = new ArrayDeque<>(items);
    this.batchSize = batchSize;
    this.sender = sender;
    this.onFailure = onFailure;
    this.parts = parts;
  }

  /** Starts to send. Each request is a part of {@code parts} until it has completed. */
  public static <T> void send(
      Collection<T> items,
      int batchSize,
      Sender<T> sender,
      BiConsumer<T, String> onFailure,
      CompletionCounter parts) {
    // The first response shows whether the broker is reachable and accepts batches.
    new Batches<>(items, batchSize, sender, onFailure, parts).fill(1);
  }

  private void fill(int limit) {
    while (pending < limit && !unsent.isEmpty()) {
      var batch = new ArrayList<T>();
      while (batch.size() < batchSize && !unsent.isEmpty()) {
        batch.add(unsent.remove());
      }
      pending++;
      parts.open();
      sender.send(batch, result -> onResult(batch, result));
    }
  }

  private void onResult(List<T> batch, SourceResult<Integer> result) {
    pending--;
    result.handle(
        covered -> {
          if (covered < batch.size()) {
            batchSize = covered;
            unsent.addAll(batch.subList(covered, batch.size()));
          }
          fill(CONCURRENT_REQUESTS);
        },
        reason -> {
          batch.forEach(item -> onFailure.accept(item, reason));
          unsent.forEach(item -> onFailure.accept(item, reason));
          unsent.clear();
        });
    parts.close();
  }
}
