package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.log.index.LogFiles;
import io.dure.log.segment.Segment;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecentAppendsTest {
  @Test
  void findsExactlyTheAppendsWithinBothLimitsWhileTheRingGrows() {
    var recent = new RecentAppends(1_000);
    Segment segment = Segment.empty(LogFiles.standalone(new SimDisk(new SimRng(1)), "log"), 0);
    List<Integer> positions = new ArrayList<>();
    int end = 0;
    for (int offset = 0; offset < 300; offset++) {
      int size = Math.max(10, 1_500 / (offset + 1));
      recent.add(
          new BatchSpan(
              ByteBuffer.allocate(size),
              offset,
              offset + 1,
              List.of(new EpochHistory.Entry(0, offset))),
          segment,
          end);
      positions.add(end);
      end += size;

      for (int each = 0; each <= offset; each++) {
        boolean isKept = end - positions.get(each) <= 1_000 && offset - each < 64;
        assertThat(recent.startingAt(each).map(RecentAppends.Entry::position))
            .isEqualTo(Optional.of(positions.get(each)).filter(_ -> isKept));
      }
    }
  }
}
