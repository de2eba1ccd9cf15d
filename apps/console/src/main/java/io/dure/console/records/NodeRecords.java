package io.dure.console.records;

import io.dure.schema.SchemaDecoder;

/** Provides the console's access to records. */
public interface NodeRecords {
  LocalRecordReader reader();

  /** Returns the decoder of the configured registry, or {@link SchemaDecoder#NONE}. */
  SchemaDecoder decoder();
}
