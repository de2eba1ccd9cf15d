package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskException;
import io.dure.base.Modified;
import io.dure.log.files.FileRemover;
import io.dure.log.files.LoadNeeded;
import io.dure.log.files.Loader;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.LogFixture;
import io.dure.log.format.TxnMarker;
import io.dure.log.index.IndexCache;
import io.dure.log.index.LogFiles;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.TimedOffset;
import io.dure.log.settings.LogSettings;
import io.dure.memory.MemoryBudget;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares reads with a model while the log changes during their loads, its index files are
 * damaged, and the cache holds only a few pages.
 */
class IndexesOnDiskTest {
  private static final int CACHE_BYTES = 64 << 10;

  /** A batch of one record, whose offset is its index. The producer is 0 outside transactions. */
  private record Entry(long timestampMs, int producer, boolean isMarker) {}

  private final List<Entry> model = new ArrayList<>();
  private SimRng rng = new SimRng(0);
  private final SimDisk disk = new SimDisk(new SimRng(1));
  private LogSettings settings =
      Modified.of(LogSettings.DEFAULT)
          .with(LogSettings::segmentBytes, 200_000)
          .with(LogSettings::indexIntervalBytes, 0)
          .with(LogSettings::checkpointBytes, 30_000)
          .get();
  private MemoryBudget budget = new MemoryBudget(CACHE_BYTES);
  private PartitionLog log = open();
  private int loads;

  private PartitionLog open() {
    budget = new MemoryBudget(CACHE_BYTES);
    return PartitionLog.open(
        new LogFiles(
            disk, "t-0", new FileRemover.Immediate(disk), new IndexCache(CACHE_BYTES, budget::add)),
        settings,
        0,
        -1);
  }

  private int below(long bound) {
    return (int) rng.between(0, bound - 1);
  }

  private void append(int count) {
    int order = below(3);
    for (int i = 0; i < count; i++) {
      long timestampMs = order == 0 ? 7 : model.size() + (order == 1 ? 0 : below(3_000));
      // The transactions of the last producer span many others.
      int producer = rng.chance(2) ? 3 : below(3);
      boolean isMarker = log.producers().inTransaction(producer, (short) 0);
      ByteBuffer batch = LogFixture.batch(1, 1, timestampMs);
      if (isMarker) {
        batch =
            ControlBatch.of(new TxnMarker(producer, (short) 0, 1, false, (short) 1), timestampMs);
      } else if (producer > 0) {
        LogFixture.transactional(batch, producer, 0, 0);
      }
      log.appendAsLeader(batch, 1, 0);
      model.add(new Entry(timestampMs, producer, isMarker));
    }
    log.producers().committedTo(log.endOffset());
    LogFixture.flush(log);
  }

  private void truncate(int end) {
    log.truncateTo(end);
    model.subList(end, model.size()).clear();
  }

  /**
   * Repeats a read until it needs no load. The records from {@code stable} on change in between.
   */
  private <T> T deferred(int stable, Supplier<T> read) {
    Loader loader = log.files().loader();
    for (int attempt = 0; attempt < 200; attempt++) {
      try {
        return loader.deferring(read);
      } catch (LoadNeeded needed) {
        loads++;
        try {
          do {
            change(stable);
          } while (!needed.load().step());
          change(stable);
          needed.load().complete();
        } catch (DiskException e) {
          loader.onFailure(needed.load(), e);
        }
      }
    }
    throw new AssertionError("the read does not end");
  }

  private void change(int stable) {
    if (stable < model.size() && rng.chance(50)) {
      truncate(Math.max(stable, model.size() - below(300)));
    }
    if (stable < model.size() && rng.chance(100)) {
      append(below(100));
    }
  }

  private List<Long> abortMarkersOf(int from, int end) {
    Map<Integer, Integer> begun = new HashMap<>();
    SortedMap<Integer, Long> markers = new TreeMap<>();
    for (int i = 0; i < model.size(); i++) {
      Entry entry = model.get(i);
      if (!entry.isMarker()) {
        begun.put(entry.producer(), i);
      } else if (i >= from && begun.get(entry.producer()) < end) {
        markers.put(begun.get(entry.producer()), (long) i);
      }
    }
    return List.copyOf(markers.values());
  }

  private Optional<TimedOffset> firstAtOrAfter(long timestampMs, int end) {
    return IntStream.range((int) log.startOffset(), end)
        .mapToObj(i -> new TimedOffset(i, model.get(i).timestampMs()))
        .filter(it -> it.timestampMs() >= timestampMs)
        .findFirst();
  }

  private void checkReads() {
    int start = (int) log.startOffset();
    int from = start + below(model.size() - start);
    int end = from + 1 + below(model.size() - from);
    assertThat(deferred(end, () -> log.read(from, 1, end)).from()).isEqualTo(from);
    assertThat(deferred(end, () -> log.abortedIn(from, end)))
        .map(AbortedTxn::lastOffset)
        .isEqualTo(abortMarkersOf(from, end));
    int limited =
        abortMarkersOf(from, end).stream()
            .sorted()
            .skip(99)
            .findFirst()
            .map(it -> Math.min(end, it.intValue() + 1))
            .orElse(end);
    assertThat(deferred(end, () -> log.abortedIn(from, end, 100)))
        .map(AbortedTxn::lastOffset)
        .isEqualTo(abortMarkersOf(from, limited));
    TimeLookup lookup = log.lookup(end);
    assertThat(deferred(end, () -> lookup.firstAtOrAfter(from)))
        .isEqualTo(firstAtOrAfter(from, end));
    long largestMs =
        model.subList(start, end).stream().mapToLong(Entry::timestampMs).max().orElseThrow();
    assertThat(deferred(end, lookup::largest)).isEqualTo(firstAtOrAfter(largestMs, end));
    assertThat(budget.usedBytes()).isLessThan(CACHE_BYTES);
  }

  private void damageAnIndex() {
    List<String> indexes =
        disk.files().stream()
            .filter(it -> it.endsWith("index") && disk.contents(it).length > 0)
            .toList();
    if (indexes.isEmpty()) {
      return;
    }
    String name = indexes.get(below(indexes.size()));
    int position = below(disk.contents(name).length);
    switch (below(3)) {
      case 0 -> disk.lose(name);
      case 1 -> disk.truncate(name, position);
      default ->
          disk.overwrite(
              name, position, new byte[Math.min(512, disk.contents(name).length - position)]);
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, 2 * Long.getLong("sim.seeds", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void readsMatchTheModel(long seed) {
    rng = new SimRng(seed);
    for (int round = 0; round < 12; round++) {
      append(1 + below(2_000));
      long size = model.size() - log.startOffset();
      switch (below(5)) {
        case 0 -> truncate(model.size() - below(size));
        case 1 -> log.moveStart(log.startOffset() + below(size) / 3);
        default -> {
          disk.crash();
          damageAnIndex();
          log = open();
        }
      }
      for (int i = 0; i < 4; i++) {
        checkReads();
      }
    }
    assertThat(loads).isGreaterThan(50);
  }

  @Test
  void readersOfDifferentSegmentsKeepTheirPages() {
    append(12_000);
    log.close();
    log = open();

    for (int i = 1; i < 200; i++) {
      for (long offset : List.of(i, 6_000 + i)) {
        assertThat(deferred(Integer.MAX_VALUE, () -> log.read(offset, 1, 12_000)).from())
            .isEqualTo(offset);
      }
    }

    assertThat(loads).as("two openings, and at most two pages each").isBetween(4, 6);
  }

  @Test
  void largestTimestampsAreStored() {
    append(12_000);
    log.close();
    log = open();
    assertThat(log.lookup(12_000).firstAtOrAfter(Long.MAX_VALUE)).isEmpty();
    log.close();

    log = open();
    assertThat(deferred(Integer.MAX_VALUE, () -> log.lookup(12_000).firstAtOrAfter(Long.MAX_VALUE)))
        .isEmpty();

    assertThat(loads).isZero();
  }
}
