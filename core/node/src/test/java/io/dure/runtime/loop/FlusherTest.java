package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the thread pool that runs blocking disk work. */
class FlusherTest {
  private final List<String> fatal = new CopyOnWriteArrayList<>();

  @Test
  void everyTaskRunsAndNotifiesItsOwner() throws InterruptedException {
    try (Flusher flusher = new Flusher("test-flush", 4, (reason, _) -> fatal.add(reason))) {
      var worked = new AtomicInteger();
      var notified = new CountDownLatch(500);
      for (int i = 0; i < 500; i++) {
        flusher.submit(worked::incrementAndGet, Runnable::run, notified::countDown);
      }

      assertThat(notified.await(5, TimeUnit.SECONDS)).isTrue();
      assertThat(worked.get()).isEqualTo(500);
      assertThat(fatal).isEmpty();
    }
  }

  @Test
  void failedTaskIsFatalAndNotRetried() {
    try (Flusher flusher = new Flusher("test-flush", 4, (reason, _) -> fatal.add(reason))) {
      var notified = new AtomicInteger();
      flusher.submit(
          () -> {
            throw new IllegalStateException("the device is gone");
          },
          Runnable::run,
          notified::incrementAndGet);

      await().atMost(Duration.ofSeconds(5)).until(() -> !fatal.isEmpty());
      flusher.submit(notified::incrementAndGet, Runnable::run, notified::incrementAndGet);

      assertThat(fatal).hasSize(1).first().asString().contains("the device is gone");
      assertThat(notified.get()).isZero();
    }
  }

  /**
   * A request waits for the flushes of all its partitions, so they must not wait for each other.
   */
  @Test
  void tasksRunConcurrentlyUpToThreadCount() throws InterruptedException {
    try (Flusher flusher = new Flusher("test-flush", 4, (reason, _) -> fatal.add(reason))) {
      for (int round = 0; round < 100; round++) {
        var together = new CountDownLatch(4);
        var done = new CountDownLatch(4);
        for (int i = 0; i < 4; i++) {
          flusher.submit(() -> awaitOthers(together), Runnable::run, done::countDown);
        }
        assertThat(done.await(5, TimeUnit.SECONDS)).isTrue();
      }
      assertThat(fatal).isEmpty();
    }
  }

  @Test
  void priorityTaskRunsBeforeQueuedLogFlushes() {
    try (Flusher flusher = new Flusher("test-flush", 1, (reason, _) -> fatal.add(reason))) {
      var submitted = new CountDownLatch(2);
      var order = new CopyOnWriteArrayList<String>();
      flusher.submit(() -> awaitOthers(submitted), Runnable::run, () -> {});
      flusher.submit(() -> order.add("log"), Runnable::run, () -> {});
      flusher.submitFirst(() -> order.add("journal"), Runnable::run, () -> {});
      submitted.countDown();

      await().atMost(Duration.ofSeconds(5)).until(() -> order.size() == 2);
      assertThat(order).containsExactly("journal", "log");
    }
  }

  @Test
  void followUpTaskRunsOnSameThread() {
    try (Flusher flusher = new Flusher("test-flush", 4, (reason, _) -> fatal.add(reason))) {
      var threads = new CopyOnWriteArrayList<Thread>();
      Runnable work = () -> threads.add(Thread.currentThread());
      flusher.submit(work, Runnable::run, () -> flusher.submit(work, Runnable::run, () -> {}));

      await().atMost(Duration.ofSeconds(5)).until(() -> threads.size() == 2);
      assertThat(threads.getLast()).isSameAs(threads.getFirst());
    }
  }

  private static void awaitOthers(CountDownLatch all) {
    all.countDown();
    try {
      if (!all.await(5, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the other tasks did not start");
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
