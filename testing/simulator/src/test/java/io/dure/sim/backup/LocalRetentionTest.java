package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.LogFixture;
import io.dure.runtime.partition.api.Partitions.Locate;
import org.junit.jupiter.api.Test;

/** The retention of the local segments of a tiered log. */
class LocalRetentionTest extends TierScenario {
  @Test
  void oldLocalSegmentDoesNotExpireRemoteRecordsWithoutTimestamps() {
    create();
    site.configure("t", "retention.ms", "-1");
    for (long timestampMs : new long[] {-1, -1, -1, 5}) {
      long deadlineMs = site.cluster.scheduler().nowMs() + 1_000;
      partitionsOf(site.admin.awaitLeader(id()))
          .append(
              id(), LogFixture.batch(1, 200, timestampMs), -1, deadlineMs, Runnable::run, _ -> {});
      site.cluster.runForMs(100);
    }
    offload(3);

    site.configure("t", "retention.ms", "86400000");
    site.cluster.runForMs(2_000);

    assertThat(offsetOf(new Locate.Earliest())).isZero();
  }
}
