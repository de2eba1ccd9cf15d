package io.dure.runtime.durability;

import io.dure.runtime.loop.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Starts the journal entries of one event loop's logs together: at the end of the turn or, if the
 * previous round is more recent than an interval, when that has passed. Accessed only from that
 * loop.
 */
public final class JournalRounds {
  private static final long MILLISECOND_NS = 1_000_000;

  private final Loop loop;
  private final LongSupplier nowNs;
  private final LongSupplier intervalNs;

  /** Has at most one task for each log. */
  private List<Runnable> waiting = new ArrayList<>();

  private long lastNs;

  public JournalRounds(Loop loop, LongSupplier nowNs, LongSupplier intervalNs) {
    this.loop = loop;
    this.nowNs = nowNs;
    this.intervalNs = intervalNs;
    this.lastNs = nowNs.getAsLong();
  }

  void add(Runnable task) {
    waiting.add(task);
    if (waiting.size() == 1) {
      loop.atTurnEnd(this::startIfDue);
    }
  }

  private void startIfDue() {
    long delayMs = (lastNs + intervalNs.getAsLong() - nowNs.getAsLong()) / MILLISECOND_NS;
    if (delayMs > 0) {
      loop.schedule(delayMs, this::start);
    } else {
      start();
    }
  }

  private void start() {
    lastNs = nowNs.getAsLong();
    List<Runnable> round = waiting;
    waiting = new ArrayList<>();
    round.forEach(Runnable::run);
  }
}
