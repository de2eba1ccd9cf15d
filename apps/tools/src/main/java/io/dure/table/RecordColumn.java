package io.dure.table;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The columns that hold the parts of a record other than the fields of its value. */
public enum RecordColumn {
  TOPIC("_topic"),
  PARTITION("_partition"),
  OFFSET("_offset"),
  TIMESTAMP("_timestamp"),
  KEY("_key"),
  KEY_BASE64("_keyBase64"),
  /** A value that is not an object. */
  VALUE("_value"),
  VALUE_BASE64("_valueBase64"),
  TOMBSTONE("_tombstone"),
  /** A JSON array, as {@code consume -o json} prints it. */
  HEADERS("_headers");

  private static final String FIELD_PREFIX = "value.";
  private static final Map<String, RecordColumn> BY_NAME =
      Stream.of(values()).collect(Collectors.toMap(it -> it.title, it -> it));

  public final String title;

  RecordColumn(String title) {
    this.title = title;
  }

  static Optional<RecordColumn> named(String title) {
    return Optional.ofNullable(BY_NAME.get(title));
  }

  /** Returns the column of a field, which has a prefix if its name is taken. */
  static String titleOf(String field) {
    return isTaken(field) ? FIELD_PREFIX + field : field;
  }

  static String fieldOf(String title) {
    return title.startsWith(FIELD_PREFIX) && isTaken(title)
        ? title.substring(FIELD_PREFIX.length())
        : title;
  }

  private static boolean isTaken(String name) {
    int at = 0;
    while (name.startsWith(FIELD_PREFIX, at)) {
      at += FIELD_PREFIX.length();
    }
    return BY_NAME.containsKey(name.substring(at));
  }
}
