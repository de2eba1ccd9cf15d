package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.LogFixture;
import io.dure.log.format.TxnMarker;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.LogSlice;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that giving up a range changes the outcome of no transaction, also in a copy of the log.
 */
class LostRangesTest {
  private static final String DIRECTORY = "orders-0";
  private static final int BATCHES = 60;

  private enum Outcome {
    COMMITTED,
    ABORTED,
    OPEN
  }

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

  static LongStream seeds() {
    return LongStream.range(0, 100);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void remainingRecordsKeepTheirOutcome(long seed) {
    var random = new Random(seed);
    write(random);
    Map<Long, Outcome> expected = outcomes(log);
    long from = 20L + random.nextInt(17);
    long end = from + 1 + random.nextInt(4);
    List<LogSlice> batches =
        LongStream.range(from, end).mapToObj(it -> log.read(it, 1, BATCHES)).toList();
    batches.forEach(it -> disk.flipBit(it.file().name(), it.position() + it.sizeBytes() - 1, 0));
    expected.keySet().removeIf(it -> it >= from && it < end);

    giveUp(from);

    assertThat(outcomes(log)).isEqualTo(expected);
    var copy = PartitionLog.open(new SimDisk(new SimRng(2)), DIRECTORY, LogSettings.DEFAULT);
    while (copy.endOffset() < BATCHES) {
      copy.append(log.readSpan(copy.endOffset(), 1 << 20, BATCHES));
    }
    assertThat(outcomes(copy)).isEqualTo(expected);
  }

  /** Writes three segments of 20 batches, with the transactions of three producers. */
  private void write(Random random) {
    Set<Integer> open = new HashSet<>();
    int[] sequences = new int[3];
    for (int i = 0; i < BATCHES; i++) {
      int producer = random.nextInt(3);
      ByteBuffer batch;
      if (random.nextBoolean() && open.remove(producer)) {
        var marker = new TxnMarker(producer, (short) 0, 0, random.nextBoolean(), (short) 0);
        batch = ControlBatch.of(marker, i);
      } else {
        open.add(producer);
        batch =
            new BatchBuilder()
                .add(Optional.empty(), Optional.of(new byte[10]), i)
                .buildTransactional(producer, (short) 0, sequences[producer]++);
      }
      log.appendAsLeader(batch, 1 + i / 15, 0);
      if (i % 20 == 19) {
        log.rollIfActive(i);
        LogFixture.flush(log);
      }
    }
  }

  private void giveUp(long offset) {
    LogRepair repair = log.repair();
    try (SegmentScrub scrub = repair.scrub(offset).orElseThrow()) {
      while (!scrub.isDone()) {
        scrub.work().ifPresent(repair::recordDamage);
      }
    }
    Damage damage = repair.damages().getFirst();
    LostRanges lost = repair.prepareLoss(List.of(damage), List.of());
    lost.run();
    var patch = repair.patch(damage, lost.batches(damage.from(), damage.end())).orElseThrow();
    SegmentRewrite rewrite = repair.prepareRewrite(List.of(patch)).orElseThrow();
    rewrite.run();
    assertThat(repair.replace(rewrite)).isTrue();
  }

  /** Returns the outcome of each record, as a consumer derives it from the aborted transactions. */
  private static Map<Long, Outcome> outcomes(PartitionLog log) {
    List<AbortedTxn> aborted = new ArrayList<>(log.abortedIn(0, BATCHES));
    Map<Long, Long> openFrom = new HashMap<>();
    log.producers().states().stream()
        .filter(it -> it.txnFirstOffset() >= 0)
        .forEach(it -> openFrom.put(it.producerId(), it.txnFirstOffset()));
    Set<Long> aborting = new HashSet<>();
    Map<Long, Outcome> outcomes = new TreeMap<>();
    for (long offset = 0; offset < BATCHES; ) {
      BatchCursor batch = log.read(offset, 1, BATCHES).cursor().seek(offset);
      while (!aborted.isEmpty() && aborted.getFirst().firstOffset() < batch.endOffset()) {
        aborting.add(aborted.removeFirst().producerId());
      }
      long producer = BatchFormat.producerId(batch.header(), batch.headerAt());
      if (BatchFormat.isControl(batch.header(), batch.headerAt())) {
        if (!ControlBatch.marker(batch.header(), batch.headerAt()).orElseThrow().commit()) {
          aborting.remove(producer);
        }
      } else if (batch.records() > 0) {
        boolean isOpen = offset >= openFrom.getOrDefault(producer, Long.MAX_VALUE);
        Outcome ended = aborting.contains(producer) ? Outcome.ABORTED : Outcome.COMMITTED;
        outcomes.put(offset, isOpen ? Outcome.OPEN : ended);
      }
      offset = batch.endOffset();
    }
    return outcomes;
  }
}
