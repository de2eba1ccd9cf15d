package io.dure.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.demo.MachineSpeed.Limit;
import io.dure.cli.demo.MachineSpeed.Sample;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that time limits are extended by exactly the measured slowdown of the machine. */
class MachineSpeedTest {
  private static final long MS = 1_000_000;

  @Test
  void limitIsUnchangedOnIdleMachine() {
    Limit limit = MachineSpeed.limit(2_000, 0, List.of(sample(1, 8, 0), sample(2, 9, 1)));

    assertThat(limit).hasToString("at most 2,000");
    assertThat(limit.isMetBy(2_000)).isTrue();
    assertThat(limit.isMetBy(2_001)).isFalse();
  }

  @Test
  void limitIsExtendedBySlowdownDuringMeasurement() {
    List<Sample> samples = List.of(sample(1, 8, 0), sample(50, 20, 30), sample(60, 28, 5));

    Limit limit = MachineSpeed.limit(1_000, 50 * MS, samples);

    assertThat(limit.ms()).isEqualTo(3_030);
    assertThat(limit).hasToString("at most 3,030 (1,000 on an idle machine)");
  }

  @Test
  void limitIsUnchangedWithoutSamples() {
    assertThat(MachineSpeed.limit(1_000, 5, List.of()).ms()).isEqualTo(1_000);
  }

  private static Sample sample(long atMs, long tookMs, long lateMs) {
    return new Sample(atMs * MS, tookMs * MS, lateMs * MS);
  }
}
