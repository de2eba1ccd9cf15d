package io.dure.server;

import io.dure.base.PartitionId;
import io.dure.console.LocalRecordReader;
import io.dure.log.format.BatchRecords;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.log.segment.LogSlice;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads records of the partitions that this broker leads, for the console. Blocks; safe for all
 * threads.
 */
final class InProcessRecordReader implements LocalRecordReader {
  private static final int READ_BYTES = 1 << 20;
  private static final int READS = 8;
  private static final int SHOWN_BYTES = 16 << 10;

  // Positions of attributes and timestamps in a batch header (magic 2).
  private static final int ATTRIBUTES_AT = 21;
  private static final int FIRST_TIME_AT = 27;
  private static final int LAST_TIME_AT = 35;
  private static final int TIMES_END = 43;
  private static final int LOG_APPEND_TIME = 0x08;

  /**
   * Reads at the same time; each may decompress a record of {@value BatchRecords#MAX_RECORD_BYTES}
   * bytes.
   */
  private static final int LOOKS_AT_A_TIME = 4;

  private final Semaphore looks = new Semaphore(LOOKS_AT_A_TIME, true);
  private final Supplier<Optional<Partitions>> partitions;

  InProcessRecordReader(Supplier<Optional<Partitions>> partitions) {
    this.partitions = partitions;
  }

  @Override
  public Optional<Ends> ends(PartitionId partition) {
    Optional<Long> start = locate(partition, new Locate.Earliest());
    Optional<Long> end = locate(partition, new Locate.Latest(Isolation.READ_UNCOMMITTED));
    return start.flatMap(from -> end.map(to -> new Ends(from, to)));
  }

  private Optional<Long> locate(PartitionId partition, Locate what) {
    return this.<LocateOutcome>waitFor(
            (all, done) -> all.locate(partition, what, -1, Runnable::run, done))
        .flatMap(outcome ->
            outcome instanceof LocateOutcome.Found found
                ? Optional.of(found.offset())
                : Optional.empty());
  }

  @Override
  public Optional<Reading> read(PartitionId partition, From from, int most) {
    Optional<Ends> ends = ends(partition);
    if (ends.isEmpty()) {
      return Optional.empty();
    }
    long next = first(partition, from, ends.get());
    List<Message> messages = new ArrayList<>();
    for (int i = 0; i < READS && messages.size() < most && next < ends.get().end(); i++) {
      Optional<LogSlice> slice = slice(partition, next, READ_BYTES);
      if (slice.isEmpty() || slice.get().sizeBytes() == 0) {
        break;
      }
      List<Message> some = messages(slice.get(), next, most - messages.size());
      messages.addAll(some);
      next =
          messages.size() == most && !some.isEmpty()
              ? some.getLast().offset() + 1
              : slice.get().end();
    }
    return Optional.of(new Reading(ends.get(), next, messages));
  }

  private List<Message> messages(LogSlice slice, long from, int most) {
    looks.acquireUninterruptibly();
    try {
      return RecordWalk.first(bytes(slice), from, most, InProcessRecordReader::message);
    } finally {
      looks.release();
    }
  }

  @Override
  public Optional<Long> first(PartitionId partition, From from) {
    return ends(partition).map(ends -> first(partition, from, ends));
  }

  @Override
  public Look look(
      PartitionId partition, Stretch stretch, boolean fromEnd, int most, Consumer<Entry> reader) {
    looks.acquireUninterruptibly();
    try {
      var look = new RecordRangeReader(request -> read(partition, request), stretch, most, reader);
      return fromEnd ? look.atEnd() : look.atStart();
    } finally {
      looks.release();
    }
  }

  private long first(PartitionId partition, From from, Ends ends) {
    long wanted =
        switch (from) {
          case From.Earliest _ -> ends.start();
          case From.Last last -> ends.end() - last.records();
          case From.Offset offset -> offset.offset();
          case From.Time time ->
              locate(partition, new Locate.AtTime(time.timestampMs(), Isolation.READ_UNCOMMITTED))
                  .filter(found -> found >= 0)
                  .orElse(ends.end());
        };
    return Math.clamp(wanted, ends.start(), ends.end());
  }

  private static ByteBuffer bytes(LogSlice slice) {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    slice.file().read(slice.position(), bytes);
    return bytes.flip();
  }

  private static Message message(LogRecord record) {
    return new Message(
        record.offset(),
        record.timestampMs(),
        shown(record.key()),
        size(record.key()),
        shown(record.value()),
        size(record.value()));
  }

  private static int size(Optional<ByteBuffer> bytes) {
    return bytes.map(ByteBuffer::remaining).orElse(-1);
  }

  private static byte[] shown(Optional<ByteBuffer> bytes) {
    var shown = new byte[Math.min(SHOWN_BYTES, Math.max(0, size(bytes)))];
    bytes.ifPresent(all -> all.duplicate().get(shown));
    return shown;
  }

  @Override
  public Optional<Unread> unread(PartitionId partition, long offset) {
    Optional<Ends> ends = ends(partition);
    if (ends.isEmpty()) {
      return Optional.empty();
    }
    long from = Math.max(offset, ends.get().start());
    long oldestMs =
        from >= ends.get().end()
            ? -1
            : slice(partition, from, 1).map(InProcessRecordReader::timeOf).orElse(-1L);
    return Optional.of(new Unread(ends.get().end(), oldestMs));
  }

  /**
   * The timestamp of the first record in a batch. That is close enough, and needs no decompression.
   */
  private static long timeOf(LogSlice slice) {
    if (slice.sizeBytes() < TIMES_END) {
      return -1;
    }
    ByteBuffer header = ByteBuffer.allocate(TIMES_END);
    slice.file().read(slice.position(), header);
    header.flip();
    boolean byLeader = (header.getShort(ATTRIBUTES_AT) & LOG_APPEND_TIME) != 0;
    return header.getLong(byLeader ? LAST_TIME_AT : FIRST_TIME_AT);
  }

  private Optional<ReadOutcome> read(PartitionId partition, ReadRequest request) {
    return waitFor((all, done) -> all.read(partition, request, Runnable::run, done));
  }

  private Optional<LogSlice> slice(PartitionId partition, long from, int maxBytes) {
    return read(partition, new ReadRequest(from, maxBytes, -1, -1, Isolation.READ_UNCOMMITTED))
        .flatMap(outcome ->
            outcome instanceof ReadOutcome.Found found
                ? Optional.of(found.slice())
                : Optional.empty());
  }

  private interface Question<T> {
    void ask(Partitions all, Consumer<T> done);
  }

  private <T> Optional<T> waitFor(Question<T> question) {
    return partitions.get().flatMap(all -> LoopQuery.<T>ask(done -> question.ask(all, done)));
  }
}
