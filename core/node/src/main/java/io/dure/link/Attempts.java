package io.dure.link;

import io.dure.base.Endpoint;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Repeats the attempts to connect to each wanted address, one at a time and with backoff. An
 * attempt in progress is never canceled.
 */
final class Attempts {
  private static final long FIRST_DELAY_MS = 5;
  private static final long MAX_DELAY_MS = 100;

  /** The delay after a response. Neither a peer's decision nor a cached name changes faster. */
  private static final long RESPONDED_DELAY_MS = 1_000;

  private static final class Retry {
    private boolean isInProgress;
    private long delayMs = FIRST_DELAY_MS;
  }

  private final ControlLinks.Host host;
  private final Supplier<Set<Endpoint>> wanted;

  /** The addresses that have an attempt in progress or a timer for the next one. */
  private final Map<Endpoint, Retry> retries = new HashMap<>();

  Attempts(ControlLinks.Host host, Supplier<Set<Endpoint>> wanted) {
    this.host = host;
    this.wanted = wanted;
  }

  /** Starts the first attempt for each address that has become wanted. */
  void startMissing() {
    for (Endpoint address : wanted.get()) {
      if (!retries.containsKey(address)) {
        var retry = new Retry();
        retries.put(address, retry);
        start(address, retry);
      }
    }
  }

  /** Ends the backoff of an address, so that {@link #startMissing} starts an attempt. */
  void reset(Endpoint address) {
    retries.computeIfPresent(address, (_, retry) -> retry.isInProgress ? retry : null);
  }

  /**
   * Schedules the next attempt, which is made if the address is still wanted then.
   *
   * @param hasResponded whether a server at the address has responded
   */
  void onEnded(Endpoint address, boolean hasResponded) {
    Retry retry = retries.computeIfAbsent(address, _ -> new Retry());
    retry.isInProgress = false;
    long delayMs = hasResponded ? RESPONDED_DELAY_MS : retry.delayMs;
    retry.delayMs = Math.min(MAX_DELAY_MS, 2 * delayMs);
    host.schedule(
        delayMs,
        () -> {
          if (retry.equals(retries.get(address))) {
            if (wanted.get().contains(address)) {
              start(address, retry);
            } else {
              retries.remove(address);
            }
          }
        });
  }

  private void start(Endpoint address, Retry retry) {
    retry.isInProgress = true;
    host.connect(address);
  }
}
