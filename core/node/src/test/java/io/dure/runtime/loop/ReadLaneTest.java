package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadLaneTest {
  @Test
  void requestWithOneReadDoesNotWaitForAllReadsOfAnother() {
    var queue = new ArrayDeque<Runnable>();
    FlushQueue threads = (work, _, done) -> queue.addAll(List.of(work, done));
    List<String> reads = new ArrayList<>();
    var wide = new ReadLane();
    for (int i = 0; i < 800; i++) {
      wide.submit(threads, () -> reads.add("wide"), Runnable::run, () -> {});
    }
    new ReadLane().submit(threads, () -> reads.add("narrow"), Runnable::run, () -> {});
    while (!queue.isEmpty()) {
      queue.remove().run();
    }
    assertThat(reads).hasSize(801).element(ReadLane.MAX_SUBMITTED).isEqualTo("narrow");
  }
}
