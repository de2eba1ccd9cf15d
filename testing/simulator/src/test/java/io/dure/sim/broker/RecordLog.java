package io.dure.sim.broker;

import io.dure.log.format.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** The records of a partition, with the outcome of each transaction. */
public final class RecordLog {
  /** The value of a record without a key that only tests whether a topic is writable. */
  public static final String PROBE = "early";

  /** A record, and the marker that has ended its transaction. */
  public static final class Entry {
    public final LogRecord record;
    private long markerOffset = Long.MAX_VALUE;
    private boolean isCommitted;

    private Entry(LogRecord record) {
      this.record = record;
    }

    /** Returns whether a {@code read_committed} consumer gets the record from a log of this end. */
    public boolean isVisible(long end) {
      return record.offset() < end
          && record.marker().isEmpty()
          && !isProbe(record)
          && (!record.transactional() || (isCommitted && markerOffset < end));
    }
  }

  private final NavigableMap<Long, Entry> entries = new TreeMap<>();
  private final Map<Long, List<Entry>> open = new HashMap<>();

  /** The size of all known batches up to each batch's end offset. */
  private final NavigableMap<Long, Long> positions = new TreeMap<>(Map.of(0L, 0L));

  private final BitSet skipped = new BitSet();
  private Optional<RecordLog> origin = Optional.empty();
  private long originStart;
  private long end;

  public void append(ByteBuffer batches) {
    for (RecordBatch batch : MemoryRecords.readableRecords(batches.duplicate()).batches()) {
      positions.put(batch.nextOffset(), bytesBefore(batch.baseOffset()) + batch.sizeInBytes());
    }
    append(LogRecord.in(batches), LogRecord.endOf(batches));
  }

  /** Returns the size of the known batches that end at or before this offset. */
  public long bytesBefore(long offset) {
    return positions.floorEntry(offset).getValue();
  }

  /** Returns whether all records from this offset on have been observed. */
  public boolean isKnownFrom(long offset) {
    return skipped.length() <= offset;
  }

  private void append(List<LogRecord> records, long nextEnd) {
    for (LogRecord record : records) {
      var entry = new Entry(record);
      entries.put(record.offset(), entry);
      if (record.marker().isPresent()) {
        for (Entry each : open.getOrDefault(record.producerId(), List.of())) {
          each.markerOffset = record.offset();
          each.isCommitted = record.marker().get().commit();
        }
        open.remove(record.producerId());
      } else if (record.transactional()) {
        open.computeIfAbsent(record.producerId(), _ -> new ArrayList<>()).add(entry);
      }
    }
    end = nextEnd;
  }

  /** Replaces the records below an offset with those of the log that they were copied from. */
  public void inherit(RecordLog source, long offset) {
    List<LogRecord> records = new ArrayList<>(source.all(0, offset));
    records.addAll(all(offset, Long.MAX_VALUE));
    entries.clear();
    open.clear();
    append(records, end);
  }

  /**
   * Makes the skipped offsets those of another log, from which this one is restored.
   *
   * @param start the log start offset of the restore point
   */
  public void borrowFrom(RecordLog source, long start) {
    origin = Optional.of(source);
    originStart = start;
  }

  /** Omits the records that were committed and deleted before they could be observed. */
  public List<LogRecord> withoutSkipped(List<LogRecord> records) {
    return records.stream()
        .filter(it -> entries.containsKey(it.offset()) || !skipped.get((int) it.offset()))
        .toList();
  }

  /** Removes the records from this offset on, and returns the log as it was. */
  public RecordLog truncateTo(long offset) {
    var former = new RecordLog();
    former.entries.putAll(entries);
    former.skipped.or(skipped);
    former.positions.putAll(positions);
    former.end = end;
    entries.tailMap(offset).clear();
    positions.tailMap(offset, false).clear();
    end = offset;
    return former;
  }

  /** Returns the last stable offset that the log had when it ended at this offset. */
  public long lastStableAt(long offset) {
    return entries.headMap(offset).values().stream()
        .filter(it -> it.record.transactional() && it.record.marker().isEmpty())
        .filter(it -> it.markerOffset >= offset)
        .mapToLong(it -> it.record.offset())
        .findFirst()
        .orElse(offset);
  }

  public void skipTo(long offset) {
    if (offset > end) {
      skipped.set((int) end, (int) offset);
      origin.ifPresent(
          it -> entries.putAll(it.entries.subMap(Math.clamp(originStart, end, offset), offset)));
    }
    end = Math.max(end, offset);
  }

  public long end() {
    return end;
  }

  public long lastStable() {
    return open.values().stream().mapToLong(it -> it.getFirst().record.offset()).min().orElse(end);
  }

  public Collection<Entry> entries() {
    return entries.values();
  }

  public Optional<Entry> at(long offset) {
    return Optional.ofNullable(entries.get(offset));
  }

  /** Returns the records and markers from {@code from} to {@code to} (exclusive). */
  public List<LogRecord> all(long from, long to) {
    return entries.subMap(from, to).values().stream().map(it -> it.record).toList();
  }

  /** Returns the visible records, as if the log ended at {@code to} and the rest were aborted. */
  public List<LogRecord> visible(long from, long to) {
    return entries.subMap(from, Math.max(from, to)).values().stream()
        .filter(it -> it.isVisible(to))
        .map(it -> it.record)
        .toList();
  }

  /** Returns the last visible value of each key. */
  public Map<String, String> state(long to) {
    Map<String, String> state = new TreeMap<>();
    for (LogRecord record : visible(0, to)) {
      if (record.value().isPresent()) {
        state.put(text(record.key()), text(record.value()));
      } else {
        state.remove(text(record.key()));
      }
    }
    return state;
  }

  public static boolean isProbe(LogRecord record) {
    return record.key().isEmpty()
        && record.value().equals(Optional.of(StandardCharsets.UTF_8.encode(PROBE)));
  }

  /** Returns the value of a record's last header with this name, as text. */
  public static Optional<String> header(LogRecord record, String name) {
    return record.headers().reversed().stream()
        .filter(header -> header.key().equals(name))
        .findFirst()
        .flatMap(LogRecord.Header::value)
        .map(value -> new String(value, StandardCharsets.UTF_8));
  }

  public static String text(Optional<ByteBuffer> bytes) {
    return StandardCharsets.ISO_8859_1.decode(bytes.orElseThrow().duplicate()).toString();
  }
}
