package io.dure.runtime.tail;

import io.dure.base.Clock;
import io.dure.base.Disk;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.settings.DirectSettings;
import io.dure.runtime.storage.SpareMemory;
import io.dure.sim.SimLoop;
import io.dure.sim.SimScheduler;

/** Creates tail caches whose background work runs at once. */
public final class TailCaches {
  private static final FlushQueue IMMEDIATE =
      (work, owner, done) -> {
        work.run();
        owner.execute(done);
      };

  private TailCaches() {}

  public static TailCache fixed(Disk disk, int chunkBytes, int chunks) {
    return of(disk, chunkBytes, chunkBytes, chunks, SpareMemory.NONE, new SimScheduler());
  }

  static TailCache of(
      Disk disk,
      int chunkBytes,
      int maxChunkBytes,
      int chunks,
      SpareMemory spare,
      SimScheduler time) {
    var clock =
        new Clock() {
          @Override
          public long nowMs() {
            return time.nowMs();
          }

          @Override
          public long wallMs() {
            return nowMs();
          }
        };
    var pool = new ChunkPool(chunkBytes, spare, new SimLoop(time), clock, IMMEDIATE);
    var settings = new DirectSettings(0, chunkBytes, maxChunkBytes);
    return new TailCache(disk, settings, (long) chunks * chunkBytes, pool, IMMEDIATE);
  }
}
