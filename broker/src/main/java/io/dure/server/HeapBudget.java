package io.dure.server;

import io.dure.base.MemoryBudget;
import io.dure.base.MemoryShare;
import io.dure.config.NetworkKeys;
import io.dure.server.config.Config;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the memory budget of this broker from its heap size and settings. */
final class HeapBudget {
  private static final Logger LOG = LoggerFactory.getLogger(HeapBudget.class);

  private HeapBudget() {}

  static MemoryBudget of(Config config, long heapBytes) {
    MemoryBudget budget = MemoryBudget.ofHeap(heapBytes);
    long requestBytes = config.get(NetworkKeys.QUEUED_REQUEST_BYTES);
    if (requestBytes < 0) {
      return budget;
    }
    if (requestBytes > heapBytes / 3) {
      LOG.warn(
          "queued.max.request.bytes={} is more than a third of the heap ({} bytes), so"
              + " requests can exhaust the heap; remove the setting or increase the heap size"
              + " (docs/sizing.md)",
          requestBytes,
          heapBytes);
    }
    return budget.with(MemoryShare.REQUESTS, requestBytes);
  }
}
