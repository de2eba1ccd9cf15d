package io.dure.table;

import io.dure.search.SearchedRecord;
import org.jspecify.annotations.Nullable;

/** A stored record with its decoded key and value. */
public record ExportedRecord(
    String topic, byte @Nullable [] key, byte @Nullable [] value, SearchedRecord content) {}
