package io.dure.backup.restore;

import io.dure.backup.host.BackupServices;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Series;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.PartitionBackup;
import io.dure.model.RestoreGap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A partition in a restore point, with its records in both tiers.
 *
 * @param topic the topic's name in the point
 * @param url the backup that has the point
 * @param remote the tiered records before the local ones
 */
record SourcePartition(
    PartitionId id, String topic, String url, List<Span> remote, PartitionBackup local) {
  long start() {
    return remote.isEmpty() ? local.start() : remote.getFirst().from();
  }

  long end() {
    return local.end();
  }

  /** Returns the spans of both tiers that have offsets, in ascending order. */
  List<Span> spans() {
    Optional<Span> last = local.last().map(it -> Span.of(url, it, local.start(), end(), 0, -1));
    return Stream.concat(remote.stream(), last.stream())
        .filter(it -> it.from() < it.end())
        .toList();
  }

  /** Returns the span that contains this offset, or else the next one. */
  Optional<Span> spanFrom(long offset) {
    return spans().stream().filter(it -> offset < it.end()).findFirst();
  }

  /** Returns the offsets between the spans, which the source cluster has given up. */
  List<RestoreGap> holes() {
    List<RestoreGap> holes = new ArrayList<>();
    long next = start();
    for (Span span : spans()) {
      if (next < span.from()) {
        holes.add(gap(next, span.from()));
      }
      next = span.end();
    }
    return holes;
  }

  Series series(BackupServices services, Span span) {
    return Series.of(services::reader, Optional.of(url), id, span);
  }

  RestoreGap gap(long from, long end) {
    return new RestoreGap(topic, id.index(), from, end);
  }

  /** Returns the part of a reader's gap that lies within a span. */
  RestoreGap.Found found(GapException e, Span span) {
    return new RestoreGap.Found(
        gap(e.gap().from(), Math.min(e.gap().end(), span.end())), e.reason());
  }
}
