package io.dure.sim.mirror;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceLink;
import io.dure.sim.SimScheduler;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/** The responses that one process has received from the source. */
final class Contacts {
  private final SimScheduler scheduler;
  private final Map<Endpoint, Long> lastFetchesUs = new HashMap<>();

  /** By the millisecond of a response, the time of the fetch that it may have completed. */
  private final Map<Long, Long> fetchesUs = new HashMap<>();

  private long lastMs;

  Contacts(SimScheduler scheduler) {
    this.scheduler = scheduler;
    this.lastMs = scheduler.nowMs();
  }

  /** A fetch by name is complete only when the same broker has returned its metadata. */
  void onResponse(Endpoint broker, SourceLink.Channel channel, ApiKeys api, long sentUs) {
    lastMs = scheduler.nowMs();
    if (channel == SourceLink.Channel.COPY) {
      lastFetchesUs.put(broker, sentUs);
    }
    if (channel == SourceLink.Channel.COPY || api == ApiKeys.METADATA) {
      fetchesUs.merge(lastMs, lastFetchesUs.getOrDefault(broker, sentUs), Math::min);
    }
  }

  long silenceMs() {
    return scheduler.nowMs() - lastMs;
  }

  /** Returns the earliest time that a contact of this age can describe. */
  long earliestUs(long ageMs) {
    long atMs = scheduler.nowMs() - ageMs;
    return Math.min(1_000 * atMs, fetchesUs.getOrDefault(atMs, Long.MAX_VALUE));
  }
}
