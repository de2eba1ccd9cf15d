package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.runtime.loop.Loop;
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

  /** One process of a node: its logs' marks, and what the journal has confirmed. */
  private final class Life {
    private final Journal journal;
    private final long[] marks = new long[LOGS];
    private final Map<Integer, List<Integer>> confirmed = new HashMap<>();
    private int files;

    Life(SimDisk disk) {
      journal = Journal.open(disk, flushes, SMALL);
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
          new HereLoop(),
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
  void whatWasConfirmedIsThereAfterAPowerCut() {
    var disk = new SimDisk(new SimRng(1));
    var life = new Life(disk);
    life.add(0, 0, 700);
    life.add(1, 0, 3_000);
    flushes.runAll();
    life.add(0, 1, 40);
    flushes.runAll();
    disk.crash();

    Journal after = Journal.open(disk, flushes, SMALL);
    assertThat(values(after, 0, life.marks[0])).containsExactly(0, 1);
    assertThat(values(after, 1, life.marks[1])).containsExactly(0);
    assertThat(values(after, 1, life.marks[0])).isEmpty();
  }

  @Test
  void aFileThatManyLogsNeedGrowsAndIsReadWhole() {
    var disk = new SimDisk(new SimRng(1));
    var settings = new JournalSettings(100_000, 1, 10_000);
    Journal journal = Journal.open(disk, flushes, settings);
    long mark = journal.newMark();
    int logs = 3 * JournalFiles.LOGS_PER_FILE;
    List<Integer> newest = new ArrayList<>();
    for (int round = 0; round < 5; round++) {
      List<ByteBuffer> batch = List.of(ByteBuffer.allocate(4).putInt(0, round));
      for (int i = 0; i < logs; i++) {
        journal.add(log(i), mark, round + 1, batch, new HereLoop(), _ -> {});
      }
      flushes.runAll();
      newest.add(journal.newest());
    }
    disk.crash();

    assertThat(newest).as("70 KB in each round").containsExactly(1, 1, 1, 1, 2);
    assertThat(values(Journal.open(disk, flushes, settings), logs - 1, mark))
        .containsExactly(0, 1, 2, 3, 4);
  }

  @Test
  void entriesAreRecoveredWithoutReboot() {
    var disk = new SimDisk(new SimRng(1));
    var life = new Life(disk);
    life.add(0, 0, 700);
    flushes.runAll();
    disk.dropCache();

    assertThat(values(Journal.open(disk, flushes, SMALL), 0, life.marks[0])).containsExactly(0);
  }

  /** Files are used again, and power is cut at any flush. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void noPowerCutTakesWhatIsNeeded(int part) {
    for (int seed = part * 1_000; seed < part * 1_000 + Seeds.scaled(250); seed++) {
      var rng = new SimRng(seed);
      var disk = new SimDisk(rng.split());
      for (int cut = 0; cut < 4; cut++) {
        var life = new Life(disk);
        int[] next = new int[LOGS];
        int[] flushed = new int[LOGS];
        disk.failFlushAfter(rng.below(60));
        for (int step = 0; step < 60; step++) {
          int log = rng.below(LOGS);
          life.add(log, next[log]++, 4 + rng.below(4_000));
          if (rng.below(2) == 0) {
            flushes.runAll();
          }
          if (rng.below(4) == 0) {
            flushed[log] = next[log];
            life.journal.flushed(log(log), next[log]);
          }
        }
        flushes.forget();
        disk.failFlushAfter(Integer.MAX_VALUE);
        disk.crash();
        Journal after = Journal.open(disk, flushes, SMALL);
        for (int log = 0; log < LOGS; log++) {
          int from = flushed[log];
          assertThat(values(after, log, life.marks[log]))
              .as("seed %d, cut %d, log %d from %d", seed, cut, log, from)
              .containsAll(life.confirmed.get(log).stream().filter(v -> v >= from).toList())
              .isSorted();
        }
        after.forgetIf(_ -> true);
        flushes.forget();
        disk.crashProcess();
      }
    }
  }

  /** A process may end before it has opened the logs, so the next one has to notice it too. */
  @Test
  void theLossOfTheOnlyFileIsNoticedByEveryStartUntilNoLogReliesOnIt() {
    var disk = new SimDisk(new SimRng(1));
    var life = new Life(disk);
    disk.makeFolder("t-0");
    new UnflushedMark(disk.bootId(), OptionalLong.of(life.marks[0])).write(disk, "t-0");
    life.add(0, 0, 700);
    flushes.runAll();
    disk.delete("journal.0");
    disk.flushFolder("");
    disk.crash();

    for (int start = 0; start < 3; start++) {
      Journal after = Journal.open(disk, flushes, SMALL);
      assertThat(after.recovered(log(0), life.marks[0], 0)).as("start %d", start).isEmpty();
      after.rest();
      flushes.runAll();
      after.close();
    }

    Journal last = Journal.open(disk, flushes, SMALL);
    UnflushedMark.delete(disk, "t-0");
    last.rest();
    flushes.runAll();
    assertThat(last.isOpen()).isTrue();
  }

  /** A bit that changed, or a file that is gone, is noticed if records are lost with it. */
  @Test
  void damageIsNoticed() {
    int noticed = 0;
    for (int seed = 0; seed < 400; seed++) {
      var rng = new SimRng(seed);
      var disk = new SimDisk(rng.split());
      var life = new Life(disk);
      for (int i = 0; i < 2 + rng.below(20); i++) {
        life.add(0, i, 4 + rng.below(3_000));
        flushes.runAll();
      }
      List<String> files =
          disk.list("").stream().filter(name -> name.startsWith("journal.")).toList();
      String file = files.get(rng.below(files.size()));
      if (rng.below(4) == 0) {
        disk.delete(file);
        disk.flushFolder("");
      } else {
        try (var open = disk.open(file)) {
          // In its first eight bytes a sector has the number of its group. A wrong one looks like a
          // torn write.
          long at = rng.below((int) open.size() / 512) * 512 + 8 + rng.below(504);
          ByteBuffer one = ByteBuffer.allocate(1);
          open.read(at, one);
          open.write(at, ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 1 << rng.below(8))}));
          open.flush();
        }
      }
      disk.crash();
      var found = Journal.open(disk, flushes, SMALL).recovered(log(0), life.marks[0], 0);
      if (found.isPresent()) {
        assertThat(found.get()).as("seed %d", seed).hasSize(life.confirmed.get(0).size());
      } else {
        noticed++;
      }
    }
    assertThat(noticed).isGreaterThan(150);
  }

  @Test
  void entriesAreRefusedWhileNoFileIsFree() {
    var disk = new SimDisk(new SimRng(1));
    var life = new Life(disk);
    int added = 0;
    while (life.journal.isOpen()) {
      life.add(0, added++, 9_000);
      flushes.runAll();
      assertThat(added).isLessThan(100);
    }
    assertThat(life.confirmed.get(0)).hasSize(added - 1);

    life.journal.flushed(log(0), added);
    assertThat(life.journal.isOpen()).isTrue();
    life.add(0, added, 9_000);
    flushes.runAll();
    assertThat(life.confirmed.get(0)).endsWith(added);
  }

  @Test
  void whatNobodyNeedsTakesNoSpace() {
    var disk = new SimDisk(new SimRng(1));
    var life = new Life(disk);
    for (int i = 0; i < 7; i++) {
      life.add(0, i, 9_000);
      flushes.runAll();
    }
    life.journal.rest();
    flushes.runAll();
    life.journal.rest();
    flushes.runAll();
    assertThat(disk.usedBytes()).isGreaterThan(40_000);

    life.journal.flushed(log(0), 7);
    life.journal.rest();
    flushes.runAll();
    assertThat(disk.usedBytes()).isLessThan(5_000);

    life.add(0, 7, 100);
    flushes.runAll();
    disk.crash();
    assertThat(values(Journal.open(disk, flushes, SMALL), 0, life.marks[0])).containsExactly(7);
  }

  /** Runs everything at once. */
  private static final class HereLoop implements Loop {
    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public boolean isCurrent() {
      return true;
    }

    @Override
    public void atTurnEnd(Runnable task) {
      task.run();
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
      task.run();
    }
  }
}
