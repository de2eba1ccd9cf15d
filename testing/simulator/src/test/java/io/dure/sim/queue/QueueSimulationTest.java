package io.dure.sim.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dure.sim.Seeds;
import io.dure.sim.Trace;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Under any faults of complete nodes, a share group completes every record, in key order. */
class QueueSimulationTest {
  private static final int SOAK_SEEDS = 20;

  /** A seed with key order and few workers. */
  private static final long SMALL_BUDGET_SEED = 2;

  /** A seed with more records than the neighbor completes. */
  private static final long BACKLOG_SEED = 4;

  private final QueueSimulation simulation = new QueueSimulation();

  @Test
  @Tag("seeds")
  void shareGroupKeepsItsGuaranteesForEverySeed() {
    Seeds.fromProperties(SOAK_SEEDS)
        .limit(Seeds.scaled(SOAK_SEEDS))
        .forEach(seed ->
            assertThatCode(() -> simulation.run(seed, Trace.DISCARD))
                .as("./dev sim --level queues --seed %d", seed)
                .doesNotThrowAnyException());
  }

  /** Some leader has two partitions, which must take turns, and reads a few records at a time. */
  @Test
  @Tag("slow")
  void partitionsThatDoNotFitAtOnceCompleteEveryRecord() {
    assertThatCode(() -> new QueueWorld(SMALL_BUDGET_SEED, Trace.DISCARD, 6, 9_000, false).run())
        .doesNotThrowAnyException();
  }

  /** The budget holds one share-partition, and the neighbor always has a lock. */
  @Test
  @Tag("slow")
  void busyNeighborDoesNotStopTheGroup() {
    assertThatCode(() -> new QueueWorld(BACKLOG_SEED, Trace.DISCARD, 1, 9_000, true).run())
        .doesNotThrowAnyException();
  }

  @Test
  @Tag("soak")
  void sameSeedProducesSameTrace() {
    for (long seed = 0; seed < 2; seed++) {
      var first = new ArrayList<String>();
      var second = new ArrayList<String>();
      simulation.run(seed, first::add);
      simulation.run(seed, second::add);
      assertThat(second).hasSizeGreaterThan(100).isEqualTo(first);
    }
  }
}
