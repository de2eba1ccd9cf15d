package io.dure.server.console;

import io.dure.base.PartitionId;
import io.dure.console.records.LocalRecordReader;
import io.dure.log.format.BatchFormat;
import io.dure.log.segment.LogSlice;
import io.dure.memory.MemoryBudget;
import io.dure.rpc.ConsoleRequest.Backlog;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Range;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads records for the console from the partitions that this broker leads. Calls block.
 * Thread-safe.
 */
public final class InProcessRecordReader implements LocalRecordReader {
  /** A read of tiered records that has waited this often is left to time out. */
  private static final int MAX_LOADS = 500;

  private final MemoryBudget budget;
  private final Supplier<Optional<Partitions>> partitions;

  public InProcessRecordReader(Supplier<Optional<Partitions>> partitions, MemoryBudget budget) {
    this.partitions = partitions;
    this.budget = budget;
  }

  @Override
  public MemoryBudget budget() {
    return budget;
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
  public Optional<Long> first(PartitionId partition, From from) {
    return ends(partition).map(ends -> first(partition, from, ends));
  }

  @Override
  public ReadResult readLocal(
      PartitionId partition, Range range, boolean fromEnd, int most, Consumer<Entry> reader) {

    var readLocal = new RecordRangeReader(request -> read(partition, request), range, most, reader);
    return fromEnd ? readLocal.atEnd() : readLocal.atStart();
  }

  private long first(PartitionId partition, From from, Ends ends) {
    long wanted =
        switch (from) {
          case From.Earliest _ -> ends.start();
          case From.Latest _ -> ends.end();
          case From.Offset offset -> offset.offset();
          case From.Time time ->
              locate(partition, new Locate.AtTime(time.timestampMs(), Isolation.READ_UNCOMMITTED))
                  .filter(found -> found >= 0)
                  .orElse(ends.end());
        };
    return Math.clamp(wanted, ends.start(), ends.end());
  }

  @Override
  public Optional<Backlog> backlog(PartitionId partition, long offset) {
    Optional<Ends> ends = ends(partition);
    if (ends.isEmpty()) {
      return Optional.empty();
    }
    long from = Math.max(offset, ends.get().start());
    long oldestMs =
        from >= ends.get().end()
            ? -1
            : firstBatch(partition, from).map(InProcessRecordReader::timeOf).orElse(-1L);
    return Optional.of(new Backlog(ends.get().end(), oldestMs, ends.get().start()));
  }

  /**
   * Returns the timestamp of the first record in a batch, which is accurate enough and needs no
   * decompression.
   */
  private static long timeOf(LogSlice slice) {
    if (slice.sizeBytes() < BatchFormat.HEADER_BYTES) {
      return -1;
    }
    ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
    slice.file().read(slice.position(), header);
    return BatchFormat.firstTimestamp(header, 0);
  }

  private Optional<ReadOutcome> read(PartitionId partition, ReadRequest request) {
    return waitFor((all, done) -> read(all, partition, request, MAX_LOADS, done));
  }

  private static void read(
      Partitions all,
      PartitionId id,
      ReadRequest request,
      int attempts,
      Consumer<ReadOutcome> done) {
    all.read(
        id,
        request,
        Runnable::run,
        outcome -> {
          if (!(outcome instanceof ReadOutcome.Loading loading)) {
            done.accept(outcome);
          } else if (attempts > 0) {
            Runnable again = () -> read(all, id, request, attempts - 1, done);
            all.watch(id, loading.offset(), request.isolation(), Runnable::run, again);
          }
        });
  }

  private Optional<LogSlice> firstBatch(PartitionId partition, long from) {
    return read(partition, new ReadRequest(from, 1, -1, -1, Isolation.READ_UNCOMMITTED))
        .flatMap(outcome ->
            outcome instanceof ReadOutcome.Found found
                ? Optional.of(found.slice())
                : Optional.empty());
  }

  private interface Request<T> {
    void run(Partitions all, Consumer<T> done);
  }

  private <T> Optional<T> waitFor(Request<T> request) {
    return partitions.get().flatMap(all -> LoopQuery.<T>run(done -> request.run(all, done)));
  }
}
