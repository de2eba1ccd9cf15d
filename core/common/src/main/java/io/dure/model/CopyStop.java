package io.dure.model;

import io.dure.text.ProgramName;

/**
 * The reason why a mirrored partition has stopped copying. It remains stopped until an operator
 * resumes the mirror.
 *
 * @param offset the first offset that is missing from the copy or differs from the source
 * @param detail a description for operators, without the remedy
 */
public record CopyStop(Cause cause, long offset, String detail) {
  /** The kinds of conditions that stop a partition. */
  public enum Cause {
    /** The source no longer has records that were copied. */
    SOURCE_TRUNCATED,
    /** The source's topic was deleted and created again. */
    TOPIC_RECREATED,
    /** The source deleted records before they were copied. */
    RECORDS_DELETED,
    /** The source may have removed tombstones or transaction markers before they were copied. */
    COMPACTION_MISSED,
    /** The source sent a batch that is corrupt or cannot be stored. */
    INVALID_BATCH,
    /** The source sent messages in format 0 or 1. */
    OLD_FORMAT,
    /** A comparison found other records in the copy than on the source. */
    RECORDS_DIFFER;

    /** Returns whether the source's offsets may refer to other records than the copy's. */
    public boolean isDivergence() {
      return this == SOURCE_TRUNCATED || this == TOPIC_RECREATED || this == RECORDS_DIFFER;
    }
  }

  /** Returns the sentence that tells how to make the copy of a topic writable as it is. */
  public static String keep(String mirror, String topic) {
    return "To keep the copy and make it writable, run: %s mirror failover %s --topics %s"
        .formatted(ProgramName.DURE, mirror, topic);
  }

  /** Returns the options for a copy that no longer corresponds to the source's topic. */
  public static String recopyOrKeep(String mirror, String topic) {
    return "To copy the topic again, run: %s mirror resume %s --recopy --topics %s. %s"
        .formatted(ProgramName.DURE, mirror, topic, keep(mirror, topic));
  }

  /** Returns the operator's options, as a sentence. The names must be valid in a shell. */
  public String remedy(String mirror, String topic) {
    String resume = "%s mirror resume %s".formatted(ProgramName.DURE, mirror);
    String recopy = "%s --recopy --topics %s".formatted(resume, topic);
    return switch (cause) {
      case SOURCE_TRUNCATED, TOPIC_RECREATED, RECORDS_DIFFER -> recopyOrKeep(mirror, topic);
      case RECORDS_DELETED ->
          "To continue at the source's first record, run: %s --skip-deleted --topics %s"
              .formatted(resume, topic);
      case COMPACTION_MISSED -> "Increase delete.retention.ms on the source, then run: " + recopy;
      case INVALID_BATCH ->
          "If the batch is corrupt, repair the source's replica or move its leadership. If it is too large, increase the heap size. Then run: "
              + resume;
      case OLD_FORMAT ->
          "Delete these records on the source, then run: %s --skip-deleted --topics %s"
              .formatted(resume, topic);
    };
  }
}
