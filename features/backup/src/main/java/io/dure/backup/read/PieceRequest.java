package io.dure.backup.read;

import io.dure.backup.format.ChunkFooter;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The download of one piece.
 *
 * @param footer empty if the whole object is downloaded, which then provides it
 * @param following chunks from this one on that are already listed
 */
record PieceRequest(
    Series series,
    StoredChunk stored,
    Optional<ChunkFooter> footer,
    long from,
    long end,
    List<StoredChunk> following) {
  /** Downloads and verifies the piece. It ends early before damage. Blocks. */
  Piece fetch(Downloads.Download download) {
    ScratchFiles.File file = download.open();
    if (footer.isPresent()) {
      ChunkFooter.Range range = rangeIn(footer.get());
      stored.download(range.position(), range.sizeBytes(), file);
      return file.view(bytes -> verify(download, file, footer.get(), bytes));
    }
    stored.download(0, (int) stored.chunk().sizeBytes(), file);
    return file.view(object -> {
      ChunkFooter found = series.footer(stored, object::slice);
      ChunkFooter.Range range = rangeIn(found);
      object.limit(range.position() + range.sizeBytes()).position(range.position());
      return verify(download, file, found, object);
    });
  }

  private ChunkFooter.Range rangeIn(ChunkFooter index) {
    return index.range(from, end, Integer.MAX_VALUE);
  }

  private Piece verify(
      Downloads.Download download, DiskFile file, ChunkFooter index, ByteBuffer bytes) {
    var chunk = new SeriesCursor.Opened(stored, index);
    Outcomes outcomes =
        series.needsOutcomes() ? Outcomes.of(series, chunk, end, following) : Outcomes.UNKNOWN;
    long limit = outcomes.readableEnd(from, end);
    var batches =
        VerifiedBatches.of(bytes, chunk, rangeIn(index), from, limit, series.isRestored());
    return new Piece(download, file, batches, outcomes, batches.end() >= stored.chunk().end());
  }
}
