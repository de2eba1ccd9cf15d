package io.dure.sim.history;

import io.dure.runtime.loop.Async;

/** A client that writes to one topic. */
interface Producer {
  enum Kind {
    PLAIN_PRODUCERS,
    IDEMPOTENT_PRODUCERS,
    TRANSACTIONAL_PRODUCERS
  }

  /** Sends the next request, and repeats it as often as a real client would. */
  Async<?> step();
}
