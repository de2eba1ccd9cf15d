package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code backup create --full} on a tiered topic. */
@Tag("slow")
class FullPointsTest extends SweepScenario {
  private void takeFullPoints(int count) {
    create("k=0");
    for (int i = 1; i <= count; i++) {
      site.produce("t", "k=" + i);
      site.awaitPoint(site.requestPoint(true, false));
      offload(i);
    }
  }

  @Test
  void repeatedFullPointsDoNotExhaustTheSeriesOfARange() {
    takeFullPoints(15);

    assertThat(range().spans()).hasSize(10);
    assertThat(values("t", 0)).hasSize(16);
  }

  @Test
  void corruptChunkIsReplacedAlthoughTheRangeHasManySeries() {
    takeFullPoints(12);
    site.configure("t", "local.retention.bytes", "-2");
    site.produce("t", "k=13");
    site.point();
    objects().get(urlOf("t", "13-14"))[30] ^= 1;

    StoredPoint point = site.awaitPoint(site.requestPoint(true, false));

    assertThat(ScriptedCluster.valuesIn(point, "t")).containsExactly("12", "13");
  }
}
