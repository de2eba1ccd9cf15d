package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.memory.MemoryBudget;
import io.dure.runtime.loop.ManualFlushes;
import io.dure.runtime.settings.JournalSettings;
import io.dure.sim.Seeds;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JournalTest {
  private static final JournalSettings SMALL = new JournalSettings(20_000, 1, 10_000);
  private static final int LOGS = 3;

  private final ManualFlushes flushes = new ManualFlushes();

  private static PartitionId log(int index) {
    return new PartitionId(new TopicId(new UUID(7, 9)), index);
  }

  /**
   * One process of a node, with the marks of its logs and the entries that the journal has
   * confirmed.
   */
  private final class NodeProcess {
    private final Journal journal;
    private final long[] marks = new long[LOGS];
    private final Map<Integer, List<Integer>> confirmed = new HashMap<>();
    private int files;

    NodeProcess(SimDisk disk) {
      journal = Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited());
      journal.forgetIf(_ -> true);
      flushes.runAll();
      assertThat(journal.isOpen()).isTrue();
      for (int i = 0; i < LOGS; i++) {
        marks[i] = journal.newMark();
        confirmed.put(i, new ArrayList<>());
      }
    }

    void add(int log, int value, int bytes) {
      journal.add(
          log(log),
          marks[log],
          value + 1,
          List.of(ByteBuffer.allocate(bytes).putInt(0, value)),
          new DirectLoop(),
          file -> {
            if (file.isPresent()) {
              confirmed.get(log).add(value);
              files = file.getAsInt();
            }
          });
    }
  }

  private static List<Integer> values(Journal journal, int log, long mark) {
    return journal
        .recovered(log(log), mark, 0)
        .orElseThrow()
        .map(bytes -> bytes.getInt(bytes.position()))
        .toList();
  }

  @Test
  void hasNoRoomWhileAFileOfEntriesWaits() {
    var process = new NodeProcess(new SimDisk(new SimRng(1)));
    process.add(0, 0, 10_000);
    assertThat(process.journal.hasRoom()).isTrue();
    process.add(1, 0, 10_000);
    assertThat(process.journal.hasRoom()).isFalse();

    flushes.runAll();

    assertThat(process.journal.hasRoom()).isTrue();
  }

  @Test
  void fileWithANameOfTwoDigitsIsRecovered() {
    var disk = new SimDisk(new SimRng(1));
    var process = new NodeProcess(disk);
    process.add(0, 7, 700);
    flushes.runAll();
    disk.crash();
    disk.rename("journal.0", "journal.10");

    Journal after = Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited());

    assertThat(values(after, 0, process.marks[0])).containsExactly(7);
  }

  @Test
  void confirmedEntriesSurvivePowerLoss() {
    var disk = new SimDisk(new SimRng(1));
    var process = new NodeProcess(disk);
    process.add(0, 0, 700);
    process.add(1, 0, 3_000);
    flushes.runAll();
    process.add(0, 1, 40);
    flushes.runAll();
    disk.crash();

    Journal after = Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited());
    assertThat(values(after, 0, process.marks[0])).containsExactly(0, 1);
    assertThat(values(after, 1, process.marks[1])).containsExactly(0);
    assertThat(values(after, 1, process.marks[0])).isEmpty();
  }

  @Test
  void largestGroupIsOneWriteAndIsRecovered() {
    var disk = new SimDisk(new SimRng(1));
    var settings = JournalSettings.DEFAULT;
    Journal journal = Journal.open(disk, flushes, settings, MemoryBudget.unlimited());
    long mark = journal.newMark();
    int full = settings.entryBytes();
    List<Integer> sizes = List.of(full, full, full - (65 << 10), full, full);
    List<Integer> confirmed = new ArrayList<>();
    for (int i = 0; i < sizes.size(); i++) {
      int value = i;
      List<ByteBuffer> batch = List.of(ByteBuffer.allocate(sizes.get(i)).putInt(0, i));
      journal.add(log(0), mark, i + 1, batch, new DirectLoop(), _ -> confirmed.add(value));
    }

    flushes.runOne();
    disk.crash();

    assertThat(confirmed).containsExactly(0, 1, 2, 3);
    assertThat(values(Journal.open(disk, flushes, settings, MemoryBudget.unlimited()), 0, mark))
        .isEqualTo(confirmed);
  }

  @Test
  void fileSharedByManyLogsGrowsAndIsFullyRecovered() {
    var disk = new SimDisk(new SimRng(1));
    var settings = new JournalSettings(54_000, 1, 10_000);
    Journal journal = Journal.open(disk, flushes, settings, MemoryBudget.unlimited());
    long mark = journal.newMark();
    int logs = 3 * JournalFiles.LOGS_PER_FILE;
    List<Integer> newest = new ArrayList<>();
    for (int round = 0; round < 5; round++) {
      List<ByteBuffer> batch = List.of(ByteBuffer.allocate(4).putInt(0, round));
      for (int i = 0; i < logs; i++) {
        journal.add(log(i), mark, round + 1, batch, new DirectLoop(), _ -> {});
      }
      flushes.runAll();
      newest.add(journal.newest());
    }
    disk.crash();

    assertThat(newest).as("35 KB in each round").containsExactly(1, 1, 1, 1, 2);
    assertThat(
            values(Journal.open(disk, flushes, settings, MemoryBudget.unlimited()), logs - 1, mark))
        .containsExactly(0, 1, 2, 3, 4);
  }

  @Test
  void damageInAFileThatNoLogNeedsIsIgnoredByLaterProcessesToo() {
    var disk = new SimDisk(new SimRng(1));
    var first = new NodeProcess(disk);
    for (int value = 0; value < 2; value++) {
      first.add(0, value, 700);
      flushes.runAll();
    }
    disk.crashProcess();
    Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited());
    disk.crashProcess();
    var third = new NodeProcess(disk);
    third.add(1, 0, 700);
    flushes.runAll();
    disk.crashProcess();
    disk.flipBit("journal.0", (2 * JournalGroup.BLOCK_BYTES) + 100, 0);

    for (int restart = 0; restart < 2; restart++) {
      assertThat(
              values(
                  Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited()), 1, third.marks[1]))
          .containsExactly(0);
      disk.crashProcess();
    }
  }

  @Test
  void entriesAreRecoveredWithoutReboot() {
    var disk = new SimDisk(new SimRng(1));
    var process = new NodeProcess(disk);
    process.add(0, 0, 700);
    flushes.runAll();
    disk.dropCache();

    assertThat(
            values(
                Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited()), 0, process.marks[0]))
        .containsExactly(0);
  }

  /** Journal files are reused, and power is lost at an arbitrary flush. */
  @ParameterizedTest
  @Tag("seeds")
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void powerLossAtAnyFlushLosesNoRequiredEntry(int part) {
    for (int seed = part * 1_000; seed < part * 1_000 + Seeds.scaled(250); seed++) {
      var rng = new SimRng(seed);
      var disk = new SimDisk(rng.split());
      for (int cut = 0; cut < 4; cut++) {
        var process = new NodeProcess(disk);
        int[] next = new int[LOGS];
        int[] flushed = new int[LOGS];
        disk.failFlushAfter(rng.below(60));
        for (int step = 0; step < 60; step++) {
          int log = rng.below(LOGS);
          process.add(log, next[log]++, 4 + rng.below(4_000));
          if (rng.below(2) == 0) {
            flushes.runAll();
          }
          if (rng.below(4) == 0) {
            flushed[log] = next[log];
            process.journal.flushed(log(log), next[log]);
          }
        }
        flushes.forget();
        disk.failFlushAfter(Integer.MAX_VALUE);
        disk.crash();
        Journal after = Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited());
        for (int log = 0; log < LOGS; log++) {
          int from = flushed[log];
          assertThat(values(after, log, process.marks[log]))
              .as("seed %d, power loss %d, log %d from %d", seed, cut, log, from)
              .containsAll(process.confirmed.get(log).stream().filter(v -> v >= from).toList())
              .isSorted();
        }
        after.forgetIf(_ -> true);
        flushes.forget();
        disk.crashProcess();
      }
    }
  }

  /**
   * Flushes fail and the disk fills at arbitrary steps, also those of the recovery. Then the
   * process or the power fails, twice.
   */
  @ParameterizedTest
  @Tag("seeds")
  @ValueSource(ints = {1, 2, 3, 4})
  void recoveryFromFailuresLosesNoRequiredEntry(int part) {
    int resumed = 0;
    for (int seed = part * 10_000; seed < part * 10_000 + Seeds.scaled(1_000); seed++) {
      var rng = new SimRng(seed);
      var disk = new SimDisk(rng.split());
      var process = new NodeProcess(disk);
      int[] next = new int[LOGS];
      int[] flushed = new int[LOGS];
      for (int steps = rng.below(120); steps > 0; steps--) {
        int log = rng.below(LOGS);
        boolean wasOpen = process.journal.isOpen();
        switch (rng.below(12)) {
          case 0 -> disk.failFlushAfter(rng.below(5));
          case 1 -> disk.capacity(rng.below(3) == 0 ? disk.usedBytes() : Long.MAX_VALUE);
          case 2 -> process.journal.shrinkIfIdle();
          case 3, 4, 5 -> {
            flushed[log] = next[log];
            process.journal.flushed(log(log), next[log]);
          }
          case 6, 7 -> {
            process.journal.recover();
            flushes.runAll();
            resumed += !wasOpen && process.journal.isOpen() ? 1 : 0;
          }
          default -> process.add(log, next[log]++, 4 + rng.below(9_000));
        }
        flushes.runAll();
      }
      disk.failFlushAfter(Integer.MAX_VALUE);
      disk.capacity(Long.MAX_VALUE);

      for (int crash = 0; crash < 3; crash++) {
        if (rng.below(3) == 0) {
          disk.crashProcess();
        } else {
          disk.crash();
        }
        assertOlderFilesAreSealed(disk, seed);
        Journal after = Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited());
        for (int log = 0; log < LOGS; log++) {
          int from = flushed[log];
          assertThat(after.recovered(log(log), process.marks[log], 0))
              .as("seed %d, crash %d", seed, crash)
              .isPresent();
          assertThat(values(after, log, process.marks[log]))
              .as("seed %d, crash %d, log %d from %d", seed, crash, log, from)
              .containsAll(process.confirmed.get(log).stream().filter(v -> v >= from).toList());
        }
      }
    }
    assertThat(resumed).isPositive();
  }

  /** A flush fails around the start of the second file, and another one during the recovery. */
  @Test
  void interruptedRecoveryFromAFailedSealLeavesNoOlderFileUnsealed() {
    for (int seed = 0; seed < 400; seed++) {
      var disk = new SimDisk(new SimRng(seed));
      var process = new NodeProcess(disk);
      process.add(0, 0, 9_000);
      flushes.runAll();
      disk.failFlushAfter(seed % 5);
      process.add(0, 1, 9_000);
      flushes.runAll();
      process.journal.flushed(log(0), 2);
      disk.failFlushAfter(seed / 5 % 8);
      recover(process.journal, 1 + seed / 40 % 2);
      disk.failFlushAfter(Integer.MAX_VALUE);

      disk.crash();

      assertOlderFilesAreSealed(disk, seed);
      assertThat(Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited()).isOpen()).isTrue();
    }
  }

  /**
   * Release 0.5.0 would list such a file as needed, and its next start would reject the journal.
   */
  private static void assertOlderFilesAreSealed(SimDisk disk, int seed) {
    var found = new JournalRecovery(disk, SMALL.fileBytes(), MemoryBudget.unlimited());
    assertThat(found.files())
        .as("seed %d", seed)
        .filteredOn(it -> it.number() < found.newest() - 1 && it.isUsed() && !it.damaged())
        .allMatch(JournalFile::ended);
    found.files().forEach(JournalFile::close);
  }

  @Test
  void fullDiskSuspendsTheJournalUntilSpaceReturns() {
    var disk = new SimDisk(new SimRng(1));
    var process = new NodeProcess(disk);
    disk.capacity(disk.usedBytes());
    process.add(0, 0, 9_000);
    flushes.runAll();
    recover(process.journal, 30);

    assertThat(process.journal.isOpen()).isFalse();
    assertThat(process.journal.degradation().current()).isPresent();
    assertThat(disk.list("")).hasSizeLessThanOrEqualTo(2);

    disk.capacity(Long.MAX_VALUE);
    recover(process.journal, 30);
    process.add(0, 1, 9_000);
    flushes.runAll();

    assertThat(process.confirmed.get(0)).containsExactly(1);
    assertThat(process.journal.degradation().current()).isEmpty();
  }

  private void recover(Journal journal, int times) {
    for (int i = 0; i < times; i++) {
      journal.recover();
      flushes.runAll();
    }
  }

  @Test
  void logThatAcknowledgesFromMemoryDoesNotKeepACorruptJournalClosed() {
    var disk = new SimDisk(new SimRng(1));
    disk.createDirectory("t-0");
    disk.createDirectory("u-0");
    new UnflushedMark(disk.bootId(), OptionalLong.of(1)).write(disk, "t-0");
    new UnflushedMark(disk.bootId(), OptionalLong.empty()).write(disk, "u-0");
    Journal journal = Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited());
    assertThat(journal.degradation().current()).isPresent();

    UnflushedMark.delete(disk, "t-0");
    journal.forget(log(0));
    recover(journal, 1);

    assertThat(journal.isOpen()).isTrue();
  }

  /**
   * A process may exit before it has opened the logs, so the next process must also detect the
   * loss.
   */
  @Test
  void missingOnlyFileIsDetectedAtEveryStartupWhileLogsDependOnIt() {
    var disk = new SimDisk(new SimRng(1));
    var process = new NodeProcess(disk);
    disk.createDirectory("t-0");
    new UnflushedMark(disk.bootId(), OptionalLong.of(process.marks[0])).write(disk, "t-0");
    process.add(0, 0, 700);
    flushes.runAll();
    disk.delete("journal.0");
    disk.flushDirectory("");
    disk.crash();

    for (int start = 0; start < 3; start++) {
      Journal after = Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited());
      assertThat(after.recovered(log(0), process.marks[0], 0)).as("start %d", start).isEmpty();
      after.shrinkIfIdle();
      flushes.runAll();
      after.close();
    }

    Journal last = Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited());
    UnflushedMark.delete(disk, "t-0");
    last.shrinkIfIdle();
    flushes.runAll();
    assertThat(last.isOpen()).isTrue();
  }

  /** A flipped bit or a missing file is detected if it causes records to be lost. */
  @Test
  void corruptionIsDetected() {
    int noticed = 0;
    for (int seed = 0; seed < 400; seed++) {
      var rng = new SimRng(seed);
      var disk = new SimDisk(rng.split());
      var process = new NodeProcess(disk);
      for (int i = 0; i < 2 + rng.below(20); i++) {
        process.add(0, i, 4 + rng.below(3_000));
        flushes.runAll();
      }
      List<String> files =
          disk.list("").stream().filter(name -> name.startsWith("journal.")).toList();
      String file = files.get(rng.below(files.size()));
      if (rng.below(4) == 0) {
        disk.delete(file);
        disk.flushDirectory("");
      } else {
        try (var open = disk.open(file)) {
          // The first eight bytes of a sector contain its group number. A wrong number looks like a
          // torn write.
          long at = rng.below((int) open.size() / 512) * 512 + 8 + rng.below(504);
          ByteBuffer one = ByteBuffer.allocate(1);
          open.read(at, one);
          open.write(at, ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 1 << rng.below(8))}));
          open.flush();
        }
      }
      disk.crash();
      var found =
          Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited())
              .recovered(log(0), process.marks[0], 0);
      if (found.isPresent()) {
        assertThat(found.get()).as("seed %d", seed).hasSize(process.confirmed.get(0).size());
      } else {
        noticed++;
      }
    }
    assertThat(noticed).isGreaterThan(150);
  }

  @Test
  void entriesAreRejectedWhileNoFileIsFree() {
    var disk = new SimDisk(new SimRng(1));
    var process = new NodeProcess(disk);
    int added = 0;
    while (process.journal.isOpen()) {
      process.add(0, added++, 9_000);
      flushes.runAll();
      assertThat(added).isLessThan(100);
    }
    assertThat(process.confirmed.get(0)).hasSize(added - 1);

    process.journal.flushed(log(0), added);
    assertThat(process.journal.isOpen()).isTrue();
    process.add(0, added, 9_000);
    flushes.runAll();
    assertThat(process.confirmed.get(0)).endsWith(added);
  }

  @Test
  void obsoleteEntriesUseNoDiskSpace() {
    var disk = new SimDisk(new SimRng(1));
    var process = new NodeProcess(disk);
    for (int i = 0; i < 7; i++) {
      process.add(0, i, 9_000);
      flushes.runAll();
    }
    process.journal.shrinkIfIdle();
    flushes.runAll();
    process.journal.shrinkIfIdle();
    flushes.runAll();
    assertThat(disk.usedBytes()).isGreaterThan(40_000);

    process.journal.flushed(log(0), 7);
    process.journal.shrinkIfIdle();
    flushes.runAll();
    assertThat(disk.usedBytes()).isLessThan(5_000);

    process.add(0, 7, 100);
    flushes.runAll();
    disk.crash();
    assertThat(
            values(
                Journal.open(disk, flushes, SMALL, MemoryBudget.unlimited()), 0, process.marks[0]))
        .containsExactly(7);
  }
}
