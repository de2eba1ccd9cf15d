package io.dure.log;

import io.dure.log.files.Load;
import io.dure.log.producer.ProducerReplay;
import io.dure.log.segment.Segment;
import java.util.List;

/** Replays the producer state of segments on another thread. */
abstract class ReplayLoad implements Load {
  final LogState log;
  final ProducerReplay replay;
  private final List<Segment> segments;
  private final long changes;
  private final Object purpose;

  /**
   * @param last the index of the last segment to read
   */
  ReplayLoad(LogState log, int last, Object purpose) {
    this.log = log;
    this.segments = List.copyOf(log.segments.subList(0, last + 1));
    this.replay = ProducerReplay.detached(log.files, segments);
    this.changes = changes();
    this.purpose = purpose;
  }

  private long changes() {
    return segments.stream().mapToLong(Segment::changes).sum();
  }

  final boolean isCurrent() {
    return changes == changes();
  }

  @Override
  public final Object key() {
    return List.of(segments.getFirst(), segments.getLast(), changes, purpose);
  }

  @Override
  public final boolean isLong() {
    return true;
  }
}
