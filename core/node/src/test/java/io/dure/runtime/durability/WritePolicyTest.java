package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the policy against devices whose rate depends on how many of 100 logs write directly. */
class WritePolicyTest {
  private static final int TICK_MS = 50;

  private final WritePolicy policy = new WritePolicy(110);
  private final List<DirectPermit> logs =
      Stream.generate(() -> new DirectPermit(policy)).limit(100).toList();
  private long nowMs;

  /** Returns the mean number of logs with a permit. */
  private double run(int seconds, double writeMs, IntToDoubleFunction megabytesPerSecond) {
    var held = new IntSummaryStatistics();
    for (long endMs = nowMs + seconds * 1_000L; nowMs < endMs; nowMs += TICK_MS) {
      int direct = (int) logs.stream().filter(DirectPermit::isHeld).count();
      held.accept(direct);
      int bytes = (int) (megabytesPerSecond.applyAsDouble(direct) * 1_000 * TICK_MS / logs.size());
      logs.forEach(it -> it.onAppended(bytes, true));
      policy.onTick(nowMs, writeMs);
    }
    return held.getAverage();
  }

  /** A volume of 125 MB/s, with direct writes of 50 KB. */
  private static IntToDoubleFunction volume(int writesPerSecond) {
    return direct -> Math.min(125 / (2 - direct / 100.0), writesPerSecond * 5.0 / (direct + 1));
  }

  @ParameterizedTest
  @CsvSource({"100000, 100", "1500, 75", "100, 0"})
  void findsTheFastestMixWithinSecondsAndKeepsIt(int writesPerSecond, int best) {
    run(15, 30, volume(writesPerSecond));

    assertThat(run(600, 30, volume(writesPerSecond))).isBetween(best - 2.0, best + 2.0);
  }

  @Test
  void triesNothingWhileWritesDoNotQueue() {
    run(1, 2, volume(100));

    assertThat(run(600, 2, volume(100))).isEqualTo(100);
  }

  @Test
  void writesEachByteOnceAgainWhenTheLoadFalls() {
    run(600, 30, volume(100));
    run(300, 2, _ -> 3);

    assertThat(run(60, 2, _ -> 3)).isEqualTo(100);
  }

  @Test
  void quietLogLeavesItsPermitToAnother() {
    run(10, 30, volume(1_500));
    var other = new DirectPermit(policy);
    other.onAppended(1, true);
    assertThat(other.isHeld()).isFalse();

    logs.getLast().onTick(nowMs);
    logs.getLast().onTick(nowMs + DirectPermit.IDLE_MS);
    other.onAppended(1, true);

    assertThat(other.isHeld()).isTrue();
  }

  @Test
  void permitsDoNotExceedTheCapacityOfTheCaches() {
    assertThat(IntStream.range(0, 500).filter(_ -> policy.updatePermit(false, true))).hasSize(110);
  }
}
