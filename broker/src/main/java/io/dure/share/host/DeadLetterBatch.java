package io.dure.share.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.broker.coordinator.CoordinatorCore;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.LogRecord;
import io.dure.log.format.LogRecord.Header;
import io.dure.log.format.RecordWalk;
import io.dure.rpc.ShareKey;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.share.core.DeadLetter;
import io.dure.share.host.BatchIterator.Batch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds one batch from as many dead letters as fit, and at least one. The headers of KIP-1191
 * follow the record's own headers, so the last header of each name is the broker's.
 */
final class DeadLetterBatch implements RecordWalk.Reader {
  /** The maximum size of the length fields of a record or a header. */
  private static final int FIELD_BYTES = 24;

  private static final int HEADER_FIELD_BYTES = 10;

  /** No further source batch is read once this many bytes have been read or decoded. */
  private static final int MAX_READ_BYTES = 4 << 20;

  private final ShareKey key;
  private final String topic;
  private final List<DeadLetter> letters;
  private final int maxBytes;
  private final long wallMs;
  private final BatchBuilder builder = new BatchBuilder();
  private long bytes = BatchFormat.HEADER_BYTES;
  private long readBytes;
  private int added;
  private boolean isFull;

  /**
   * @param topic the name of the source topic
   * @param letters in ascending order
   * @param maxBytes the maximum batch size of the dead-letter topic
   */
  DeadLetterBatch(ShareKey key, String topic, List<DeadLetter> letters, int maxBytes, long wallMs) {
    this.key = key;
    this.topic = topic;
    this.letters = letters;
    this.maxBytes = maxBytes;
    this.wallMs = wallMs;
  }

  /** Returns the letters that are in the batch. */
  List<DeadLetter> letters() {
    return letters.subList(0, added);
  }

  ByteBuffer withoutRecords() {
    while (hasNext()) {
      add(Optional.empty(), Optional.empty(), headers(List.of()));
    }
    return builder.build();
  }

  /** Builds dead letters that contain copies of their records. */
  ByteBuffer withRecords(LeaderLog log) {
    var batches = new BatchIterator(log, Isolation.READ_UNCOMMITTED);
    addMissing(log.startOffset());
    while (hasNext() && readBytes < MAX_READ_BYTES) {
      Optional<Batch> batch = batches.seek(next().offset());
      if (batch.isPresent()) {
        readBytes += batch.get().slice().sizeBytes();
        RecordWalk.walkBounded(batch.get().read(), next().offset(), this);
      }
      addMissing(batch.map(it -> it.slice().end()).orElse(Long.MAX_VALUE));
    }
    return builder.build();
  }

  @Override
  public boolean record(LogRecord record) {
    readBytes += record.contentBytes();
    addMissing(record.offset());
    if (hasNext() && next().offset() == record.offset()) {
      Optional<byte[]> recordKey = record.key().map(CoordinatorCore::bytes);
      Optional<byte[]> value = record.value().map(CoordinatorCore::bytes);
      List<Header> headers = headers(record.headers());
      if (BatchFormat.HEADER_BYTES + sizeOf(recordKey, value, headers) > maxBytes) {
        addWithoutCopy("The record exceeds max.message.bytes of the dead-letter topic.");
      } else {
        add(recordKey, value, headers);
      }
    }
    return hasNext();
  }

  @Override
  public boolean unreadable(long from, long to) {
    readBytes += MAX_READ_BYTES; // the attempt may have been expensive
    addMissing(from);
    while (hasNext() && next().offset() < to) {
      addWithoutCopy("The record cannot be decoded.");
    }
    return false;
  }

  private boolean hasNext() {
    return !isFull && added < letters.size();
  }

  private DeadLetter next() {
    return letters.get(added);
  }

  private void addMissing(long end) {
    while (hasNext() && next().offset() < end) {
      addWithoutCopy("The record has been deleted from its topic.");
    }
  }

  private void addWithoutCopy(String reason) {
    List<Header> headers = headers(List.of());
    headers.add(header("copy.error", reason));
    add(Optional.empty(), Optional.empty(), headers);
  }

  private void add(Optional<byte[]> recordKey, Optional<byte[]> value, List<Header> headers) {
    bytes += sizeOf(recordKey, value, headers);
    isFull = added > 0 && bytes > maxBytes;
    if (!isFull) {
      builder.add(recordKey, value, headers, wallMs);
      added++;
    }
  }

  private List<Header> headers(List<Header> own) {
    DeadLetter letter = next();
    List<Header> headers = new ArrayList<>(own);
    headers.add(header("topic", topic));
    headers.add(header("topic.id", key.partition().topic().toString()));
    headers.add(header("partition", Integer.toString(key.partition().index())));
    headers.add(header("offset", Long.toString(letter.offset())));
    headers.add(header("group", key.groupId()));
    headers.add(header("delivery.count", Integer.toString(letter.deliveryCount())));
    headers.add(
        header(
            "message",
            switch (letter.cause()) {
              case REJECTED -> "Offset rejected by client.";
              case DELIVERY_LIMIT -> "Offset delivery count exceeded the threshold.";
              case OPERATOR -> "Offset rejected by an operator.";
            }));
    return headers;
  }

  private static Header header(String name, String value) {
    return new Header("__dlq.errors." + name, Optional.of(value.getBytes(UTF_8)));
  }

  private static long sizeOf(Optional<byte[]> key, Optional<byte[]> value, List<Header> headers) {
    long size = FIELD_BYTES + sizeOf(key) + sizeOf(value);
    for (Header header : headers) {
      size += HEADER_FIELD_BYTES + header.key().getBytes(UTF_8).length + sizeOf(header.value());
    }
    return size;
  }

  private static long sizeOf(Optional<byte[]> field) {
    return field.map(it -> it.length).orElse(0);
  }
}
