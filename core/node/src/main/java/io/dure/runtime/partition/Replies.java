package io.dure.runtime.partition;

import io.dure.runtime.loop.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** Executors that return several results to a request on another thread in one task. */
final class Replies {
  private Replies() {}

  /** Returns an executor for exactly {@code count} results, which may arise on any loops. */
  static Executor all(Executor caller, int count) {
    return new All(caller, count);
  }

  /** Returns an executor for any number of results, which usually arise on {@code loop}. */
  static Executor perTurn(Loop loop, Executor caller) {
    return loop.equals(caller) ? caller : new PerTurn(loop, caller);
  }

  private static void send(List<Runnable> results, Executor caller) {
    caller.execute(() -> results.forEach(Runnable::run));
  }

  /** The loop with the last result sends them all, so that the caller is woken once. */
  private static final class All implements Executor {
    private final Executor caller;
    private final int expected;
    private final List<Runnable> gathered;

    All(Executor caller, int expected) {
      this.caller = caller;
      this.expected = expected;
      this.gathered = new ArrayList<>(expected);
    }

    @Override
    public void execute(Runnable result) {
      if (addIsLast(result)) {
        send(gathered, caller);
      }
    }

    private synchronized boolean addIsLast(Runnable result) {
      gathered.add(result);
      return gathered.size() == expected;
    }
  }

  private static final class PerTurn implements Executor {
    private final Loop loop;
    private final Executor caller;
    private List<Runnable> gathered = new ArrayList<>();

    PerTurn(Loop loop, Executor caller) {
      this.loop = loop;
      this.caller = caller;
    }

    @Override
    public void execute(Runnable result) {
      if (!loop.isCurrent()) {
        caller.execute(result);
        return;
      }
      gathered.add(result);
      if (gathered.size() == 1) {
        loop.atTurnEnd(this::sendGathered);
      }
    }

    private void sendGathered() {
      List<Runnable> results = gathered;
      gathered = new ArrayList<>();
      send(results, caller);
    }
  }
}
