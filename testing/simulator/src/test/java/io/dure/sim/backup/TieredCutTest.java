package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.rpc.BackupRequest;
import org.junit.jupiter.api.Test;

/** Changes of a remote range while a restore point is taken. */
class TieredCutTest extends TierScenario {
  private long requestPointAndPauseAt(Class<?> step) {
    site.pause((_, request) -> step.isInstance(request));
    long requestedMs = site.requestPoint();
    site.awaitPause();
    return requestedMs;
  }

  @Test
  void recordsThatLeaveTheDisksJustBeforeThePinStayInThePoint() {
    createOffloaded();
    site.produce("t", "k=4", "k=5");
    site.point();
    long requestedMs = requestPointAndPauseAt(BackupRequest.Pin.class);
    assertThat(range().end()).isLessThan(5);
    site.await("the offload", () -> localStart(leader) == 5);
    site.step();

    StoredPoint point = site.awaitPoint(requestedMs);
    assertThat(point.range("t", 0).start()).isEqualTo(5);
    assertThat(point.logStart(id())).hasValue(0L);
  }

  @Test
  void deletionAfterThePinDoesNotChangeThePoint() {
    createOffloaded();
    long requestedMs = requestPointAndPauseAt(BackupRequest.Release.class);
    site.deleteRecords("t", 2);
    site.resume();

    assertThat(site.awaitPoint(requestedMs).logStart(id())).hasValue(0L);
  }
}
