package io.dure.runtime.metadata;

import io.dure.base.MemoryShare;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataSize;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.MemoryAccounts;

/**
 * Reports the size of the committed metadata on this node, at most once a second. Accessed only
 * from the metadata loop.
 */
public final class MetadataMemory {
  private static final long DELAY_MS = 1_000;

  private final Loop loop;
  private final MemoryAccounts accounts;
  private ClusterImage newest = ClusterImage.EMPTY;
  private boolean scheduled;

  public MetadataMemory(LoopContext context) {
    this.loop = context.loop();
    this.accounts = context.memory();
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
    accounts.add(
        MemoryShare.METADATA, MetadataSize.of(newest) - accounts.used(MemoryShare.METADATA));
  }
}
