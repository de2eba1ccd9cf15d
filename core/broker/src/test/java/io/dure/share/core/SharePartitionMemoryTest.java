package io.dure.share.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sizes that a host reserves in advance cover what the core then uses. */
class SharePartitionMemoryTest {
  @Test
  void pageThatWasReadAgainKeepsNoSpareCapacity() {
    var queue = new QueueFixture(QueueFixture.settings(5, 2_000, 0, false, false));
    queue.produce("-".repeat(100));
    queue.scan();
    queue.core.giveBack();
    queue.produce("-");
    queue.scan();
    assertThat(queue.core.sizeBytes()).isLessThan(4_000);
  }

  @Test
  @Tag("slow")
  void deadRecordsInTheLastPageDoNotInvalidateTheAnnouncedGrowth() {
    for (int dead = 1; dead < 600; dead += 37) {
      for (int count = 1; count < 1_100; count += 13) {
        var queue = new QueueFixture(QueueFixture.settings(5, 2_000, 0, false, false));
        queue.produce("-".repeat(dead + 59));
        queue.acknowledge("a", Acknowledgement.Type.REJECT, queue.acquire("a", dead));
        queue.store();
        long reserved = queue.core.sizeBytes() + queue.core.growthBytes(count);
        queue.produce("-".repeat(count));
        queue.scan();
        assertThat(queue.core.sizeBytes()).isLessThanOrEqualTo(reserved);
      }
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(booleans = {false, true})
  void onlyNewRecordsAddMemoryAndNoMoreThanAnnounced(boolean keyOrder) {
    var random = new Random(1);
    var queue = new QueueFixture(QueueFixture.settings(1_000, 2_000, 0, keyOrder, false));
    for (int step = 0; step < 400; step++) {
      int count = 1 + random.nextInt(random.nextBoolean() ? 8 : 700);
      long reserved = queue.core.sizeBytes() + queue.core.growthBytes(count);
      for (int i = 0; i < count; i++) {
        queue.log.add(new QueueFixture.Entry(Optional.of("k" + random.nextInt(100_000)), 0));
      }
      queue.scan();
      assertThat(queue.core.sizeBytes()).isLessThanOrEqualTo(reserved);

      reserved = queue.core.sizeBytes();
      List<Long> held = queue.acquire("a", 1 + random.nextInt(500));
      queue.acknowledge(
          "a",
          Acknowledgement.Type.ACCEPT,
          held.stream().filter(_ -> random.nextInt(9) > 0).toList());
      queue.core.release("a", queue.now());
      queue.store();
      assertThat(queue.core.sizeBytes()).isLessThanOrEqualTo(reserved);

      if (step % 20 == 0) {
        queue.failOver();
        reserved = queue.core.sizeBytes() + queue.core.growthBytes(queue.summary.pending());
        queue.scan();
        assertThat(queue.core.sizeBytes()).isLessThanOrEqualTo(reserved);
      }
    }
  }
}
