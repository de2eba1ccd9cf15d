package io.dure.search;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Records for each field that a search looked up whether any record had it. Thread-safe. */
public final class FieldPresence {
  private static final int MAX_FIELDS = RecordFilter.MAX_CONDITIONS;
  private static final int MAX_NAME_CHARS = 100;

  private final Map<String, Boolean> fields = new ConcurrentHashMap<>();

  public void note(String field, boolean present) {
    Boolean known = fields.get(field);
    if (known == null ? fields.size() < MAX_FIELDS && isReportable(field) : present && !known) {
      fields.merge(field, present, Boolean::logicalOr);
    }
  }

  /** The console passes the names from request to request in a comma-separated list. */
  private static boolean isReportable(String field) {
    return field.length() <= MAX_NAME_CHARS && field.indexOf(',') < 0;
  }

  /** Returns a copy, sorted by name. */
  public Map<String, Boolean> toMap() {
    return new TreeMap<>(fields);
  }
}
