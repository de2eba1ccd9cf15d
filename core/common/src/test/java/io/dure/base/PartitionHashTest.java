package io.dure.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntBinaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PartitionHashTest {
  private static final int TOPICS = 10;
  private static final int PARTITIONS = 10_000;

  @Test
  void partitionsOfLargeTopicsNeedFewProbesInAnImmutableSet() {
    var random = new Random(0);
    var topics =
        Stream.generate(() -> new TopicId(new UUID(random.nextLong(), random.nextLong())))
            .limit(TOPICS)
            .toList();

    long probes = probes((topic, index) -> new PartitionId(topics.get(topic), index).hashCode());

    assertThat(probes).isLessThan(2L * TOPICS * PARTITIONS);
  }

  @Test
  void partitionsOfTopicsWithSimilarNamesNeedFewProbesInAnImmutableSet() {
    long probes = probes((topic, index) -> PartitionHash.of("orders-" + topic, index));

    assertThat(probes).isLessThan(2L * TOPICS * PARTITIONS);
  }

  /** Counts the slots that are examined to fill a table like that of {@code Set.copyOf}. */
  private static long probes(IntBinaryOperator hash) {
    var taken = new BitSet();
    long probes = 0;
    for (int topic = 0; topic < TOPICS; topic++) {
      for (int index = 0; index < PARTITIONS; index++) {
        int first = Math.floorMod(hash.applyAsInt(topic, index), 2 * TOPICS * PARTITIONS);
        int free = taken.nextClearBit(first);
        taken.set(free);
        probes += free - first + 1;
      }
    }
    return probes;
  }
}
