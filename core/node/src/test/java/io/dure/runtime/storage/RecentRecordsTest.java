package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.memory.MemoryBudget;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentRecordsTest {
  @Test
  void droppingRecordsReleasesThemAndTheirMergedCopy() {
    var budget = new MemoryBudget(1_000);
    var recent = new RecentRecords(budget);
    for (int offset = 0; offset < 3; offset++) {
      var epochs = List.of(new EpochHistory.Entry(0, offset));
      recent.add(new BatchSpan(ByteBuffer.allocate(100), offset, offset + 1, epochs));
    }
    assertThat(recent.read(0, 200, 3).map(BatchSpan::end)).contains(2L);

    recent.dropBefore(2);

    assertThat(recent.read(1, 100, 3)).isEmpty();
    assertThat(recent.read(2, 100, 3)).isPresent();
    assertThat(budget.fitsOrIsEmpty(850)).isTrue();
    assertThat(budget.fitsOrIsEmpty(950)).isFalse();
  }
}
