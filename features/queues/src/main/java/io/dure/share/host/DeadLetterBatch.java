package io.dure.share.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.base.DiskException;
import io.dure.broker.coordinator.CoordinatorCore;
import io.dure.config.TopicKeys;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.LogRecord;
import io.dure.log.format.LogRecord.Header;
import io.dure.log.format.Recompression;
import io.dure.log.format.RecordWalk;
import io.dure.metadata.TopicImage;
import io.dure.rpc.ShareKey;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome.Loading;
import io.dure.share.core.DeadLetter;
import io.dure.share.host.BatchIterator.Batch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Builds one batch from as many dead letters as fit, and at least one. The headers of KIP-1191
 * follow the record's own headers, so the last header of each name is the broker's. A dead letter
 * that exceeds the maximum batch size is alone in its batch, and compressed like its record.
 */
final class DeadLetterBatch implements RecordWalk.Reader {
  /** The maximum size of the length fields of a record or a header. */
  private static final int FIELD_BYTES = 24;

  private static final int HEADER_FIELD_BYTES = 10;

  /** No further source batch is read once this many bytes have been read or decoded. */
  private static final int MAX_READ_BYTES = 4 << 20;

  /** Limits the memory for a record that compression has made fit its topic. */
  private static final int MAX_EXPANDED_BYTES = 16 << 20;

  /** A record that has passed through a group's dead letters this often is in a cycle. */
  private static final int MAX_ROUNDS = 2;

  private static final int COMPRESSION_LEVEL = 3;
  private static final String PREFIX = "__dlq.errors.";

  private final ShareKey key;
  private final String topic;
  private final boolean holdsDeadLetters;
  private final boolean copies;
  private final List<DeadLetter> letters;
  private final int maxBytes;
  private final long wallMs;
  private final BatchBuilder builder = new BatchBuilder();
  private long bytes = BatchFormat.HEADER_BYTES;
  private long readBytes;
  private int added;
  private boolean isEmpty = true;
  private boolean isFull;
  private int sourceBytes;
  private int sourceCodec;
  private int codec;
  private int incomplete;

  /**
   * @param copies whether a dead letter contains its record
   * @param letters in ascending order
   * @param maxBytes the maximum batch size of the dead-letter topic
   */
  DeadLetterBatch(
      ShareKey key,
      TopicImage source,
      boolean copies,
      List<DeadLetter> letters,
      int maxBytes,
      long wallMs) {
    this.key = key;
    this.topic = source.name();
    this.holdsDeadLetters = TopicKeys.DEAD_LETTER_QUEUE.get(source.configs());
    this.copies = copies;
    this.letters = letters;
    this.maxBytes = maxBytes;
    this.wallMs = wallMs;
  }

  /** Returns the letters that are in the batch, or are omitted to end a cycle. */
  List<DeadLetter> letters() {
    return letters.subList(0, added);
  }

  /** Returns the number of letters that lack part of an existing record, or are omitted. */
  int incomplete() {
    return incomplete;
  }

  /**
   * Adds the letters whose records are in memory, up to the first that is not. Returns the records
   * that this one needs.
   *
   * @throws DiskException if the log cannot be read; the earlier letters remain added
   */
  Optional<Loading> read(LeaderLog log) {
    if (!copies && !holdsDeadLetters) {
      while (hasNext()) {
        add(Optional.empty(), Optional.empty(), headers(List.of()));
      }
    }
    var batches = new BatchIterator(log, Isolation.READ_UNCOMMITTED);
    addMissing(log.startOffset());
    while (hasNext() && readBytes < MAX_READ_BYTES) {
      switch (batches.at(next().offset())) {
        case BatchIterator.Waiting(Loading loading) -> {
          return Optional.of(loading);
        }
        case BatchIterator.End _ -> addMissing(Long.MAX_VALUE);
        case Batch batch -> {
          addFrom(batch.read());
          addMissing(batch.slice().end());
        }
      }
    }
    return Optional.empty();
  }

  /** Adds the letters of the records in a batch of the source. */
  void addFrom(ByteBuffer source) {
    sourceBytes = source.remaining();
    sourceCodec = BatchFormat.codec(source, source.position());
    readBytes += sourceBytes;
    RecordWalk.walkBounded(source, next().offset(), this);
  }

  /** Returns the batch, or empty if it has no letter. */
  Optional<ByteBuffer> finish() {
    if (isEmpty) {
      return Optional.empty();
    }
    return bytes > maxBytes && codec != 0
        ? Recompression.of(
            builder.build(), new Recompression.Target(codec, COMPRESSION_LEVEL), Integer.MAX_VALUE)
        : Optional.of(builder.build());
  }

  @Override
  public boolean record(LogRecord record) {
    readBytes += record.contentBytes();
    addMissing(record.offset());
    if (hasNext() && next().offset() == record.offset()) {
      addFor(record);
    }
    return hasNext();
  }

  private void addFor(LogRecord record) {
    // These headers are kept even without a copy, so that a cycle of groups is recognized.
    List<Header> groups =
        record.headers().stream().filter(it -> it.key().equals(PREFIX + "group")).toList();
    byte[] own = key.groupId().getBytes(UTF_8);
    long rounds = groups.stream().filter(it -> Arrays.equals(own, it.value().orElse(null))).count();
    long limit = Math.max(MAX_EXPANDED_BYTES, Math.max(maxBytes, sourceBytes));
    if (holdsDeadLetters && rounds >= MAX_ROUNDS) {
      incomplete++;
      added++;
    } else if (!copies) {
      add(Optional.empty(), Optional.empty(), headers(groups));
    } else if (record.contentBytes() <= limit && !record.isAbridged()) {
      add(record.key(), record.value(), headers(record.headers()));
    } else if (record.contentBytes() - record.omittedBytes() - sizeOf(record.value()) <= limit) {
      addIncomplete(record.key(), record.headers(), "The value is too large to copy.");
    } else {
      addIncomplete(Optional.empty(), groups, "The record is too large to copy.");
    }
  }

  @Override
  public boolean unreadable(long from, long to) {
    readBytes += MAX_READ_BYTES; // the attempt may have been expensive
    addMissing(from);
    while (hasNext() && next().offset() < to) {
      addIncomplete(Optional.empty(), List.of(), "The record cannot be decoded.");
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
      List<Header> headers = headers(List.of());
      headers.add(header("copy.error", "The record has been deleted from its topic."));
      add(Optional.empty(), Optional.empty(), headers);
    }
  }

  private void addIncomplete(Optional<ByteBuffer> recordKey, List<Header> own, String reason) {
    List<Header> headers = headers(own);
    headers.add(header("copy.error", reason));
    add(recordKey, Optional.empty(), headers);
    incomplete += isFull ? 0 : 1;
  }

  private void add(
      Optional<ByteBuffer> recordKey, Optional<ByteBuffer> value, List<Header> headers) {
    long size = sizeOf(recordKey, value, headers);
    isFull = !isEmpty && bytes + size > maxBytes;
    if (!isFull) {
      builder.add(
          recordKey.map(CoordinatorCore::bytes),
          value.map(CoordinatorCore::bytes),
          headers,
          wallMs);
      bytes += size;
      codec = sourceCodec;
      isEmpty = false;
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
    return new Header(PREFIX + name, Optional.of(value.getBytes(UTF_8)));
  }

  private static long sizeOf(
      Optional<ByteBuffer> key, Optional<ByteBuffer> value, List<Header> headers) {
    long size = FIELD_BYTES + sizeOf(key) + sizeOf(value);
    for (Header header : headers) {
      size +=
          HEADER_FIELD_BYTES
              + header.key().getBytes(UTF_8).length
              + header.value().map(it -> it.length).orElse(0);
    }
    return size;
  }

  private static long sizeOf(Optional<ByteBuffer> field) {
    return field.map(ByteBuffer::remaining).orElse(0);
  }
}
