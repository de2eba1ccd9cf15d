package io.dure.sim;

import java.util.function.Supplier;

/**
 * The events of a run, one per line, for investigating a failure. Lines are formatted only if there
 * is a sink.
 */
public final class Trace {
  /** Receives the trace lines. */
  public interface Sink {
    void line(String line);
  }

  public static final Sink DISCARD = _ -> {};

  private final SimScheduler scheduler;
  private final Sink sink;

  public Trace(SimScheduler scheduler, Sink sink) {
    this.scheduler = scheduler;
    this.sink = sink;
  }

  public void log(String source, Supplier<String> message) {
    if (sink != DISCARD) {
      long us = scheduler.nowUs();
      sink.line("%7d.%03d %-5s %s".formatted(us / 1000, us % 1000, source, message.get()));
    }
  }
}
