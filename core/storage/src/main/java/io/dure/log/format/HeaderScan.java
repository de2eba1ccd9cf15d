package io.dure.log.format;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/** Finds one header in each record of a batch, within the bounds of {@link BatchRecords}. */
public final class HeaderScan {
  /** Receives the records that have the header. */
  public interface Reader {
    /**
     * Returns whether to continue.
     *
     * @param index the zero-based index of the record in its batch
     * @param timestampMs the record's timestamp, or -1 if it has none
     * @param value the value of the record's last header with the name; empty if it is null
     */
    boolean header(int index, long timestampMs, Optional<byte[]> value);
  }

  private final String name;
  private final Reader reader;
  private int nextIndex;
  private Optional<String> abridged = Optional.empty();

  private HeaderScan(String name, Reader reader) {
    this.name = name;
    this.reader = reader;
  }

  /** Scans a single batch. Returns the reason its records cannot be decoded, if any. */
  public static Optional<String> read(ByteBuffer batch, String name, Reader reader) {
    var scan = new HeaderScan(name, reader);
    long maxBytes = RecordScanner.maxProducedBytes(batch, batch.position());
    return BatchRecords.read(batch, batch.position(), maxBytes, scan::add).or(() -> scan.abridged);
  }

  private boolean add(Record record, int omittedBytes) {
    int index = nextIndex++;
    if (omittedBytes > 0) {
      abridged = Optional.of("record " + index + " is too large, or has too many headers");
      return false;
    }
    Header[] headers = record.headers();
    for (int i = headers.length - 1; i >= 0; i--) {
      if (headers[i].key().equals(name)) {
        return reader.header(index, record.timestamp(), Optional.ofNullable(headers[i].value()));
      }
    }
    return true;
  }
}
