package io.dure.server;

import io.dure.base.Clock;
import io.dure.net.SocketLoop;
import io.dure.runtime.loop.EventLoop;
import io.dure.runtime.loop.FatalHandler;
import io.dure.runtime.loop.Flusher;
import java.util.ArrayList;
import java.util.List;

/**
 * The threads that the broker runs on: its event loops, each with its sockets, and its flushers.
 */
final class NodeThreads implements AutoCloseable {
  private static final int FLUSH_THREADS = 8;

  /** A long compaction does not hold up the removal of deleted logs. */
  private static final int CHORE_THREADS = 2;

  private final List<EventLoop> loops = new ArrayList<>();
  private final List<SocketLoop> sockets = new ArrayList<>();
  private final Flusher flusher;
  private final Flusher chores;

  NodeThreads(int loopCount, Clock clock, FatalHandler fatal) {
    flusher = new Flusher("flusher", FLUSH_THREADS, fatal);
    chores = new Flusher("chores", CHORE_THREADS, fatal);
    for (int i = 0; i < loopCount; i++) {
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

  /** The loop that owns what belongs to the whole node: the metadata log and streams to peers. */
  EventLoop first() {
    return loops.getFirst();
  }

  /** The sockets of each event loop, in the order of {@link #loops}. */
  List<SocketLoop> sockets() {
    return sockets;
  }

  /** Flushes files that a request or a peer waits for. */
  Flusher flusher() {
    return flusher;
  }

  /** Runs long tasks that no request waits for: compaction and the removal of deleted logs. */
  Flusher chores() {
    return chores;
  }

  void start() {
    loops.forEach(EventLoop::start);
  }

  @Override
  public void close() {
    loops.forEach(EventLoop::close);
    flusher.close();
    chores.close();
  }
}
