package io.dure.console.records;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.ReadResult;
import io.dure.memory.MemoryBudget;
import io.dure.rpc.ConsoleRequest.Content;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.ConsoleRequest.Messages;
import io.dure.rpc.ConsoleRequest.OneRecord;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.Rendered;
import io.dure.rpc.ConsoleRequest.Search;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.rpc.PartitionPage;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Found;
import io.dure.rpc.PartitionPage.Range;
import io.dure.rpc.RecordContent;
import io.dure.schema.SchemaDecoder;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.search.Verdict;
import io.dure.text.JsonWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads a page of records from the partitions that this node leads: either the first records by
 * time across all partitions, or the first records that meet the conditions of a search.
 *
 * <p>Each response is limited in time, bytes and records, and indicates where to continue. Only one
 * search runs at a time, so all consoles together use at most one processor of the node.
 * Thread-safe; blocks.
 */
public final class RecordSearch {
  // The requesting console waits 2 s, and the last read may take 0.8 s and its decoding 0.3 s.
  private static final long READ_TIMEOUT_MS = 500;
  private static final long SEARCH_TIMEOUT_MS = 250;
  private static final long ACQUIRE_TIMEOUT_MS = 600;
  private static final long READ_ACQUIRE_TIMEOUT_MS = 1_200;

  private static final long READ_SLOT_BYTES = 4L << 20;
  private static final long MAX_BYTES = 32L << 20;
  private static final long MESSAGES_BYTES = 8L << 20;

  private final LocalRecordReader localRecordReader;
  private final DecodingThreads decoding;
  private final MemorySlots searches;
  private final MemorySlots reads;

  public RecordSearch(LocalRecordReader localRecordReader) {
    this.localRecordReader = localRecordReader;
    MemoryBudget budget = localRecordReader.budget();
    long fifth = budget.limitBytes() / 5;
    this.decoding = new DecodingThreads(budget, 3 * fifth);
    this.searches = new MemorySlots(budget, 1, fifth);
    this.reads = new MemorySlots(budget, Math.clamp(fifth / READ_SLOT_BYTES, 1, 3), fifth);
  }

  /** Returns this node's part of a page; empty if the thread is interrupted. */
  public Optional<Search.Response> page(
      TopicId topic, Records query, Conditions conditions, SchemaDecoder decoder) {
    var matcher = RecordMatcher.of(query, conditions);
    MemorySlots slots = matcher.isSearch() ? searches : reads;
    long withinMs = matcher.isSearch() ? SEARCH_TIMEOUT_MS : READ_TIMEOUT_MS;
    var scan =
        new PartitionReader.Scan(
            localRecordReader,
            decoding,
            decoding.decoding(decoder, conditions.types()).forTopic(query.topic()),
            matcher,
            PageOrder.of(query.from()),
            query.limit(),
            slots.slotBytes() / 4);
    Function<Boolean, Optional<Search.Response>> answer =
        mayRead -> Optional.of(new Round(topic, query, scan, withinMs).answer(mayRead));
    return slots
        .run(ACQUIRE_TIMEOUT_MS, () -> answer.apply(true))
        .or(() -> Thread.currentThread().isInterrupted() ? Optional.empty() : answer.apply(false));
  }

  /** Runs a read of one partition; empty if this node does not lead it or has no memory in time. */
  private <T> Optional<T> withEnds(PartitionId partition, Function<Ends, Optional<T>> read) {
    return reads.run(
        READ_ACQUIRE_TIMEOUT_MS, () -> localRecordReader.ends(partition).flatMap(read));
  }

  /** Returns one record for display; empty if this node does not lead the partition. */
  public Optional<OneRecord.Response> one(
      PartitionId partition, OneRecord request, SchemaDecoder decoder) {
    return withEnds(
        partition,
        ends ->
            Optional.of(
                new OneRecord.Response(
                    read(partition, ends, request.offset())
                        .map(entry -> render(partition.index(), entry, request, decoder)))));
  }

  private Rendered render(int partition, Entry entry, OneRecord request, SchemaDecoder decoder) {
    Decoding how =
        decoding.decoding(decoder, request.types()).forTopic(request.partition().topic());
    var decoded = new ArrayList<DecodedRecord>(1);
    if (DecodingThreads.blocks(how, entry)) {
      var pending = new ArrayDeque<>(List.of(entry));
      decoding.run(
          () ->
              Optional.ofNullable(pending.poll())
                  .map(it -> DecodedRecord.of(partition, it, how, false)),
          decoded::add,
          READ_TIMEOUT_MS);
    } else {
      decoded.add(DecodedRecord.of(partition, entry, how, false));
    }
    DecodedRecord record =
        decoded.isEmpty()
            ? DecodedRecord.of(partition, entry, Decoding.NONE, false)
            : decoded.getFirst();
    return new Rendered(RecordJson.piece(record, request.skip(), decoded.isEmpty()));
  }

  /** Returns the exact content of one record; empty if this node does not lead the partition. */
  public Optional<Content.Response> content(PartitionId partition, long offset) {
    return withEnds(
        partition,
        ends -> Optional.of(new Content.Response(contentOf(read(partition, ends, offset)))));
  }

  private static Content.Result contentOf(Optional<Entry> entry) {
    if (entry.isEmpty()) {
      return new Content.Missing();
    }
    RecordContent record = entry.get().content();
    return record.sizeBytes() > Content.MAX_BYTES
        ? new Content.TooLarge()
        : new Content.Stored(record);
  }

  private Optional<Entry> read(PartitionId partition, Ends ends, long offset) {
    var found = new ArrayList<Entry>(1);
    if (offset >= ends.start() && offset < ends.end()) {
      localRecordReader.readLocal(partition, new Range(offset, offset + 1), false, 1, found::add);
    }
    return found.stream().findFirst();
  }

  /** Returns consecutive records; empty if this node does not lead the partition. */
  public Optional<Rendered> messages(PartitionId partition, Messages request) {
    return withEnds(
        partition,
        ends ->
            (request.from() instanceof From.Latest
                    ? Optional.of(Math.max(ends.start(), ends.end() - request.limit()))
                    : localRecordReader.first(partition, request.from()))
                .map(from -> messages(partition, ends, from, request.limit())));
  }

  private Rendered messages(PartitionId partition, Ends ends, long from, int limit) {
    List<Found> found = new ArrayList<>();
    var keptBytes = new AtomicLong();
    // The response is built from two more copies of the records.
    BooleanSupplier hasRoom = () -> found.size() < limit && keptBytes.get() < reads.slotBytes() / 4;
    Consumer<Entry> keep =
        entry -> {
          if (hasRoom.getAsBoolean()) {
            found.add(new Found(entry.offset(), entry.timestampMs(), RecordJson.message(entry)));
            keptBytes.addAndGet(found.getLast().json().length());
          }
        };
    long next = Math.min(from, ends.end());
    long bytes = 0;
    while (hasRoom.getAsBoolean() && next < ends.end() && bytes < MESSAGES_BYTES) {
      var left = new Range(next, ends.end());
      if (!(localRecordReader.readLocal(partition, left, false, limit - found.size(), keep)
          instanceof ReadResult.Success seen)) {
        break;
      }
      bytes += seen.bytes();
      next = hasRoom.getAsBoolean() ? seen.range().to() : found.getLast().offset() + 1;
    }
    var json = new JsonWriter().begin().put("start", ends.start()).put("end", ends.end());
    return new Rendered(
        json.put("next", next).raw("messages", RecordJson.array(found)).end().toString());
  }

  /** The state of one request. */
  private final class Round {
    private final TopicId topic;
    private final Records query;
    private final PageOrder order;
    private final PartitionReader.Scan scan;
    private final long untilNs;
    private long keptBytes;

    /** The ranks of the records found for the page so far, largest first. */
    private final PriorityQueue<Long> ranks = new PriorityQueue<>(Comparator.reverseOrder());

    Round(TopicId topic, Records query, PartitionReader.Scan scan, long withinMs) {
      this.topic = topic;
      this.query = query;
      this.order = scan.order();
      this.scan = scan;
      this.untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(withinMs);
    }

    /**
     * @param mayRead false while other requests have the memory, in which case nothing is read and
     *     the whole range is left for the next request
     */
    Search.Response answer(boolean mayRead) {
      List<PartitionReader> readers = open();
      if (mayRead) {
        read(readers);
      }
      List<PartitionPage> parts =
          readers.stream().map(PartitionReader::part).flatMap(Optional::stream).toList();
      List<PartitionPage> shown = RecordPage.of(parts, order, query.limit()).parts();
      return new Search.Response(
          shown,
          shown.stream()
              .flatMap(part -> part.skipped().stream())
              .filter(skipped -> skipped.reason().equals(Verdict.Reason.UNDECODABLE.name()))
              .map(PartitionPage.Skipped::detail)
              .findFirst(),
          Optional.of(scan.matcher().filter().fieldPresence()));
    }

    private boolean hasTime() {
      return System.nanoTime() < untilNs;
    }

    /** Opens all partitions in parallel, as each waits for its event loop. */
    private List<PartitionReader> open() {
      List<Future<Optional<PartitionReader>>> opened;
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        opened = query.parts().stream().map(part -> threads.submit(() -> open(part))).toList();
      }
      return opened.stream().map(Future::resultNow).flatMap(Optional::stream).toList();
    }

    private Optional<PartitionReader> open(Part part) {
      var partition = new PartitionId(topic, part.partition());
      return localRecordReader
          .ends(partition)
          .flatMap(ends ->
              left(partition, part, ends)
                  .map(left -> new PartitionReader(scan, partition, ends, left, part.reachedMs())));
    }

    private Optional<Range> left(PartitionId partition, Part part, Ends ends) {
      if (part.left().isPresent()) {
        long from = Math.clamp(part.left().get().from(), ends.start(), ends.end());
        return Optional.of(new Range(from, Math.clamp(part.left().get().to(), from, ends.end())));
      }
      return order == PageOrder.NEWEST_FIRST
          ? Optional.of(new Range(ends.start(), ends.end()))
          : localRecordReader
              .first(partition, query.from())
              .map(from -> new Range(Math.min(from, ends.end()), ends.end()));
    }

    /**
     * Reads until the page is complete or a limit is reached. At least one read is performed, so
     * that every request makes progress.
     */
    private void read(List<PartitionReader> readers) {
      long bytes = 0;
      Optional<PartitionReader> next = next(readers);
      while (next.isPresent()) {
        int known = next.get().found().size();
        bytes += next.get().readNext();
        next.get().found().stream().skip(known).forEach(this::count);
        next =
            bytes < MAX_BYTES && keptBytes < scan.maxKeptBytes() && hasTime()
                ? next(readers)
                : Optional.empty();
      }
    }

    private void count(Found found) {
      keptBytes += found.json().length();
      ranks.add(order.rank(found.timestampMs()));
      if (ranks.size() > query.limit()) {
        ranks.remove();
      }
    }

    /** Returns the partition that may have the next record of the page. */
    private Optional<PartitionReader> next(List<PartitionReader> readers) {
      long last = ranks.size() < query.limit() ? Long.MAX_VALUE : ranks.element();
      return readers.stream()
          .filter(reader -> reader.hasMore() && reader.rank() < last)
          .min(Comparator.comparingLong(PartitionReader::rank));
    }
  }
}
