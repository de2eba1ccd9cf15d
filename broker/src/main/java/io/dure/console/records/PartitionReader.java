package io.dure.console.records;

import io.dure.base.PartitionId;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.ReadResult;
import io.dure.rpc.PartitionPage;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Found;
import io.dure.rpc.PartitionPage.Range;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Reads one partition incrementally from one end, for a page of records. Each step collects
 * candidates from the log, and then decodes those that have a schema ID. Not thread-safe.
 */
final class PartitionReader {
  private static final int OFFSETS_PER_SEARCH = 8_192;

  /** The size of the records that one step keeps for decoding. The first record may exceed it. */
  private static final long MAX_ENCODED_BYTES = 4 << 20;

  /** The approximate memory of a kept record, excluding its content. */
  private static final int RECORD_OVERHEAD_BYTES = 256;

  private static final long DECODING_TIMEOUT_MS = 300;

  /**
   * What the partitions of one request have in common.
   *
   * @param maxKeptBytes the size of the records that a step, and then the page, may keep
   */
  record Scan(
      LocalRecordReader reader,
      DecodingThreads decoding,
      RecordMatcher matcher,
      PageOrder order,
      int limit,
      long maxKeptBytes) {}

  /** A record that may belong on the page. */
  private sealed interface Candidate {
    long offset();

    long timestampMs();
  }

  /** A record that matches as stored. */
  private record Match(long offset, long timestampMs, String json) implements Candidate {}

  /** A record that must be decoded before it can be matched. */
  private record Encoded(long offset, long timestampMs, Entry entry, long bytes)
      implements Candidate {}

  /** The result of examining a candidate. */
  private record Outcome(Optional<Found> found, Optional<String> decodeError) {}

  private final Scan scan;
  private final PartitionId partition;
  private final Ends ends;
  private final long size;
  private final List<Found> found = new ArrayList<>();
  private Range left;
  private long reachedMs;
  private boolean whole = true;
  private boolean led = true;
  private Optional<String> decodeError = Optional.empty();

  /**
   * @param left the range to read, within {@code ends}
   * @param reachedMs the timestamp of the last record read previously, or {@link
   *     PartitionPage#NO_TIMESTAMP}
   */
  PartitionReader(Scan scan, PartitionId partition, Ends ends, Range left, long reachedMs) {
    this.scan = scan;
    this.partition = partition;
    this.ends = ends;
    this.size = left.to() - left.from();
    this.left = left;
    this.reachedMs = reachedMs;
  }

  boolean hasMore() {
    return led && left.from() < left.to() && found.size() < scan.limit();
  }

  /** Returns the rank of the last record that was read. Later records are shown after it. */
  long rank() {
    return reachedMs == PartitionPage.NO_TIMESTAMP ? Long.MIN_VALUE : scan.order().rank(reachedMs);
  }

  /** Reads the next records, and returns how many bytes were read for them. */
  int readNext() {
    var step = new Step();
    int most = scan.matcher().matchesAll() ? scan.limit() : OFFSETS_PER_SEARCH;
    boolean fromEnd = scan.order() == PageOrder.NEWEST_FIRST;
    switch (scan.reader().readLocal(partition, left, fromEnd, most, step::read)) {
      case ReadResult.Success(Range seen, int bytes, boolean all) -> {
        step.examineCandidates();
        Optional<Candidate> next = Optional.ofNullable(step.candidates.peek()).or(() -> step.next);
        left =
            next.isPresent()
                ? scan.order().beginningWith(next.get().offset(), left)
                : scan.order().without(seen, left);
        reachedMs = next.isPresent() ? next.get().timestampMs() : step.lastMs;
        whole &= all;
        return bytes;
      }
      case ReadResult.Damaged _ -> {
        left = new Range(left.to(), left.to());
        whole = false;
      }
      case ReadResult.NotLeader _ -> led = false;
    }
    return 0;
  }

  /** Returns the records found so far, in display order. */
  List<Found> found() {
    return found;
  }

  /** Returns why a value was searched as stored instead of as decoded text, if any was. */
  Optional<String> decodeError() {
    return decodeError.filter(_ -> scan.matcher().searchesValue());
  }

  /** Returns this partition's part of the page; empty if another node leads it now. */
  Optional<PartitionPage> part() {
    return led
        ? Optional.of(
            new PartitionPage(partition.index(), ends, size, left, reachedMs, whole, found))
        : Optional.empty();
  }

  private Optional<String> jsonIfMatching(DecodedRecord record) {
    return scan.matcher().matchesContent(record)
        ? Optional.of(
            RecordJson.excerpt(partition.index(), record, scan.matcher().positionInValue(record)))
        : Optional.empty();
  }

  /** One read from the log. */
  private final class Step {
    /** The candidates that have not been examined, in display order. */
    private final Deque<Candidate> candidates = new ArrayDeque<>();

    /** The first candidate of the next step; empty if this step has room for all. */
    private Optional<Candidate> next = Optional.empty();

    private int matches;
    private long matchBytes;
    private long encodedBytes;
    private long lastMs = reachedMs;
    private boolean begun;

    void read(Entry entry) {
      // Records are read oldest first, even if the page shows the newest first.
      boolean oldestFirst = scan.order() == PageOrder.OLDEST_FIRST;
      if (oldestFirst || !begun) {
        lastMs = entry.timestampMs();
      }
      begun = true;
      if ((oldestFirst && next.isPresent()) || !scan.matcher().isInTimeRange(entry)) {
        return;
      }
      if (scan.decoding().appliesTo(entry)) {
        long bytes = RECORD_OVERHEAD_BYTES + entry.content().sizeBytes();
        keep(new Encoded(entry.offset(), entry.timestampMs(), entry, bytes));
      } else {
        jsonIfMatching(DecodedRecord.plain(entry))
            .ifPresent(json -> keep(new Match(entry.offset(), entry.timestampMs(), json)));
      }
    }

    private void keep(Candidate candidate) {
      if (scan.order() == PageOrder.OLDEST_FIRST) {
        candidates.addLast(candidate);
      } else {
        candidates.addFirst(candidate);
      }
      count(candidate, 1);
      while (candidates.size() > 1
          && (matches > scan.limit()
              || encodedBytes > MAX_ENCODED_BYTES
              || matchBytes + encodedBytes > scan.maxKeptBytes())) {
        Candidate last = candidates.removeLast();
        count(last, -1);
        next = Optional.of(last);
      }
    }

    private void count(Candidate candidate, int sign) {
      switch (candidate) {
        case Match match -> {
          matches += sign;
          matchBytes += (long) sign * match.json().length();
        }
        case Encoded encoded -> encodedBytes += sign * encoded.bytes();
      }
    }

    /** Examines candidates until there is a page of matches or decoding takes too long. */
    void examineCandidates() {
      var examiner = new Examiner(List.copyOf(candidates).iterator());
      if (encodedBytes > 0) {
        scan.decoding().run(examiner::next, this::accept, DECODING_TIMEOUT_MS);
      } else {
        for (var each = examiner.next(); each.isPresent(); each = examiner.next()) {
          accept(each.get());
        }
      }
    }

    private void accept(Outcome outcome) {
      candidates.removeFirst();
      outcome.found().ifPresent(found::add);
      decodeError = decodeError.or(outcome::decodeError);
    }
  }

  /** Examines candidates in order. It may outlive its request, so it changes no shared state. */
  private final class Examiner {
    private final Iterator<Candidate> candidates;
    private int matches;

    Examiner(Iterator<Candidate> candidates) {
      this.candidates = candidates;
    }

    Optional<Outcome> next() {
      if (matches == scan.limit() || !candidates.hasNext()) {
        return Optional.empty();
      }
      Outcome outcome = examine(candidates.next());
      matches += outcome.found().isPresent() ? 1 : 0;
      return Optional.of(outcome);
    }

    private Outcome examine(Candidate candidate) {
      return switch (candidate) {
        case Match(long offset, long timestampMs, String json) ->
            new Outcome(Optional.of(new Found(offset, timestampMs, json)), Optional.empty());
        case Encoded encoded -> {
          DecodedRecord record = scan.decoding().decode(encoded.entry());
          yield new Outcome(
              jsonIfMatching(record)
                  .map(json -> new Found(encoded.offset(), encoded.timestampMs(), json)),
              record.valueError());
        }
      };
    }
  }
}
