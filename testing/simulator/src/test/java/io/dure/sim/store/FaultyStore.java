package io.dure.sim.store;

import io.dure.backup.MemoryBuckets;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Content;
import io.dure.backup.store.Workers;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One cluster's access to an object store. A task of its {@link Workers} begins after a delay and
 * then takes effect at once.
 */
public final class FaultyStore implements Bucket.Factory {
  /**
   * The rates of the faults, per thousand.
   *
   * @param errors the requests that fail, half of the changes after they have taken effect
   * @param late the changes that fail, and take effect later
   * @param stalls the tasks that hang, and can no longer be canceled
   * @param outages the requests from which on all fail for a while
   * @param maxDelayMs the longest delay of a task that does not hang
   * @param maxFaultMs the longest duration of a fault
   */
  public record Faults(
      int errors, int late, int stalls, int outages, long maxDelayMs, long maxFaultMs) {
    public static final Faults NONE = new Faults(0, 0, 0, 0, 2, 0);

    public static Faults pick(SimRng rng) {
      return new Faults(
          rng.pick(List.of(0, 5, 30)),
          rng.pick(List.of(0, 10, 40)),
          rng.pick(List.of(0, 3, 10)),
          rng.pick(List.of(0, 0, 2)),
          rng.pick(List.of(2L, 10L, 40L)),
          rng.pick(List.of(300L, 1_500L)));
    }
  }

  /** A PUT or DELETE of the object at a URL. */
  public record Change(String url, boolean isPut) {}

  private final MemoryBuckets objects;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Trace trace;
  private final List<Runnable> postponed = new ArrayList<>();
  private Faults faults = Faults.NONE;
  private Consumer<Change> listener = _ -> {};
  private Predicate<Change> isPostponed = _ -> false;
  private Predicate<Workers.Lane> isBlocked = _ -> false;
  private long outageUntilMs;

  public FaultyStore(MemoryBuckets objects, SimScheduler scheduler, SimRng rng, Trace trace) {
    this.objects = objects;
    this.scheduler = scheduler;
    this.rng = rng;
    this.trace = trace;
  }

  /** Returns access without faults. */
  public MemoryBuckets objects() {
    return objects;
  }

  public void setFaults(Faults next) {
    faults = next;
  }

  /** Sets the listener, which is called after the task that has made a change. */
  public void onChange(Consumer<Change> next) {
    listener = next;
  }

  /** Makes the matching changes time out, and take effect in {@link #deliverPostponed}. */
  public void postpone(Predicate<Change> which) {
    isPostponed = which;
  }

  public boolean hasPostponed() {
    return !postponed.isEmpty();
  }

  public void deliverPostponed() {
    postponed.forEach(Runnable::run);
    postponed.clear();
  }

  /** Makes the tasks of these lanes wait. */
  public void block(Predicate<Workers.Lane> which) {
    isBlocked = which;
  }

  /** Returns the threads of a process, which freeze and die with it. */
  public Workers workersOf(SimNode process) {
    return (lane, task) -> {
      boolean hangs = rng.chance(faults.stalls());
      var isCanceled = new AtomicBoolean();
      scheduler.afterUs(
          rng.between(100, 1_000 * (hangs ? faults.maxFaultMs() : faults.maxDelayMs())),
          () -> run(process, lane, task, isCanceled));
      return () -> isCanceled.set(!hangs);
    };
  }

  private void run(SimNode process, Workers.Lane lane, Runnable task, AtomicBoolean isCanceled) {
    if (process.isDead() || isCanceled.get()) {
      return;
    }
    if (process.isFrozen() || isBlocked.test(lane)) {
      scheduler.afterMs(rng.between(1, 20), () -> run(process, lane, task, isCanceled));
    } else {
      task.run();
    }
  }

  @Override
  public Bucket open(String url) {
    Bucket bucket = objects.open(url);
    return new Bucket() {
      @Override
      public String urlOf(String key) {
        return bucket.urlOf(key);
      }

      @Override
      public void put(String key, Content content) {
        Content sent = Content.of(ByteBuffer.wrap(MemoryBuckets.bytesOf(content)));
        change(new Change(urlOf(key), true), () -> bucket.put(key, sent));
      }

      @Override
      public void delete(String key) {
        change(new Change(urlOf(key), false), () -> bucket.delete(key));
      }

      @Override
      public ByteBuffer get(String key, long position, int length) {
        admit();
        return bucket.get(key, position, length);
      }

      @Override
      public List<BucketReader.Entry> list(String prefix, String after, int limit) {
        admit();
        return bucket.list(prefix, after, limit);
      }
    };
  }

  private void admit() {
    if (scheduler.nowMs() >= outageUntilMs && rng.chance(faults.outages())) {
      outageUntilMs = scheduler.nowMs() + rng.between(1, faults.maxFaultMs());
      trace.log("store", () -> "is unavailable until " + outageUntilMs);
    }
    if (scheduler.nowMs() < outageUntilMs || rng.chance(faults.errors())) {
      throw BackupException.retriable("The store is unavailable.");
    }
  }

  private void change(Change change, Runnable effect) {
    admit();
    Runnable apply =
        () -> {
          trace.log("store", () -> (change.isPut() ? "PUT " : "DELETE ") + change.url());
          effect.run();
          scheduler.afterUs(0, () -> listener.accept(change));
        };
    if (isPostponed.test(change)) {
      postponed.add(apply);
    } else if (rng.chance(faults.late())) {
      trace.log("store", () -> "delays " + change);
      scheduler.afterMs(rng.between(1, faults.maxFaultMs()), apply);
    } else {
      apply.run();
      if (!rng.chance(faults.errors())) {
        return;
      }
    }
    throw BackupException.retriable("The request has timed out.");
  }
}
