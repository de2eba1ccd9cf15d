package io.dure.server;

import io.dure.base.Clock;
import io.dure.net.SocketLoop;
import io.dure.runtime.loop.EventLoop;
import io.dure.runtime.loop.FatalHandler;
import io.dure.runtime.loop.Flusher;
import io.dure.runtime.stall.ThreadActivity;
import io.dure.server.config.Sizing;
import java.util.ArrayList;
import java.util.List;

/** The broker's threads: the event loops with their sockets, and the flushers. */
final class NodeThreads implements ThreadActivity, AutoCloseable {
  private final List<EventLoop> loops = new ArrayList<>();
  private final List<SocketLoop> sockets = new ArrayList<>();
  private final Flusher flusher;
  private final Flusher reader;
  private final Flusher opener;
  private final Flusher chores;
  private final Flusher planner;

  NodeThreads(Sizing sizing, Clock clock, FatalHandler fatal) {
    flusher = new Flusher("flusher", sizing.flushThreads(), fatal);
    // Each additional read in progress would lengthen the queue in which flushes wait.
    reader = new Flusher("reader", sizing.loops(), fatal);
    opener = new Flusher("opener", sizing.flushThreads() / 4, fatal);
    chores = new Flusher("chores", sizing.backgroundThreads(), fatal);
    planner = new Flusher("planner", 1, fatal);
    for (int i = 0; i < sizing.loops(); i++) {
      var source = new SocketLoop();
      var loop = new EventLoop("loop-" + i, source, clock, fatal);
      source.attach(loop);
      sockets.add(source);
      loops.add(loop);
    }
  }

  List<EventLoop> loops() {
    return loops;
  }

  /** Returns the loop that owns node-wide state: the metadata log and the streams to peers. */
  EventLoop first() {
    return loops.getFirst();
  }

  /** Returns the sockets of each event loop, in the order of {@link #loops}. */
  List<SocketLoop> sockets() {
    return sockets;
  }

  /** Returns the flusher for files that a request or a peer is waiting for. */
  Flusher flusher() {
    return flusher;
  }

  /** Returns the executor that loads records for consumers, with one thread for each event loop. */
  Flusher reader() {
    return reader;
  }

  /** Returns the executor that opens and recovers logs. */
  Flusher opener() {
    return opener;
  }

  /** Returns the executor for long background tasks: compaction and the removal of deleted logs. */
  Flusher chores() {
    return chores;
  }

  /** Returns the executor for the controller's plans. Its thread starts with the first plan. */
  Flusher planner() {
    return planner;
  }

  @Override
  public long turns(int loop) {
    return loops.get(loop).turns();
  }

  @Override
  public long cpuMs(int loop) {
    return loops.get(loop).cpuMs();
  }

  @Override
  public long longestFlushMs() {
    return flusher.longestRunningMs();
  }

  @Override
  public long completedFlushes() {
    return flusher.completed();
  }

  void start() {
    loops.forEach(EventLoop::start);
  }

  @Override
  public void close() {
    loops.forEach(EventLoop::close);
    flusher.close();
    reader.close();
    opener.close();
    chores.close();
    planner.close();
  }
}
