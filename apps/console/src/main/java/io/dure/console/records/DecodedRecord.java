package io.dure.console.records;

import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Header;
import io.dure.search.SearchedRecord;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.search.SearchedRecord.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A stored record with its decoded key and value. */
record DecodedRecord(Entry entry, SearchedRecord content) {
  /**
   * @param isSearch whether all of a key or value is needed, even if it is too large to be decoded
   */
  static DecodedRecord of(int partition, Entry entry, Decoding decoding, boolean isSearch) {
    int maxBytes = isSearch ? Integer.MAX_VALUE : DecodingThreads.MAX_DECODED_BYTES + 1;
    return new DecodedRecord(
        entry,
        decoding.decode(
            partition,
            entry.offset(),
            entry.timestampMs(),
            bytes(entry.key(), maxBytes),
            bytes(entry.value(), maxBytes),
            headers(entry)));
  }

  static List<RecordHeader> headers(Entry entry) {
    List<RecordHeader> headers = new ArrayList<>();
    for (Header header : entry.headers()) {
      headers.add(new RecordHeader(header.key(), bytes(header.value(), Integer.MAX_VALUE)));
    }
    return headers;
  }

  /** Returns a copy of a field's bytes, or null for a null field. */
  private static byte @Nullable [] bytes(Optional<ByteBuffer> field, int maxBytes) {
    if (field.isEmpty()) {
      return null;
    }
    var bytes = new byte[Math.min(field.get().remaining(), maxBytes)];
    field.get().get(field.get().position(), bytes);
    return bytes;
  }
}
