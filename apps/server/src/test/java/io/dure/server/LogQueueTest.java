package io.dure.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogQueueTest {
  private final Semaphore entered = new Semaphore(0);
  private final Semaphore permitted = new Semaphore(0);
  private final List<String> written = new CopyOnWriteArrayList<>();
  private final LogQueue queue = LogQueue.start(4, this::write, count -> count + " dropped");

  private void write(String entry) {
    entered.release();
    permitted.acquireUninterruptibly();
    written.add(entry);
  }

  @Test
  void blockedOutputLosesTheOldestEntriesAndIsToldTheirNumber() throws InterruptedException {
    queue.add("aa");
    entered.acquire();

    Stream.of("bb", "cc", "dd", "ee", "ff").forEach(queue::add);

    assertThat(queue.dropped()).isEqualTo(3);
    permitted.release(100);
    assertThat(queue.awaitWritten(30_000)).isTrue();
    queue.add("longer than the queue");
    assertThat(queue.awaitWritten(30_000)).isTrue();
    assertThat(written).containsExactly("aa", "3 dropped", "ee", "ff", "longer than the queue");
  }

  @Test
  void waitForAnEntryThatIsBeingWrittenTimesOut() throws InterruptedException {
    queue.add("aa");
    entered.acquire();

    assertThat(queue.awaitWritten(10)).isFalse();
  }
}
