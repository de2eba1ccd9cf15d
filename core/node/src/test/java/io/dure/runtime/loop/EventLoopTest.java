package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.base.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the guarantees that an event loop gives to its tasks. */
class EventLoopTest {
  /** An I/O source that is never ready and counts its wakeups. */
  private static final class IdleIoSource implements IoSource {
    private final Semaphore wakeUps = new Semaphore(0);
    private final AtomicInteger woken = new AtomicInteger();
    private volatile Runnable whenFlushed = () -> {};

    @Override
    public void flush() {
      whenFlushed.run();
    }

    @Override
    public void poll(long timeoutMs) {
      try {
        if (wakeUps.tryAcquire(timeoutMs, TimeUnit.MILLISECONDS)) {
          wakeUps.drainPermits();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void wakeup() {
      woken.incrementAndGet();
      wakeUps.release();
    }

    @Override
    public void close() {}
  }

  private final IdleIoSource io = new IdleIoSource();
  private final List<String> fatal = new CopyOnWriteArrayList<>();
  private final EventLoop loop =
      new EventLoop("test-loop", io, new SystemClock(), (reason, _) -> fatal.add(reason));

  @AfterEach
  void close() {
    loop.close();
  }

  @Test
  void tasksRunSequentiallyInSubmissionOrder() throws InterruptedException {
    loop.start();
    var seen = new ArrayList<Integer>();
    var all = new CountDownLatch(1);
    for (int i = 0; i < 10_000; i++) {
      int number = i;
      loop.execute(() -> seen.add(number));
    }
    loop.execute(all::countDown);

    assertThat(all.await(5, TimeUnit.SECONDS)).isTrue();
    assertThat(seen).hasSize(10_000).isSorted();
  }

  /** No other task, timer or socket wakes the loop. */
  @Test
  void tasksPostedDuringFlushRunWithoutDelay() throws InterruptedException {
    var ran = new CountDownLatch(2);
    io.whenFlushed =
        () -> {
          io.whenFlushed = () -> {};
          loop.execute(ran::countDown);
          loop.atTurnEnd(ran::countDown);
        };
    loop.start();

    assertThat(ran.await(500, TimeUnit.MILLISECONDS)).isTrue();
  }

  @Test
  void postedTasksRunInSameTurnBeforeTurnEndTasks() throws InterruptedException {
    loop.start();
    var seen = new CopyOnWriteArrayList<String>();
    var all = new CountDownLatch(1);
    loop.execute(() -> {
      loop.atTurnEnd(() -> {
        seen.add("end");
        all.countDown();
      });
      loop.execute(() -> seen.add("posted"));
      loop.run(() -> seen.add("in place"));
      seen.add("task");
    });

    assertThat(all.await(5, TimeUnit.SECONDS)).isTrue();
    assertThat(seen).containsExactly("in place", "task", "posted", "end");
  }

  @Test
  void postingFromLoopThreadCausesNoWakeup() throws InterruptedException {
    loop.start();
    var all = new CountDownLatch(1);
    loop.execute(() -> chain(1_000, all));

    assertThat(all.await(5, TimeUnit.SECONDS)).isTrue();
    assertThat(io.woken.get()).isLessThanOrEqualTo(1);
  }

  private void chain(int left, CountDownLatch all) {
    if (left == 0) {
      all.countDown();
    } else {
      loop.execute(() -> chain(left - 1, all));
    }
  }

  @Test
  void timersRunInDeadlineOrder() {
    loop.start();
    var seen = new CopyOnWriteArrayList<String>();
    loop.schedule(60, () -> seen.add("later"));
    loop.schedule(20, () -> seen.add("sooner"));
    loop.schedule(20, () -> seen.add("as soon, scheduled after"));

    await()
        .atMost(Duration.ofSeconds(5))
        .untilAsserted(
            () -> assertThat(seen).containsExactly("sooner", "as soon, scheduled after", "later"));
  }

  @Test
  void failedTaskStopsNode() {
    loop.start();
    loop.execute(() -> {
      throw new IllegalStateException("broken");
    });

    await().atMost(Duration.ofSeconds(5)).until(() -> !fatal.isEmpty());
    assertThat(fatal.getFirst()).contains("broken");
  }

  @Test
  void canceledTimeoutDoesNotRun() throws InterruptedException {
    loop.start();
    var seen = new ArrayList<String>();
    var last = new CountDownLatch(1);
    loop.execute(() -> {
      Runnable cancel = loop.scheduleTimeout(1, () -> seen.add("cancelled"));
      loop.scheduleTimeout(1, () -> seen.add("kept"));
      loop.schedule(2, last::countDown);
      cancel.run();
    });

    assertThat(last.await(5, TimeUnit.SECONDS)).isTrue();
    assertThat(seen).containsExactly("kept");
  }

  @Test
  void timerWithTheLongestDelayDoesNotFire() throws InterruptedException {
    loop.start();
    var fired = new AtomicInteger();
    var later = new CountDownLatch(1);

    loop.schedule(
        2,
        () -> {
          loop.schedule(Long.MAX_VALUE, fired::incrementAndGet);
          var _ = loop.scheduleTimeout(Long.MAX_VALUE, fired::incrementAndGet);
          loop.schedule(1, later::countDown);
        });

    assertThat(later.await(5, TimeUnit.SECONDS)).isTrue();
    assertThat(fired).hasValue(0);
  }

  @Test
  void pacedTasksKeepTheirOrderAndYieldAfterEachSlice() throws InterruptedException {
    var nowMs = new AtomicLong();
    var clock =
        new Clock() {
          @Override
          public long nowMs() {
            return nowMs.get();
          }

          @Override
          public long wallMs() {
            return 0;
          }
        };
    List<String> order = new CopyOnWriteArrayList<>();
    var done = new CountDownLatch(1);
    try (var paced = new EventLoop("paced", io, clock, (reason, _) -> fatal.add(reason))) {
      for (String name : List.of("a", "b", "c", "d", "e")) {
        paced.runPaced(() -> {
          nowMs.addAndGet(EventLoop.SLICE_MS - 1);
          order.add(name + paced.turns());
        });
      }
      paced.execute(() -> order.add("write" + paced.turns()));
      paced.runPaced(done::countDown);
      paced.start();

      assertThat(done.await(1, TimeUnit.MINUTES)).isTrue();
    }
    assertThat(order).containsExactly("a0", "b0", "write0", "c1", "d1", "e2");
  }

  @Test
  void anotherLoopIsWokenOnceAfterAllTasksArePosted() throws InterruptedException {
    var otherIo = new IdleIoSource();
    var done = new CountDownLatch(100);
    var wokenWhilePosting = new CompletableFuture<Integer>();
    try (var other =
        new EventLoop("other", otherIo, new SystemClock(), (reason, _) -> fatal.add(reason))) {
      other.start();
      while (!otherIo.wakeUps.hasQueuedThreads()) {
        Thread.onSpinWait();
      }
      loop.execute(() -> {
        for (int i = 0; i < 100; i++) {
          other.execute(done::countDown);
        }
        wokenWhilePosting.complete(otherIo.woken.get());
      });
      loop.start();

      assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
      assertThat(wokenWhilePosting.join()).isZero();
      assertThat(otherIo.woken).hasValue(1);
    }
  }
}
