package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.SimLoop;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournalRoundsTest {
  @Test
  void onlyWritesThatFollowARecentRoundWaitAndTheyStartTogether() {
    var time = new SimScheduler();
    var loop = new SimLoop(time);
    var rounds = new JournalRounds(loop, () -> time.nowMs() * 1_000_000, () -> 10_000_000);
    long originMs = time.nowMs();
    List<Long> startedMs = new ArrayList<>();

    for (long ms : List.of(100L, 102L, 107L, 200L)) {
      loop.schedule(ms, () -> rounds.add(() -> startedMs.add(time.nowMs() - originMs)));
    }
    time.runForMs(300);

    assertThat(startedMs).containsExactly(100L, 110L, 110L, 200L);
  }
}
