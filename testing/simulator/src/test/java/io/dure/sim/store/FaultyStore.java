package io.dure.sim.store;

import io.dure.backup.MemoryBuckets;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Content;
import io.dure.backup.store.Progress;
import io.dure.backup.store.Workers;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One cluster's access to an object store. A task of its {@link Workers} begins after a delay. With
 * a {@link Latency}, it then waits for each of its requests while the simulation continues.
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

  /**
   * The duration of a request.
   *
   * @param requestUs the longest time for which a request or its response travels
   * @param byteNs the further time for each byte of an object
   */
  public record Latency(long requestUs, long byteNs) {
    /** The requests of a task take effect at one instant. */
    public static final Latency NONE = new Latency(0, 0);

    public static Latency pick(SimRng rng) {
      return rng.pick(List.of(NONE, new Latency(500, 1_000), new Latency(3_000, 2_000)));
    }
  }

  /** A task that waits for its requests. */
  private record Task(SimNode process, TaskThread thread) {}

  /** A PUT or DELETE of the object at a URL, which is not that of an alias. */
  public record Change(String url, boolean isPut) {}

  /**
   * The requests that have been sent.
   *
   * @param bytes those of objects, and of listed keys
   */
  public record Counts(long requests, long bytes) {
    public Counts since(Counts earlier) {
      return new Counts(requests - earlier.requests, bytes - earlier.bytes);
    }
  }

  private final StoreContents contents;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Trace trace;
  private final List<Runnable> postponed = new ArrayList<>();
  private final List<Consumer<Change>> listeners = new ArrayList<>();
  private final Set<Task> unfinished = new LinkedHashSet<>();
  private Faults faults = Faults.NONE;
  private Latency latency = Latency.NONE;
  private Optional<Task> running = Optional.empty();
  private Predicate<Change> isPostponed = _ -> false;
  private Predicate<Workers.Lane> isBlocked = _ -> false;
  private long outageUntilMs;
  private long requests;
  private long bytes;

  public FaultyStore(MemoryBuckets objects, SimScheduler scheduler, SimRng rng, Trace trace) {
    this(new StoreContents(objects), scheduler, rng, trace);
  }

  public FaultyStore(StoreContents contents, SimScheduler scheduler, SimRng rng, Trace trace) {
    this.contents = contents;
    this.scheduler = scheduler;
    this.rng = rng;
    this.trace = trace;
  }

  /** Returns access without faults. */
  public MemoryBuckets objects() {
    return contents.objects();
  }

  public StoreContents contents() {
    return contents;
  }

  /** Sets the latency. The run must then end with {@link #close}. */
  public void setLatency(Latency next) {
    latency = next;
  }

  /** Ends the tasks that still wait for a request. */
  public void close() {
    for (Task task : unfinished) {
      running = Optional.of(task);
      task.thread().abandon();
    }
    unfinished.clear();
    running = Optional.empty();
  }

  public Counts counts() {
    return new Counts(requests, bytes);
  }

  public void setFaults(Faults next) {
    faults = next;
  }

  /** Adds a listener, which is called in the step after a change. */
  public void onChange(Consumer<Change> next) {
    listeners.add(next);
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
    } else if (latency.equals(Latency.NONE)) {
      task.run();
    } else {
      var started = new Task(process, new TaskThread(task));
      unfinished.add(started);
      resume(started);
    }
  }

  private void resume(Task task) {
    if (task.process().isDead()) {
      return;
    }
    if (task.process().isFrozen()) {
      scheduler.afterMs(rng.between(1, 20), () -> resume(task));
      return;
    }
    running = Optional.of(task);
    boolean hasEnded = task.thread().step();
    running = Optional.empty();
    if (hasEnded) {
      unfinished.remove(task);
    }
  }

  private <T> T request(long sentBytes, long receivedBytes, Supplier<T> effect) {
    requests++;
    bytes += sentBytes + receivedBytes;
    T response = send(sentBytes, receivedBytes, effect);
    Progress.report();
    return response;
  }

  /** Sends a request, which reaches the store even if its process dies meanwhile. */
  private <T> T send(long sentBytes, long receivedBytes, Supplier<T> effect) {
    if (running.isEmpty()) {
      admit();
      return effect.get();
    }
    Task task = running.get();
    var response = new CompletableFuture<T>();
    scheduler.afterUs(
        travelUs(sentBytes),
        () -> {
          try {
            admit();
            response.complete(effect.get());
          } catch (BackupException e) {
            response.completeExceptionally(e);
          }
          scheduler.afterUs(travelUs(receivedBytes), () -> resume(task));
        });
    task.thread().suspend();
    if (response.isCompletedExceptionally()) {
      throw (BackupException) response.exceptionNow();
    }
    return response.resultNow();
  }

  private long travelUs(long bytes) {
    long maxUs =
        rng.below(4_000) < faults.stalls() ? 1_000 * faults.maxFaultMs() : latency.requestUs();
    return rng.between(0, maxUs) + bytes * latency.byteNs() / 1_000;
  }

  @Override
  public Bucket open(String url) {
    Bucket bucket = contents.open(url);
    return new Bucket() {
      @Override
      public String urlOf(String key) {
        return bucket.urlOf(key);
      }

      @Override
      public void create() {
        bucket.create();
      }

      @Override
      public void put(String key, Content content) {
        Content sent = Content.of(ByteBuffer.wrap(MemoryBuckets.bytesOf(content)));
        request(sent.sizeBytes(), 0, () -> change(urlOf(key), true, () -> bucket.put(key, sent)));
      }

      @Override
      public void delete(String key) {
        request(0, 0, () -> change(urlOf(key), false, () -> bucket.delete(key)));
      }

      @Override
      public ByteBuffer get(String key, long position, int length) {
        return request(0, length, () -> bucket.get(key, position, length));
      }

      @Override
      public List<BucketReader.Entry> list(String prefix, String after, int limit) {
        List<BucketReader.Entry> page = request(0, 0, () -> bucket.list(prefix, after, limit));
        bytes += page.stream().mapToLong(it -> it.key().length()).sum();
        return page;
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

  private Change change(String url, boolean isPut, Runnable effect) {
    Supplier<Change> apply =
        () -> {
          var change = new Change(contents.resolve(url), isPut);
          effect.run();
          trace.log("store", () -> (isPut ? "PUT " : "DELETE ") + change.url());
          scheduler.afterUs(0, () -> listeners.forEach(it -> it.accept(change)));
          return change;
        };
    if (isPostponed.test(new Change(contents.resolve(url), isPut))) {
      postponed.add(() -> applyLate(apply));
    } else if (rng.chance(faults.late())) {
      trace.log("store", () -> "delays a change of " + url);
      scheduler.afterMs(rng.between(1, faults.maxFaultMs()), () -> applyLate(apply));
    } else {
      Change change = apply.get();
      if (!rng.chance(faults.errors())) {
        return change;
      }
    }
    throw BackupException.retriable("The request has timed out.");
  }

  private void applyLate(Supplier<Change> apply) {
    try {
      Change change = apply.get();
      trace.log("store", () -> "has applied late: " + change);
    } catch (BackupException e) {
      trace.log("store", () -> "rejects a late change: " + e.text());
    }
  }
}
