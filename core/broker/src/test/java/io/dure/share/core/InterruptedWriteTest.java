package io.dure.share.core;

import static io.dure.share.core.Acknowledgement.Type.ACCEPT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Splits and merges pages at random, and loads the state after every record of every write. */
class InterruptedWriteTest {
  @ParameterizedTest
  @Tag("slow")
  @ValueSource(longs = {1, 2, 3, 4})
  void everyOffsetHasItsConfirmedOrItsNewState(long seed) {
    var random = new SplittableRandom(seed);
    var queue = new QueueFixture(QueueFixture.settings(100, 10_000, 0, seed % 2 == 0, false));
    BitSet confirmed = unfinished(queue.core);
    BitSet mayBeDone = new BitSet();
    BitSet mayBeOpen = new BitSet();
    for (int round = 0; round < 30; round++) {
      change(queue, random);
      BitSet current = unfinished(queue.core);
      BitSet done = (BitSet) current.clone();
      done.flip(0, MAX_OFFSET);
      mayBeDone.or(done);
      mayBeOpen.or(current);
      List<Runnable> writes = queue.takeWrites();
      int count = random.nextInt(3) == 0 ? random.nextInt(writes.size()) : writes.size();
      for (Runnable write : writes.subList(0, count)) {
        write.run();
        BitSet loaded = unfinished(queue.load());
        assertThat(without(confirmed, loaded, mayBeDone)).as("forgotten").isEqualTo("{}");
        assertThat(without(loaded, confirmed, mayBeOpen)).as("delivered again").isEqualTo("{}");
      }
      if (count < writes.size()) {
        queue.core = queue.load();
      } else {
        assertThat(unfinished(queue.load())).isEqualTo(current);
        confirmed = current;
        mayBeDone.clear();
        mayBeOpen.clear();
      }
    }
  }

  @Test
  void splitPageKeepsItsRecordsAfterEachWrite() {
    var queue = new QueueFixture(QueueFixture.settings(5, 1_000, 0, false, false));
    queue.produce("-");
    queue.acknowledge("a", ACCEPT, queue.acquire("a", 1));
    queue.store();
    queue.produce("-".repeat(Page.MAX_RECORDS));
    queue.acquire("a", Page.MAX_RECORDS);
    queue.store();
    queue.core.redrive(List.of(0L));
    for (Runnable write : queue.takeWrites()) {
      write.run();
      assertThat(queue.load().pendingRecords()).isGreaterThanOrEqualTo(Page.MAX_RECORDS);
    }
  }

  private static final int MAX_OFFSET = 30 * 700;

  private static void change(QueueFixture queue, SplittableRandom random) {
    random
        .ints(random.nextInt(700), 0, 2_000)
        .forEach(key -> queue.log.add(new QueueFixture.Entry(Optional.of("k" + key), 0)));
    double share = random.nextDouble();
    List<Long> acquired = queue.acquire("a", random.nextInt(1, 900));
    List<Long> accepted = acquired.stream().filter(_ -> random.nextDouble() < share).toList();
    assertThat(queue.acknowledge("a", ACCEPT, accepted)).isEmpty();
    queue.core.release("a", queue.now());
    if (random.nextInt(3) == 0) {
      queue.core.redrive(random.longs(900, 0, queue.log.size() + 1).boxed().toList());
    }
  }

  /** Returns the offsets that are pending or not scanned yet. */
  private static BitSet unfinished(SharePartition core) {
    var offsets = new BitSet();
    Window window = core.window();
    core.remedies().pending(0, MAX_OFFSET).forEach(it -> offsets.set((int) it.offset()));
    offsets.set((int) window.end(), MAX_OFFSET);
    return offsets;
  }

  private static String without(BitSet offsets, BitSet first, BitSet second) {
    BitSet rest = (BitSet) offsets.clone();
    rest.andNot(first);
    rest.andNot(second);
    return rest.toString();
  }
}
