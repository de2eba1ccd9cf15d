package io.dure.share.core;

import static io.dure.share.core.Acknowledgement.Type.ACCEPT;
import static io.dure.share.core.Acknowledgement.Type.REJECT;
import static io.dure.share.core.Acknowledgement.Type.RELEASE;
import static io.dure.share.core.Acknowledgement.Type.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares a share-partition that has little memory with a model, under random deliveries,
 * remedies, redrives, deletions and failovers.
 */
class ShelfPropertiesTest {
  private static final int RETRY_MS = 300;

  @Test
  @Tag("slow")
  void deliveriesAreDueInOrderAndComplete() {
    for (int seed = 0; seed < Seeds.atLeast(60); seed++) {
      try {
        new Run(seed).check();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e, e);
      }
    }
  }

  private static final class Run {
    private final SplittableRandom random;
    private final QueueFixture queue;
    private final int keys;
    private final int batch;

    /** The time before which each pending record must not be delivered. */
    private final TreeMap<Long, Long> pending = new TreeMap<>();

    private final Map<Optional<String>, TreeSet<Long>> byKey = new HashMap<>();
    private final TreeSet<Long> held = new TreeSet<>();
    private final TreeSet<Long> dead = new TreeSet<>();
    private long logStart;

    Run(int seed) {
      random = new SplittableRandom(seed);
      queue = new QueueFixture(QueueFixture.settings(1_000, 100, RETRY_MS, seed % 3 > 0, false));
      queue.maxTracked = List.of(8, 40, 700).get(random.nextInt(3));
      keys = List.of(3, 50, 5_000).get(random.nextInt(3));
      batch = queue.maxTracked > 100 ? 200 : 10;
    }

    void check() {
      for (int step = 0; step < 300; step++) {
        step();
        assertThat(queue.core.summary().lag(queue.log.size())).isEqualTo(pending.size());
      }
      acknowledgeHeld(_ -> ACCEPT);
      // Whatever is due must be delivered while time hardly advances.
      for (int idle = 0; nextDue().isPresent(); idle++) {
        assertThat(idle).as("rounds without offset %s", nextDue()).isLessThan(2_000);
        queue.advance(1);
        acquire();
        idle = held.isEmpty() ? idle : 0;
        acknowledgeHeld(_ -> ACCEPT);
      }
      queue.failOver();
      queue.core.window().onLogStart(logStart);
      assertThat(queue.core.summary().dead()).isEqualTo(dead.size());
      assertThat(
              queue.core.remedies().dead(0, Integer.MAX_VALUE).stream()
                  .map(RecordRemedies.Entry::offset))
          .containsExactlyElementsOf(dead);
    }

    private Optional<Long> nextDue() {
      // A retry can be up to three times later than the model's time.
      return pending.keySet().stream()
          .filter(it -> pending.get(it) + 3 * RETRY_MS <= queue.nowMs && isFirst(it))
          .findFirst();
    }

    private boolean isFirst(long offset) {
      return !queue.settings.keyOrder()
          || key(offset).isEmpty()
          || sameKey(offset).first() == offset;
    }

    private Optional<String> key(long offset) {
      return queue.log.get((int) offset).key();
    }

    private SortedSet<Long> sameKey(long offset) {
      return byKey.computeIfAbsent(key(offset), _ -> new TreeSet<>());
    }

    private void add(long offset, long dueMs) {
      pending.put(offset, dueMs);
      sameKey(offset).add(offset);
    }

    private void remove(long offset) {
      pending.remove(offset);
      sameKey(offset).remove(offset);
      held.remove(offset);
    }

    private void step() {
      switch (random.nextInt(20)) {
        case 0, 1, 2, 3 -> produce();
        case 4, 5, 6, 7, 8, 9 -> acquire();
        case 10, 11, 12 ->
            acknowledgeHeld(
                _ -> List.of(ACCEPT, ACCEPT, RELEASE, REJECT, RENEW).get(random.nextInt(5)));
        case 13, 14 -> queue.advance(random.nextInt(300));
        case 15 -> queue.store();
        case 16 -> remedy();
        case 17 -> redrive();
        case 18 -> queue.core.giveBack();
        default -> {
          if (random.nextInt(4) > 0) {
            queue.failOver();
            held.clear();
          } else if (held.isEmpty()) {
            logStart = Math.min(queue.log.size(), logStart + random.nextInt(batch));
            List.copyOf(pending.headMap(logStart).keySet()).forEach(this::remove);
            dead.headSet(logStart).clear();
          }
          queue.core.window().onLogStart(logStart);
        }
      }
    }

    private void produce() {
      for (int i = random.nextInt(batch); i >= 0; i--) {
        long dueMs =
            List.of(
                    0L,
                    queue.nowMs + random.nextInt(2_000),
                    queue.nowMs + 86_400_000 + random.nextInt(9))
                .get(random.nextInt(keys > 50 ? 3 : 2));
        var key = Optional.of("k" + random.nextInt(keys)).filter(_ -> random.nextInt(20) > 0);
        queue.log.add(new QueueFixture.Entry(key, dueMs));
        add(queue.log.size() - 1L, dueMs);
      }
    }

    private void acquire() {
      for (long offset : queue.acquire("a", 1 + random.nextInt(batch))) {
        assertThat(pending.get(offset))
            .as("due time of %d", offset)
            .isLessThanOrEqualTo(queue.nowMs);
        assertThat(isFirst(offset)).as("%d is the first of its key", offset).isTrue();
        if (queue.settings.keyOrder() && key(offset).isPresent()) {
          assertThat(held).as("held with %d", offset).noneMatch(it -> key(it).equals(key(offset)));
        }
        assertThat(held.add(offset)).isTrue();
      }
    }

    private void acknowledgeHeld(LongFunction<Acknowledgement.Type> types) {
      for (long offset : new ArrayList<>(held)) {
        Acknowledgement.Type type = types.apply(offset);
        assertThat(queue.acknowledge("a", type, List.of(offset))).isEmpty();
        if (type == RELEASE) {
          held.remove(offset);
          pending.put(offset, queue.nowMs + RETRY_MS);
        } else if (type != RENEW) {
          remove(offset);
        }
        if (type == REJECT) {
          dead.add(offset);
        }
      }
    }

    private void remedy() {
      Long offset = pending.ceilingKey(random.nextLong(queue.log.size() + 1));
      if (offset == null || offset >= queue.core.window().end()) {
        return;
      }
      RecordRemedies remedies = queue.core.remedies();
      int kind = random.nextInt(3);
      assertThat(
              kind == 0
                  ? remedies.retry(offset)
                  : kind == 1 ? remedies.skip(offset) : remedies.discard(offset))
          .isTrue();
      remove(offset);
      if (kind == 0) {
        add(offset, 0);
      } else if (kind == 2) {
        dead.add(offset);
      }
    }

    private void redrive() {
      List<Long> offsets = dead.stream().filter(_ -> random.nextInt(4) == 0).toList();
      assertThat(queue.core.redrive(offsets)).isEqualTo(offsets.size());
      for (long offset : offsets) {
        dead.remove(offset);
        add(offset, queue.log.get((int) offset).dueMs());
      }
    }
  }
}
