package io.dure.registry.validation;

import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.SubjectVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * What this broker knows about the subjects of one topic. At most one lookup is in progress, and
 * the batches that arrive meanwhile share the next. Thread-safe.
 */
final class TopicSubjects {
  /** A batch starts a lookup if the last one is this old, and waits for it if it is much older. */
  private static final long REFRESH_MS = 5_000;

  static final long MAX_AGE_MS = 15_000;

  /**
   * The result of the lookups so far.
   *
   * @param lookup the number of the last one that has ended
   * @param startMs the monotonic time at which that one began
   * @param versions from the last one that has succeeded; empty if none has
   * @param failure why the last one has failed
   */
  record Known(
      long lookup,
      long startMs,
      Optional<Map<RecordPart, SubjectVersions>> versions,
      Optional<String> failure) {}

  private final String topic;
  private final RegistryReader reader;
  private final LongSupplier clock;
  private volatile Known known = new Known(0, 0, Optional.empty(), Optional.empty());
  private long started;
  private List<Runnable> awaitingThis = new ArrayList<>();
  private List<Runnable> awaitingNext = new ArrayList<>();

  TopicSubjects(String topic, RegistryReader reader, LongSupplier clock) {
    this.topic = topic;
    this.reader = reader;
    this.clock = clock;
  }

  Known known() {
    return known;
  }

  /**
   * Called when a batch arrives. Returns the number of the first lookup that begins afterward, and
   * therefore finds every schema that its producer has registered.
   */
  long onBatch() {
    long next;
    synchronized (this) {
      next = started + 1;
      boolean isDue =
          clock.getAsLong() - known.startMs() >= REFRESH_MS || known.failure().isPresent();
      if (started > known.lookup() || started == 0 || !isDue) {
        return next;
      }
      started++;
    }
    lookUp();
    return next;
  }

  /** Runs {@code then}, on any thread, when the lookup with this number has ended. */
  void await(long lookup, Runnable then) {
    boolean mustStart;
    boolean hasEnded;
    synchronized (this) {
      hasEnded = known.lookup() >= lookup;
      mustStart = !hasEnded && started == known.lookup();
      started += mustStart ? 1 : 0;
      if (!hasEnded) {
        (started >= lookup ? awaitingThis : awaitingNext).add(then);
      }
    }
    if (hasEnded) {
      then.run();
    } else if (mustStart) {
      lookUp();
    }
  }

  private void lookUp() {
    long startMs = clock.getAsLong();
    var _ =
        reader
            .versions(topic, RecordPart.KEY)
            .thenCombine(
                reader.versions(topic, RecordPart.VALUE),
                (keys, values) -> Map.of(RecordPart.KEY, keys, RecordPart.VALUE, values))
            .whenComplete((versions, failure) ->
                onEnded(
                    startMs,
                    Optional.ofNullable(versions),
                    Optional.ofNullable(failure)
                        .map(it -> String.valueOf(RegistryReader.causeOf(it).getMessage()))));
  }

  private void onEnded(
      long startMs, Optional<Map<RecordPart, SubjectVersions>> versions, Optional<String> failure) {
    List<Runnable> ended;
    boolean mustStart;
    synchronized (this) {
      known = new Known(started, startMs, versions.or(known::versions), failure);
      ended = awaitingThis;
      awaitingThis = awaitingNext;
      awaitingNext = new ArrayList<>();
      if (failure.isPresent()) {
        // They would wait as long again, and delay their connections' other topics.
        ended.addAll(awaitingThis);
        awaitingThis = new ArrayList<>();
      }
      mustStart = !awaitingThis.isEmpty();
      started += mustStart ? 1 : 0;
    }
    ended.forEach(Runnable::run);
    if (mustStart) {
      lookUp();
    }
  }
}
