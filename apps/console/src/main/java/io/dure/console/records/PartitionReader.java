package io.dure.console.records;

import io.dure.base.PartitionId;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.ReadResult;
import io.dure.rpc.PartitionPage;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Found;
import io.dure.rpc.PartitionPage.Range;
import io.dure.rpc.PartitionPage.Skipped;
import io.dure.search.RecordFilter;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.search.Verdict;
import io.dure.search.Verdict.Reason;
import io.dure.search.Verdict.Unexamined;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  private static final int UNEXAMINED_BYTES = 48;

  private static final long DECODING_TIMEOUT_MS = 300;

  /**
   * What the partitions of one request have in common.
   *
   * @param maxKeptBytes the size of the records that a step, and then the page, may keep
   */
  record Scan(
      LocalRecordReader reader,
      DecodingThreads threads,
      Decoding decoding,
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

  /** A record that could not be examined. It is counted only once the page has passed it. */
  private record Unknown(long offset, long timestampMs, Unexamined verdict) implements Candidate {}

  /** The result of examining a candidate: a match, an unknown record, or empty. */
  private record Outcome(Optional<Candidate> result) {}

  private record SkippedAt(int foundBefore, Reason reason) {}

  private final Scan scan;
  private final PartitionId partition;
  private final Ends ends;
  private final long size;
  private final List<Found> found = new ArrayList<>();
  private final Map<SkippedAt, Skipped> skipped = new LinkedHashMap<>();
  private Range left;
  private long reachedMs;
  private boolean whole = true;
  private boolean led = true;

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
    int most = scan.matcher().isSearch() ? OFFSETS_PER_SEARCH : scan.limit();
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

  /** Returns this partition's part of the page; empty if another node leads it now. */
  Optional<PartitionPage> part() {
    return led
        ? Optional.of(
            new PartitionPage(
                partition.index(),
                ends,
                size,
                left,
                reachedMs,
                whole,
                found,
                List.copyOf(skipped.values())))
        : Optional.empty();
  }

  /** Returns a {@link Match} or an {@link Unknown}; empty if the record does not match. */
  private Optional<Candidate> examine(Entry entry) {
    var record =
        DecodedRecord.of(partition.index(), entry, scan.decoding(), scan.matcher().isSearch());
    RecordFilter filter = scan.matcher().filter();
    Verdict verdict = filter.examine(record.content());
    if (verdict instanceof Unexamined unexamined) {
      return Optional.of(new Unknown(entry.offset(), entry.timestampMs(), unexamined));
    }
    return verdict == Verdict.Decided.MATCH
        ? Optional.of(
            new Match(entry.offset(), entry.timestampMs(), RecordJson.excerpt(record, filter)))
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
      if ((oldestFirst && next.isPresent())
          || !scan.matcher().filter().isInTimeRange(entry.timestampMs())) {
        return;
      }
      if (DecodingThreads.blocks(scan.decoding(), entry)) {
        long bytes = RECORD_OVERHEAD_BYTES + entry.content().sizeBytes();
        keep(new Encoded(entry.offset(), entry.timestampMs(), entry, bytes));
      } else {
        examine(entry).ifPresent(this::keep);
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
        case Unknown unknown ->
            matchBytes += (long) sign * (UNEXAMINED_BYTES + unknown.verdict().detail().length());
        case Encoded encoded -> encodedBytes += sign * encoded.bytes();
      }
    }

    /** Examines candidates until there is a page of matches or decoding takes too long. */
    void examineCandidates() {
      var examiner = new Examiner(List.copyOf(candidates).iterator());
      if (encodedBytes > 0) {
        scan.threads().run(examiner::next, this::accept, DECODING_TIMEOUT_MS);
      } else {
        for (var each = examiner.next(); each.isPresent(); each = examiner.next()) {
          accept(each.get());
        }
      }
    }

    private void accept(Outcome outcome) {
      candidates.removeFirst();
      Candidate result = outcome.result().orElse(null);
      if (result instanceof Match(long offset, long timestampMs, String json)) {
        found.add(new Found(offset, timestampMs, json));
      } else if (result instanceof Unknown(_, _, Unexamined(Reason reason, String detail))) {
        skipped.merge(
            new SkippedAt(found.size(), reason),
            new Skipped(found.size(), reason.name(), detail, 1),
            (all, _) ->
                new Skipped(all.foundBefore(), all.reason(), all.detail(), all.count() + 1));
      }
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
      Candidate next = candidates.next();
      Optional<Candidate> result =
          next instanceof Encoded encoded ? examine(encoded.entry()) : Optional.of(next);
      matches += result.orElse(null) instanceof Match ? 1 : 0;
      return Optional.of(new Outcome(result));
    }
  }
}
