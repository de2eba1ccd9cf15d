package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.LogFixture;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerState;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a long history without producers is not read to learn that it has none. */
class ReplayCostTest {
  private static final int HISTORY = 1_000;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final PartitionLog log =
      PartitionLog.open(
          disk,
          "t-0",
          Modified.of(LogSettings.DEFAULT)
              .with(LogSettings::segmentBytes, 600_000)
              .with(LogSettings::checkpointBytes, 10_000)
              .get());

  ReplayCostTest() {
    for (int i = 0; i < HISTORY; i++) {
      append(plain());
    }
  }

  private ByteBuffer plain() {
    return LogFixture.batch(1, 2_000, log.endOffset());
  }

  private ByteBuffer idempotent(int sequence) {
    return LogFixture.idempotent(plain(), 7, 0, sequence);
  }

  private void append(ByteBuffer batch) {
    log.appendAsLeader(batch, 1, 0);
    LogFixture.flush(log);
  }

  private int recordBytesRead() {
    return disk.files().stream()
        .filter(it -> it.endsWith(".log"))
        .mapToInt(it -> disk.bytesRead(it).cardinality())
        .sum();
  }

  @ParameterizedTest
  @ValueSource(strings = {"p", "i", "pi", "ip"})
  void truncationReadsOnlyAroundTheDroppedBatches(String dropped) {
    dropped.chars().forEach(kind -> append(kind == 'p' ? plain() : idempotent(0)));
    log.releaseIdleResources();

    log.truncateTo(HISTORY);

    assertThat(log.producers().isEmpty()).isTrue();
    assertThat(recordBytesRead()).isLessThan(50_000);
  }

  @Test
  void longUnreplicatedTailKeepsTheSnapshotBeforeIt() {
    for (int i = 0; i < 150; i++) {
      append(idempotent(i));
      log.producers().committedTo(Math.min(log.endOffset(), HISTORY + 100));
    }

    log.truncateTo(HISTORY + 100);

    assertThat(log.producers().states()).map(ProducerState::lastSequence).containsExactly(99);
    assertThat(recordBytesRead()).isLessThan(50_000);
  }

  @Test
  void droppedMarkerReopensTheTransactionOfAnEvictedProducer() {
    ByteBuffer batch = plain();
    LogFixture.transactional(batch, 7, 0, 0);
    append(batch);
    append(ControlBatch.of(new TxnMarker(7, (short) 0, 1, true, (short) 1), 0));
    log.producers().committedTo(log.endOffset()); // an unclean election can still drop the marker
    log.producers().evict(1, Long.MAX_VALUE);

    log.truncateTo(HISTORY + 1);

    assertThat(log.firstUnstable()).isEqualTo(HISTORY);
  }

  @Test
  void retentionDoesNotReadTheSegmentsBeforeTheFirstProducer() {
    append(idempotent(0));

    log.moveStart(700);

    assertThat(recordBytesRead()).isLessThan(50_000);
    assertThat(log.producersAtStart().hasRemaining()).isFalse();
  }
}
