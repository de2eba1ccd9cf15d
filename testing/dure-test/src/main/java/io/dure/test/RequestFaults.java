package io.dure.test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The faults to inject into upcoming client requests. Thread-safe. */
final class RequestFaults {
  /**
   * A fault for a single request.
   *
   * @param rejection the error that the client receives instead of the broker's response
   */
  record Fault(boolean lost, Duration delay, Optional<Errors> rejection) {
    static final Fault LOST = new Fault(true, Duration.ZERO, Optional.empty());

    static Fault delayed(Duration delay) {
      return new Fault(false, delay, Optional.empty());
    }

    static Fault rejected(Errors error) {
      return new Fault(false, Duration.ZERO, Optional.of(error));
    }
  }

  /** A fault, and the number of remaining requests to which it applies. */
  record Planned(int apiKey, Fault fault, AtomicInteger left) {
    boolean tryConsume(int key) {
      return key == apiKey && left.getAndUpdate(n -> Math.max(0, n - 1)) > 0;
    }
  }

  private final List<Planned> planned = new CopyOnWriteArrayList<>();
  private final AtomicReference<CountDownLatch> restored =
      new AtomicReference<>(new CountDownLatch(1));

  void add(ApiKeys api, Fault fault, int times) {
    planned.add(new Planned(api.id, fault, new AtomicInteger(times)));
  }

  void clear() {
    planned.clear();
  }

  List<Planned> planned() {
    return List.copyOf(planned);
  }

  /**
   * Restores an earlier plan, excluding the faults consumed since. Delayed requests are released
   * immediately.
   */
  void restore(List<Planned> earlier) {
    planned.clear();
    planned.addAll(earlier);
    restored.getAndSet(new CountDownLatch(1)).countDown();
  }

  /** Blocks for the delay, or until {@link #restore} is called. */
  void await(Duration delay) throws InterruptedException {
    restored.get().await(delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Consumes and returns the faults for the next request of the given API, oldest first. */
  List<Fault> next(int apiKey) {
    return planned.stream().filter(each -> each.tryConsume(apiKey)).map(Planned::fault).toList();
  }
}
