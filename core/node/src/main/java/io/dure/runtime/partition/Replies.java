package io.dure.runtime.partition;

import io.dure.runtime.loop.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Returns the results that one event loop has for a request on another thread. Those of one turn
 * travel in one task, and so do all of them if their number is known.
 */
final class Replies implements Executor {
  private static final int UNKNOWN = -1;

  private final Loop loop;
  private final Executor caller;
  private final int expected;
  private List<Runnable> gathered = new ArrayList<>();

  private Replies(Loop loop, Executor caller, int expected) {
    this.loop = loop;
    this.caller = caller;
    this.expected = expected;
  }

  /** Returns an executor for exactly {@code count} results, which all arise on {@code loop}. */
  static Executor all(Loop loop, Executor caller, int count) {
    return new Replies(loop, caller, count);
  }

  /** Returns an executor for any number of results, which usually arise on {@code loop}. */
  static Executor perTurn(Loop loop, Executor caller) {
    return loop.equals(caller) ? caller : new Replies(loop, caller, UNKNOWN);
  }

  @Override
  public void execute(Runnable result) {
    if (expected == UNKNOWN && !loop.isCurrent()) {
      caller.execute(result);
      return;
    }
    gathered.add(result);
    if (gathered.size() == expected) {
      send();
    } else if (expected == UNKNOWN && gathered.size() == 1) {
      loop.atTurnEnd(this::send);
    }
  }

  private void send() {
    List<Runnable> results = gathered;
    gathered = new ArrayList<>();
    caller.execute(() -> results.forEach(Runnable::run));
  }
}
