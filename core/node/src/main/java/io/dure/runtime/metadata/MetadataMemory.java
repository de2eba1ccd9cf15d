package io.dure.runtime.metadata;

import io.dure.memory.Budget;
import io.dure.memory.Reservation;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataSize;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.loop.Loop;

/**
 * Reports the size of the committed metadata on this node, at most once a second. Accessed only
 * from the metadata loop.
 */
public final class MetadataMemory {
  private static final long DELAY_MS = 1_000;

  private final Loop loop;
  private final Reservation memory;
  private ClusterImage newest = ClusterImage.EMPTY;
  private boolean scheduled;

  public MetadataMemory(LoopContext context) {
    this.loop = context.loop();
    this.memory = new Reservation(context.memory().of(Budget.METADATA));
  }

  public void onImage(ClusterImage image) {
    newest = image;
    if (!scheduled) {
      scheduled = true;
      loop.schedule(DELAY_MS, this::report);
    }
  }

  private void report() {
    scheduled = false;
    memory.resize(MetadataSize.of(newest));
  }
}
