package io.dure.share.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LastOffsetsTest {
  @Test
  void behavesLikeAMapWhileItGrowsAndShrinks() {
    var random = new SplittableRandom(1);
    var table = new LastOffsets(5);
    Map<Long, Long> expected = new HashMap<>();
    for (long offset = 0; offset < 40_000; offset++) {
      long key = random.nextLong(500);
      boolean isShrinking = offset / 5_000 % 2 == 1;
      if (random.nextInt(50) < (isShrinking ? 1 : 40)) {
        assertThat(table.put(key, offset)).isEqualTo(expected.getOrDefault(key, LastOffsets.NONE));
        expected.put(key, offset);
      } else if (expected.remove(key) != null) {
        table.remove(key);
      }
    }
    assertThat(table.sizeBytes()).isLessThan(16 * 200);
  }
}
