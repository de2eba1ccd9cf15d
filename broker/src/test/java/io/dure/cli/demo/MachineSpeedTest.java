package io.dure.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.demo.MachineSpeed.Limit;
import io.dure.cli.demo.MachineSpeed.Sample;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that time limits grow with the measured slowdown of the machine, and no more than that. */
class MachineSpeedTest {
  private static final long MS = 1_000_000;

  @Test
  void onAnIdleMachineTheLimitIsTheOnePromised() {
    Limit limit = MachineSpeed.limit(2_000, 0, List.of(sample(1, 8, 0), sample(2, 9, 1)));

    assertThat(limit).hasToString("at most 2,000");
    assertThat(limit.holds(2_000)).isTrue();
    assertThat(limit.holds(2_001)).isFalse();
  }

  @Test
  void aBusyMachineIsCountedForWhileItWasBusy() {
    List<Sample> samples = List.of(sample(1, 8, 0), sample(50, 20, 30), sample(60, 28, 5));

    Limit limit = MachineSpeed.limit(1_000, 50 * MS, samples);

    assertThat(limit.ms()).isEqualTo(3_030);
    assertThat(limit).hasToString("at most 3,030 (1,000 on an idle machine)");
  }

  @Test
  void withoutAnythingMeasuredThePromiseStands() {
    assertThat(MachineSpeed.limit(1_000, 5, List.of()).ms()).isEqualTo(1_000);
  }

  private static Sample sample(long atMs, long tookMs, long lateMs) {
    return new Sample(atMs * MS, tookMs * MS, lateMs * MS);
  }
}
