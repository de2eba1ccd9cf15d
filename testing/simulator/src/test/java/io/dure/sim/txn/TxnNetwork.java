package io.dure.sim.txn;

import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Transports requests and responses, and drops, duplicates, delays and reorders them. A request
 * times out after {@link #TIMEOUT_MS}, but may still arrive.
 */
final class TxnNetwork {
  private static final long TIMEOUT_MS = 150;

  private final SimScheduler scheduler;
  private final SimRng rng;
  private int lossPerMille;
  private int repeatPerMille;
  private int latePerMille;

  TxnNetwork(SimScheduler scheduler, SimRng rng) {
    this.scheduler = scheduler;
    this.rng = rng;
    this.lossPerMille = rng.pick(java.util.List.of(0, 20, 100));
    this.repeatPerMille = rng.pick(java.util.List.of(0, 20, 150));
    this.latePerMille = rng.pick(java.util.List.of(0, 20, 150));
  }

  void heal() {
    lossPerMille = 0;
    repeatPerMille = 0;
    latePerMille = 0;
  }

  /** Sends a request to {@code server}, which may respond at any time or never. */
  <A> void request(Consumer<Consumer<A>> server, Consumer<Optional<A>> done) {
    request(server, done, true);
  }

  /**
   * Like {@link #request}, but on one connection: no message is duplicated or arrives after the
   * request has timed out. Transactional clients before version 2 rely on this.
   */
  <A> void requestInOrder(Consumer<Consumer<A>> server, Consumer<Optional<A>> done) {
    request(server, done, false);
  }

  private <A> void request(
      Consumer<Consumer<A>> server, Consumer<Optional<A>> done, boolean unordered) {
    var once = new Once<>(done);
    if (!rng.chance(lossPerMille)) {
      int copies = unordered && rng.chance(repeatPerMille) ? 2 : 1;
      for (int i = 0; i < copies; i++) {
        long delayUs =
            unordered && rng.chance(latePerMille)
                ? rng.between(1_000, 3_000_000)
                : rng.between(100, 5_000);
        scheduler.afterUs(
            delayUs,
            () ->
                server.accept(response -> {
                  if (!rng.chance(lossPerMille)) {
                    long backUs =
                        rng.chance(latePerMille)
                            ? rng.between(5_000, TIMEOUT_MS * 1_000)
                            : rng.between(100, 5_000);
                    scheduler.afterUs(backUs, () -> once.complete(Optional.of(response)));
                  }
                }));
      }
    }
    scheduler.afterMs(TIMEOUT_MS + rng.below(50), () -> once.complete(Optional.empty()));
  }

  private static final class Once<A> {
    private final Consumer<Optional<A>> done;
    private boolean completed;

    Once(Consumer<Optional<A>> done) {
      this.done = done;
    }

    void complete(Optional<A> response) {
      if (!completed) {
        completed = true;
        done.accept(response);
      }
    }
  }
}
