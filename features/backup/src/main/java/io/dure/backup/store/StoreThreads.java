package io.dure.backup.store;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * The threads of each lane, which exist only while there is work. They are never interrupted,
 * because that would close the segment file that a task is reading.
 */
public final class StoreThreads implements Workers {
  private static final long IDLE_SECONDS = 30;
  private static final int OTHER_THREADS = 4;

  /** Reads mostly wait for the store, so their rate depends on how many are in flight. */
  private static final int READ_THREADS = 32;

  private final Map<Lane, ThreadPoolExecutor> pools = new EnumMap<>(Lane.class);

  @Override
  public Runnable submit(Lane lane, Runnable task) {
    ThreadPoolExecutor pool = poolOf(lane);
    pool.execute(task);
    return () -> pool.remove(task);
  }

  private synchronized ThreadPoolExecutor poolOf(Lane lane) {
    return pools.computeIfAbsent(lane, StoreThreads::newPool);
  }

  private static ThreadPoolExecutor newPool(Lane lane) {
    int threads = lane == Lane.READ ? READ_THREADS : OTHER_THREADS;
    String name = "backup-" + lane.name().toLowerCase(Locale.ROOT) + "-";
    var factory = Thread.ofPlatform().daemon().name(name, 0).factory();
    var queue = new LinkedBlockingQueue<Runnable>();
    var pool = new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, SECONDS, queue, factory);
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
