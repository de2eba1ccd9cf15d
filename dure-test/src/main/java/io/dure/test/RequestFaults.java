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

/** What is to happen to the next requests of clients. Any thread. */
final class RequestFaults {
  /**
   * What happens to one request.
   *
   * @param refusal the error that the client gets instead of the broker's answer
   */
  record Fault(boolean lost, Duration delay, Optional<Errors> refusal) {
    static final Fault LOST = new Fault(true, Duration.ZERO, Optional.empty());

    static Fault delayed(Duration delay) {
      return new Fault(false, delay, Optional.empty());
    }

    static Fault refused(Errors error) {
      return new Fault(false, Duration.ZERO, Optional.of(error));
    }
  }

  /** A fault, and for how many more requests it applies. */
  record Planned(int apiKey, Fault fault, AtomicInteger left) {
    boolean takes(int key) {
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

  /** Returns to an earlier plan, without the faults used since. Delayed requests pass at once. */
  void restore(List<Planned> earlier) {
    planned.clear();
    planned.addAll(earlier);
    restored.getAndSet(new CountDownLatch(1)).countDown();
  }

  /** Blocks for the delay, or until {@link #restore} is called. */
  void await(Duration delay) throws InterruptedException {
    restored.get().await(delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** The faults that the next request of this API has, oldest first. */
  List<Fault> next(int apiKey) {
    return planned.stream().filter(each -> each.takes(apiKey)).map(Planned::fault).toList();
  }
}
