package io.dure.runtime.tail;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class RegionTest {
  private final Region region = new Region(ByteBuffer.allocate(10), 1, 0);

  @Test
  void runsStartAtMultiplesOfTheirLengthAndSmallOnesFillTheGaps() {
    assertThat(region.take(1)).isZero();
    assertThat(region.take(4)).isEqualTo(4);
    assertThat(region.take(2)).isEqualTo(2);
    assertThat(region.take(1)).isEqualTo(1);
    assertThat(region.take(4)).isNegative();
    assertThat(region.freeSlots()).isEqualTo(2);
  }

  @Test
  void freedRunsJoin() {
    for (int i = 0; i < 10; i++) {
      region.take(1);
    }
    region.free(1, 1);
    region.free(2, 1);
    assertThat(region.take(2)).isNegative();
    region.free(3, 1);
    assertThat(region.take(2)).isEqualTo(2);
  }
}
