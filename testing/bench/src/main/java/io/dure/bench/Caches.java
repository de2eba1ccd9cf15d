package io.dure.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Removes records from the brokers' caches, so that a consumer reads them from the disk. */
final class Caches {
  /** Dure's tail cache keeps records for a minute, and examines them once a second. */
  private static final Duration TAIL_CACHE_EXPIRY = Duration.ofSeconds(63);

  private Caches() {}

  /** Waits until the records that have been written so far are at most in the page cache. */
  static void awaitExpiry(Cluster cluster) throws InterruptedException {
    if (cluster.system() == Cluster.System.DURE) {
      Thread.sleep(TAIL_CACHE_EXPIRY);
    }
  }

  /** Drops the brokers' large files from the page cache, which needs no privileges. */
  static void evictPages(Cluster cluster) throws IOException, InterruptedException {
    Leftovers.sync();
    var command = new ArrayList<>(List.of("find", cluster.directory().toString(), "-type", "f"));
    command.addAll(List.of("-size", "+1M", "-exec", "dd", "if={}", "iflag=nocache", "count=0"));
    command.addAll(List.of("status=none", ";"));
    new ProcessBuilder(command).inheritIO().start().waitFor();
    Leftovers.await();
  }
}
