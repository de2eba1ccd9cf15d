package io.dure.sim.history;

import io.dure.backup.format.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The chunks of one topic that were ever stored. Remote records may wait for their whole chunk. */
final class Uploads {
  private record Upload(long from, long end, long timeMs) {}

  private final Ledger ledger;
  private final List<Upload> uploads = new ArrayList<>();

  Uploads(Run run, Ledger ledger) {
    this.ledger = ledger;
    run.storeListeners.add(change ->
        Keys.chunk(change.url().substring(change.url().indexOf("/" + Keys.LOGS) + 1))
            .filter(it -> change.isPut() && it.partition().equals(ledger.partition))
            .ifPresent(
                it -> uploads.add(new Upload(it.chunk().from(), it.chunk().end(), run.wallMs()))));
  }

  /** Returns the highest end (exclusive) of the chunks that contain a remote offset. */
  long endAround(long offset) {
    return around(offset).mapToLong(Upload::end).max().orElseThrow();
  }

  /** Returns the latest time from which the age of a chunk with a remote offset counts. */
  long newestMsAround(long offset) {
    return around(offset).flatMapToLong(this::timesOf).max().orElseThrow();
  }

  /**
   * A record without a timestamp, or a gap that compaction has left, has the time of its upload.
   */
  private LongStream timesOf(Upload upload) {
    boolean mayHaveGaps = ledger.wasEverCompacted();
    return ledger.between(upload.from(), upload.end()).stream()
        .mapToLong(it ->
            it.hasTimestamp() && !mayHaveGaps
                ? it.timestampMs()
                : Math.max(it.timestampMs(), upload.timeMs()));
  }

  private Stream<Upload> around(long offset) {
    return uploads.stream().filter(it -> it.from() <= offset && offset < it.end());
  }
}
