package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import io.dure.search.RecordData;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * Finds the most recent records for {@code dure consume --last}. Filters, compaction and
 * transactions make their offsets unpredictable, so it reads backward in growing windows.
 */
final class ConsumeTail {
  private static final long MAX_BYTES = 64L << 20;
  private static final int ENTRY_OVERHEAD_BYTES = 256;
  private static final int WINDOW_GROWTH = 4;
  private static final long MAX_WINDOW = 1L << 40;

  private final Consumer<byte[], byte[]> consumer;
  private final ConsumeSelection selection;
  private final ConsumeStalls stalls;
  private final int count;
  private final Map<TopicPartition, Long> starts;
  private final Comparator<ConsumedRecord> oldestFirst;
  private final PriorityQueue<ConsumedRecord> newest;
  private final Map<TopicPartition, Long> matches = new HashMap<>();
  private long bytes;

  ConsumeTail(
      Consumer<byte[], byte[]> consumer,
      ConsumeSelection selection,
      ConsumeStalls stalls,
      int count,
      Map<TopicPartition, Long> starts) {
    this.consumer = consumer;
    this.selection = selection;
    this.stalls = stalls;
    this.count = count;
    this.starts = starts;
    Comparator<ConsumedRecord> byOffset = Comparator.comparingLong(each -> each.raw().offset());
    oldestFirst =
        starts.size() == 1
            ? byOffset
            : Comparator.<ConsumedRecord>comparingLong(each -> each.raw().timestamp())
                .thenComparing(byOffset)
                .thenComparingInt(each -> each.raw().partition());
    newest = new PriorityQueue<>(oldestFirst);
  }

  /** Returns the last records before the given offsets, oldest first. */
  List<ConsumedRecord> before(ConsumeEnds ends) throws InterruptedException {
    Map<TopicPartition, Long> unreadEnds = new HashMap<>(ends.offsets());
    for (long window = count; ; window = Math.min(MAX_WINDOW, window * WINDOW_GROWTH)) {
      unreadEnds
          .entrySet()
          .removeIf(end ->
              end.getValue() <= start(end.getKey())
                  || matches.getOrDefault(end.getKey(), 0L) >= count);
      if (unreadEnds.isEmpty()) {
        return newest.stream().sorted(oldestFirst).toList();
      }
      var windowEnds = new ConsumeEnds(Map.copyOf(unreadEnds));
      long size = window;
      unreadEnds.replaceAll((partition, end) -> Math.max(start(partition), end - size));
      read(unreadEnds, windowEnds);
    }
  }

  private long start(TopicPartition partition) {
    return starts.getOrDefault(partition, 0L);
  }

  private void read(Map<TopicPartition, Long> from, ConsumeEnds to) throws InterruptedException {
    consumer.assign(List.copyOf(from.keySet()));
    consumer.resume(from.keySet());
    from.forEach(consumer::seek);
    while (!to.pauseFinished(consumer)) {
      stalls.check();
      stalls.requireNotBlocked();
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(ConsumeLoop.POLL)) {
        if (to.includes(record)) {
          selection.select(record).ifPresent(this::add);
        }
      }
    }
  }

  private void add(ConsumedRecord record) {
    matches.merge(
        new TopicPartition(record.raw().topic(), record.raw().partition()), 1L, Long::sum);
    newest.add(record);
    bytes += size(record);
    if (newest.size() > count) {
      bytes -= size(newest.remove());
    }
    if (bytes > MAX_BYTES) {
      throw new CommandException(
          "the last %d records need more than 64 MiB of memory; request fewer, or use --since"
              .formatted(count));
    }
  }

  private static long size(ConsumedRecord record) {
    long size =
        ENTRY_OVERHEAD_BYTES
            + size(record.raw().serializedKeySize(), record.content().key())
            + size(record.raw().serializedValueSize(), record.content().value());
    for (Header header : record.raw().headers()) {
      size += ENTRY_OVERHEAD_BYTES + (header.value() == null ? 0 : header.value().length);
    }
    return size;
  }

  private static long size(long rawBytes, RecordData data) {
    byte[] text = data.text();
    return rawBytes + (text != null && data.isDecoded() ? 2L * text.length : 0);
  }
}
