package io.dure.durability;

/** The earliest point at which the settings of a log allow it to acknowledge a record. */
public enum Policy {
  /** When the log is flushed. Used by the metadata log. */
  FLUSH,
  /** When the log is flushed or the record is in the journal: {@code durability=flushed}. */
  JOURNAL,
  /** When the record is in the page cache: {@code durability=replicated}. */
  MEMORY
}
