package io.dure.log.compaction;

import io.dure.log.format.EmptyBatch;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Writes the retained records of a group into a new segment. A single segment is written only once
 * a batch of it has changed, so that an unchanged one is merely read. Confined to one thread at a
 * time.
 */
final class GroupRewrite {
  /** Written bytes delay the flushes of clients' records more than read bytes do. */
  private static final long WRITTEN_BYTE_COST = 3;

  /** The first batch that changes, which waits while the batches before it are copied. */
  private record Change(ByteBuffer batch, ByteBuffer left) {}

  private final Compaction.Start start;
  private final Compaction.Group group;
  private final CompactionFilter filter;
  private final SourceReader batches;
  private final SourceReader unchanged;
  private int unchangedBatches;
  private Optional<Change> firstChange = Optional.empty();
  private Optional<SegmentWriter> writer = Optional.empty();

  GroupRewrite(Compaction.Start start, Compaction.Group group, CompactionFilter filter) {
    this.start = start;
    this.group = group;
    this.filter = filter;
    this.batches = new SourceReader(start, group.sources());
    this.unchanged = new SourceReader(start, group.sources());
  }

  Compaction.Group group() {
    return group;
  }

  /** Returns the new segment, or empty if nothing has changed so far. */
  Optional<SegmentWriter> writer() {
    return writer;
  }

  boolean hasMore() {
    return batches.hasMore() || firstChange.isPresent();
  }

  /** Processes one batch, and returns the {@linkplain Compaction#STEP_COST cost}. */
  long advance() {
    if (firstChange.isPresent()) {
      return copyUpTo(firstChange.get());
    }
    ByteBuffer batch = batches.next();
    ByteBuffer left = filter.apply(batch);
    if (writer.isPresent()) {
      return Compaction.costOf(batch) + write(batch, left);
    }
    if (group.sources().size() == 1 && (left.equals(batch) || EmptyBatch.is(batch, 0))) {
      unchangedBatches++;
    } else {
      writer =
          Optional.of(new SegmentWriter(start.disk(), start.directory(), group, start.settings()));
      firstChange = Optional.of(new Change(batch, left));
    }
    return Compaction.costOf(batch);
  }

  private long copyUpTo(Change change) {
    if (unchangedBatches > 0) {
      ByteBuffer batch = unchanged.next();
      unchangedBatches--;
      return batch.remaining()
          + write(batch, EmptyBatch.is(batch, 0) ? ByteBuffer.allocate(0) : batch);
    }
    unchanged.close();
    firstChange = Optional.empty();
    return write(change.batch(), change.left());
  }

  private long write(ByteBuffer batch, ByteBuffer left) {
    writer.orElseThrow().append(batch, left);
    return WRITTEN_BYTE_COST * left.remaining();
  }

  /** Closes the sources, and deletes the new segment. */
  void abandon() {
    try (batches;
        unchanged) {
      writer.ifPresent(SegmentWriter::abandon);
    }
  }
}
