package io.dure.backup.core;

import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Selects the small chunks that are stored again as one, so that the requests of a reader follow
 * the amount of data, and not the number of restore points.
 *
 * <p>The sweep stores 16 or more consecutive small chunks again as one chunk of at most 4 MiB. An
 * earlier point cannot use a chunk that ends after its named one, so the small chunks stay until
 * such points have expired. The replacement is read back directly before their deletion. The same
 * rewrite removes deleted records from the start of a chunk, after a tenth of the retention
 * (invariant 7).
 */
public final class MergeRules {
  public static final int MIN_CHUNKS = 16;

  /** At this size, the transfer takes longer than the request. */
  public static final long MAX_BYTES = 4 << 20;

  /** Bounds the requests of one merge. */
  private static final int MAX_CHUNKS = 256;

  /** Each merge multiplies the size of a record's chunk by this factor, so it is rarely copied. */
  private static final int GROWTH = 4;

  /**
   * Consecutive chunks.
   *
   * @param from the first offset that is still needed
   * @param named a chunk with whose history {@code last} must agree
   */
  public record Run(long from, Chunk last, Chunk named) {}

  private MergeRules() {}

  /**
   * @param spans the offsets of one series that are read now
   * @param chunks the complete chunks of that series
   */
  public static List<Run> runs(List<Span> spans, List<Chunk> chunks) {
    List<Run> runs = new ArrayList<>();
    for (Span span : chunks.size() < MIN_CHUNKS ? List.<Span>of() : united(spans)) {
      List<Chunk> usable = new ArrayList<>(Chain.usableFor(span.last(), chunks));
      usable.removeIf(it -> it.end() > span.end() || it.end() <= span.from());
      while (!usable.isEmpty()) {
        long first = usable.stream().mapToLong(Chunk::from).min().orElseThrow();
        List<Chunk> chain = Chain.from(usable, Math.max(first, span.from()));
        addRuns(chain, span, runs);
        usable.removeIf(it -> it.end() <= chain.getLast().end());
      }
    }
    return runs;
  }

  private static List<Span> united(List<Span> spans) {
    List<Span> united = new ArrayList<>();
    for (Span span : spans.stream().sorted(Comparator.comparingLong(Span::from)).toList()) {
      if (united.isEmpty() || united.getLast().end() < span.from()) {
        united.add(span);
      } else if (united.getLast().end() < span.end()) {
        united.add(Span.of("", span.last(), united.removeLast().from(), span.end(), 0, -1));
      }
    }
    return united;
  }

  private static void addRuns(List<Chunk> chain, Span span, List<Run> runs) {
    for (int first = 0; first + MIN_CHUNKS <= chain.size(); ) {
      int count = countFrom(chain.subList(first, Math.min(chain.size(), first + MAX_CHUNKS)));
      if (count > 0) {
        long from = Math.max(span.from(), chain.get(first).from());
        runs.add(new Run(from, chain.get(first + count - 1), span.last()));
      }
      first += Math.max(1, count);
    }
  }

  /** Returns the length of the longest run that begins with the first chunk, or 0. */
  private static int countFrom(List<Chunk> chunks) {
    int count = 0;
    long bytes = 0;
    long largest = 0;
    for (int i = 0; i < chunks.size() && bytes + chunks.get(i).sizeBytes() <= MAX_BYTES; i++) {
      bytes += chunks.get(i).sizeBytes();
      largest = Math.max(largest, chunks.get(i).sizeBytes());
      if (i + 1 >= MIN_CHUNKS && GROWTH * largest <= bytes) {
        count = i + 1;
      }
    }
    return count;
  }
}
