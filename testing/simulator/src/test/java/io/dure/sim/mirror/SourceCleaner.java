package io.dure.sim.mirror;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One pass of Kafka's log cleaner. It keeps the last committed record of each key, and removes a
 * tombstone or the marker of a vanished transaction only after the delete horizon that an earlier
 * pass has set. The last batch of each producer and of the pass remain as empty batches.
 */
final class SourceCleaner {
  private final SourceLog log;
  private final long wallMs;
  private final long deleteRetentionMs;
  private final Map<String, Long> lastOffsets = new HashMap<>();
  private final Map<Long, LogBatch> lastOfProducers = new HashMap<>();

  /** The producers whose current transaction has a batch in the log. */
  private final Set<Long> withBatches = new HashSet<>();

  SourceCleaner(SourceLog log, long wallMs, long deleteRetentionMs) {
    this.log = log;
    this.wallMs = wallMs;
    this.deleteRetentionMs = deleteRetentionMs;
  }

  /** Compacts the batches that end by this offset and by the last stable offset. */
  void cleanTo(long offset) {
    log.cleanedEnd = Math.max(log.cleanedEnd, Math.min(offset, log.lastStable()));
    log.endAtCleaning = log.end();
    List<SourceLog.Stored> range = List.copyOf(log.stored().headMap(log.cleanedEnd, true).values());
    range.stream()
        .flatMap(each -> each.batch().items().stream())
        .filter(item -> !log.transactions().isAborted(item))
        .forEach(item -> lastOffsets.put(item.key(), item.offset()));
    log.stored()
        .values()
        .forEach(each ->
            lastOfProducers.merge(each.batch().writer().id(), each.batch(), SourceCleaner::later));
    for (SourceLog.Stored each : range) {
      LogBatch batch = each.batch();
      boolean isExpired = each.deleteHorizonMs().filter(it -> it <= wallMs).isPresent();
      boolean isLast = batch.end() == range.getLast().batch().end();
      if (!batch.isControl()) {
        cleanData(each, isExpired, isLast);
      } else if (!withBatches.remove(batch.writer().id())) {
        replace(each, isExpired ? batch.retaining(List.of()) : batch, true, isLast);
      }
    }
  }

  /** A producer is remembered by its last data batch, unless a marker has raised its epoch. */
  private static LogBatch later(LogBatch before, LogBatch next) {
    boolean keepsData =
        next.isControl() && !before.isControl() && next.writer().epoch() == before.writer().epoch();
    return keepsData ? before : next;
  }

  private void cleanData(SourceLog.Stored stored, boolean isExpired, boolean isLast) {
    LogBatch batch = stored.batch();
    if (batch.content() == LogBatch.Content.TRANSACTIONAL) {
      withBatches.add(batch.writer().id());
    }
    List<LogBatch.Item> kept =
        batch.items().stream()
            .filter(item -> lastOffsets.getOrDefault(item.key(), -1L) == item.offset())
            .filter(item -> item.value().isPresent() || !isExpired)
            .toList();
    replace(
        stored, batch.retaining(kept), kept.stream().anyMatch(it -> it.value().isEmpty()), isLast);
  }

  private void replace(SourceLog.Stored old, LogBatch next, boolean expires, boolean isLast) {
    long producer = next.writer().id();
    boolean isLastOfProducer = producer >= 0 && lastOfProducers.get(producer).end() == next.end();
    Optional<Long> horizonMs =
        old.deleteHorizonMs()
            .or(() -> expires ? Optional.of(wallMs + deleteRetentionMs) : Optional.empty());
    old.written().cleaned = next.isEmpty();
    if (next.isEmpty() && !isLast && !isLastOfProducer) {
      log.stored().remove(next.end());
    } else if (!next.equals(old.batch()) || !horizonMs.equals(old.deleteHorizonMs())) {
      log.stored().put(next.end(), SourceLog.Stored.of(old.written(), next, horizonMs));
    }
  }
}
