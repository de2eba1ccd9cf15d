package io.dure.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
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

  private void append(ByteBuffer batch) {
    var run = new BatchRun(log.end());
    run.add(batch, batch.position());
    log.transactions().onBatch(batch, batch.position());
    log.append(run, 0);
  }
}
