package io.dure.log.index;

import java.util.List;

/** The index files of a segment, which have Kafka's formats. */
public enum IndexKind {
  OFFSETS(".index", 8),
  TIMES(".timeindex", 12),
  ABORTED(".txnindex", 34);

  public final String suffix;
  public final int entryBytes;

  IndexKind(String suffix, int entryBytes) {
    this.suffix = suffix;
    this.entryBytes = entryBytes;
  }

  List<IndexField> fields() {
    return switch (this) {
      case OFFSETS -> List.of(IndexField.OFFSET, IndexField.POSITION);
      case TIMES -> List.of(IndexField.TIMESTAMP, IndexField.TIMESTAMP_OFFSET);
      case ABORTED -> List.of(IndexField.MARKER);
    };
  }
}
