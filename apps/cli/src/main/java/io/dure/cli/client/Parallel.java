package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Runs blocking calls in parallel, so that several unresponsive brokers cost only one timeout. */
public final class Parallel {
  private Parallel() {}

  /** Returns the results in the order of {@code all}. */
  public static <T, R> List<R> map(Collection<T> all, Function<T, R> function) {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var running = new ArrayList<Future<R>>();
      all.forEach(each -> running.add(threads.submit(() -> function.apply(each))));
      var results = new ArrayList<R>();
      for (Future<R> each : running) {
        results.add(each.get());
      }
      return results;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException("interrupted");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CommandException rejection) {
        throw rejection;
      }
      throw new IllegalStateException(e.getCause());
    }
  }
}
