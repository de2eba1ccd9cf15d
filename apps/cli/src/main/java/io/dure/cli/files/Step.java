package io.dure.cli.files;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The requests of one type that a plan needs. They are sent in batches. */
final class Step<T> {
  /** The work in one request, in resources or new partitions. */
  private static final int BATCH = 500;

  /** Sends one request, and returns the result of each item. */
  interface Sender<T> {
    Function<T, @Nullable Future<?>> send(List<T> items) throws Exception;
  }

  /** A change for which the protocol has no batch. */
  interface Task {
    void run() throws Exception;
  }

  /** Receives the outcome of each item; the failure is empty if it has succeeded. */
  interface Listener {
    void completed(Change change, Optional<Throwable> failure);
  }

  private record Item<T>(Change change, T request, int weight) {}

  private final List<Item<T>> items = new ArrayList<>();
  private final Optional<Sender<T>> validator;
  private final Sender<T> sender;
  private final int minWeight;

  private Step(Optional<Sender<T>> validator, Sender<T> sender, int minWeight) {
    this.validator = validator;
    this.sender = sender;
    this.minWeight = minWeight;
  }

  static <T> Step<T> batched(Sender<T> sender) {
    return new Step<>(Optional.empty(), sender, 1);
  }

  /**
   * @param sender returns the sender for a value of {@code validateOnly}
   */
  static <T> Step<T> validated(Function<Boolean, Sender<T>> sender) {
    return new Step<>(Optional.of(sender.apply(true)), sender.apply(false), 1);
  }

  static Step<Task> oneByOne() {
    return new Step<>(
        Optional.empty(),
        batch -> {
          batch.getFirst().run();
          return _ -> CompletableFuture.completedFuture(true);
        },
        BATCH);
  }

  void add(Change change, T request) {
    add(change, request, 1);
  }

  void add(Change change, T request, int weight) {
    items.add(new Item<>(change, request, Math.max(weight, minWeight)));
  }

  List<Change> changes() {
    return items.stream().map(Item::change).toList();
  }

  void validate(Listener listener) throws InterruptedException {
    if (validator.isPresent()) {
      run(validator.get(), listener, () -> true);
    }
  }

  /** Sends batches for as long as {@code proceeds}. */
  void apply(Listener listener, BooleanSupplier proceeds) throws InterruptedException {
    run(sender, listener, proceeds);
  }

  private void run(Sender<T> with, Listener listener, BooleanSupplier proceeds)
      throws InterruptedException {
    List<Item<T>> all = items.stream().filter(it -> it.change().obstacles.isEmpty()).toList();
    int end = 0;
    while (end < all.size() && proceeds.getAsBoolean()) {
      int start = end;
      long weight = all.get(end++).weight();
      while (end < all.size() && weight + all.get(end).weight() <= BATCH) {
        weight += all.get(end++).weight();
      }
      send(with, all.subList(start, end), listener);
    }
  }

  private void send(Sender<T> with, List<Item<T>> batch, Listener listener)
      throws InterruptedException {
    Function<T, @Nullable Future<?>> results;
    try {
      results = with.send(batch.stream().map(Item::request).toList());
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      results = _ -> CompletableFuture.failedFuture(e);
    }
    for (Item<T> item : batch) {
      try {
        Objects.requireNonNull(results.apply(item.request())).get();
        listener.completed(item.change(), Optional.empty());
      } catch (ExecutionException e) {
        listener.completed(item.change(), Optional.of(Objects.requireNonNullElse(e.getCause(), e)));
      }
    }
  }
}
