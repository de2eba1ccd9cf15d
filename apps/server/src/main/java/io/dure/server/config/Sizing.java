package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.NetworkKeys;
import io.dure.config.StorageKeys;
import java.util.Map;
import java.util.Optional;

/**
 * The threads and caches of a broker, as chosen from its machine and its settings. Only the event
 * loops are started at once; other threads and the cache are created when they are first needed.
 *
 * <p>There are two flush threads per event loop, between 16 and 64, and a quarter as many that open
 * logs. Compaction, scrubbing and deletion have one thread per two loops, between 2 and 16. Other
 * threads exist only while they have work: one per processor and at most one per 128 MiB of heap to
 * validate large batches, and one for oversized ones; 44 for the backup; and 8 for each link to a
 * mirror's source.
 *
 * @param flushThreads the maximum number of concurrent blocking flushes
 * @param backgroundThreads the maximum number of threads for compaction, scrubbing and deletion
 * @param tailCacheBytes the size of the tail caches of all event loops together
 * @param tailCacheGrows whether they may also borrow the machine's free memory
 * @param warning explains a number of loops that differs from the setting or leaves processors idle
 */
public record Sizing(
    Machine machine,
    int loops,
    int flushThreads,
    int backgroundThreads,
    long tailCacheBytes,
    boolean tailCacheGrows,
    Optional<String> warning) {
  private static final long MIB = 1 << 20;

  /** The caches of a loop are fractions of its part of the heap, and are useless if it is less. */
  private static final long MIN_HEAP_PER_LOOP = 32 * MIB;

  private static final int KAFKA_NETWORK_THREADS = 3;
  private static final String KAFKA_IO_THREADS = "num.io.threads";

  /** The resources of a process. The JVM applies the limits of a container to both. */
  public record Machine(int processors, long heapBytes) {
    static Machine ofThisProcess() {
      return new Machine(
          Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory());
    }

    /** Leaves half of the processors to the kernel, the other threads and the collector. */
    int defaultLoops() {
      return Math.clamp(Math.min(processors / 2, heapBytes / MIN_HEAP_PER_LOOP), 1, 1_024);
    }
  }

  static Sizing choose(Machine machine, Map<String, String> given) throws ConfigException {
    int fitting = machine.defaultLoops();
    int loops =
        given.containsKey(NetworkKeys.LOOPS.key()) ? NetworkKeys.LOOPS.read(given) : fitting;
    Optional<String> warning = Optional.empty();
    if (loops < fitting && loops == KAFKA_NETWORK_THREADS && given.containsKey(KAFKA_IO_THREADS)) {
      loops = fitting;
      warning =
          Optional.of(
              ("using %d event loops instead of num.network.threads=3, which is Kafka's default:"
                      + " the loops also do the work of Kafka's I/O threads. To run exactly 3"
                      + " loops, remove num.io.threads")
                  .formatted(loops));
    } else if (loops <= fitting / 2) {
      warning =
          Optional.of(
              ("num.network.threads=%d leaves most of the %d processors idle, because the event"
                      + " loops also do the work of Kafka's I/O threads; remove the setting to run"
                      + " %d loops")
                  .formatted(loops, machine.processors(), fitting));
    }
    long tailCacheBytes = StorageKeys.TAIL_CACHE_BYTES.read(given);
    boolean tailCacheGrows = tailCacheBytes < 0;
    if (tailCacheGrows) {
      tailCacheBytes = Math.min(machine.heapBytes() / 4, Math.max(384, 64L * loops) * MIB);
    }
    // Flush threads wait for the device, so even one loop needs several. With two background
    // threads, a long compaction does not delay the removal of deleted logs.
    return new Sizing(
        machine,
        loops,
        Math.clamp(2L * loops, 16, 64),
        Math.clamp(loops / 2, 2, 16),
        tailCacheBytes,
        tailCacheGrows,
        warning);
  }

  /** Returns the line for the broker's log. */
  public String summary() {
    return ("processors: %d, heap: %d MiB, event loops: %d, flush threads: %d, background"
            + " threads: %d, tail cache: %d MiB%s")
        .formatted(
            machine.processors(),
            machine.heapBytes() / MIB,
            loops,
            flushThreads,
            backgroundThreads,
            tailCacheBytes / MIB,
            tailCacheGrows ? " and free memory" : "");
  }
}
