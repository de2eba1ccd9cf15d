package io.dure.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CopyLogTest {
  private final CopyLog log = new CopyLog();

  @Test
  void committedRecordsWithoutTransactionsAreStableWhileLaterOnesAreNotCommitted() {
    append(Batches.data(0, 1, "a=1", "b=1"));
    append(Batches.data(2, 1, "c=1"));
    log.onCommitted(2);

    assertThat(log.lastStable()).isEqualTo(2);
  }

  @Test
  void transactionIsStableOnlyOnceItsMarkerIsCommitted() {
    append(Batches.transactional(0, 1, 7, "a=1", "b=1"));
    log.onCommitted(2);
    append(Batches.marker(2, 1, 7, true));
    append(Batches.data(3, 1, "c=1"));
    assertThat(log.lastStable()).isZero();

    log.onCommitted(3);
    assertThat(log.lastStable()).isEqualTo(3);
  }

  @Test
  void laterMarkerDoesNotLowerTheLastStableOffset() {
    append(Batches.data(0, 1, "a=1", "b=1"));
    log.onCommitted(2);
    append(Batches.transactional(2, 1, 7, "c=1"));
    append(Batches.marker(3, 1, 7, true));

    assertThat(log.lastStable()).isEqualTo(2);
  }

  @Test
  void eachCommittedMarkerCountsWhileLaterOnesAreNotCommitted() {
    for (int offset = 0; offset < 6; offset += 2) {
      append(Batches.transactional(offset, 1, 7, "a=1"));
      append(Batches.marker(offset + 1, 1, 7, true));
    }
    for (int offset = 2; offset <= 6; offset += 2) {
      log.onCommitted(offset);
      assertThat(log.lastStable()).isEqualTo(offset);
    }
  }

  @Test
  void markerThatIsLoadedAgainCountsOnlyOnceItIsCommitted() {
    append(Batches.data(0, 1, "a=1"));
    append(Batches.transactional(1, 1, 7, "b=1"));
    log.onCommitted(2);
    append(Batches.marker(2, 1, 7, true));

    log.reset(0, 3, List.of(), Optional.empty());
    log.onCommitted(2);
    assertThat(log.lastStable()).isEqualTo(1);

    log.onCommitted(3);
    assertThat(log.lastStable()).isEqualTo(3);
  }

  private void append(ByteBuffer batch) {
    var run = new BatchRun(log.end());
    run.add(batch, batch.position());
    log.transactions().onBatch(batch, batch.position());
    log.append(run, 0);
  }
}
