package io.dure.model;

/** The ways to resume stopped partitions of a mirror. */
public enum MirrorRecovery {
  /** Continues from the end of the copy. The partition stops again if the cause persists. */
  RETRY,
  /** Continues at the source's log start offset, and deletes the earlier records of the copy. */
  SKIP_DELETED,
  /** Erases the topic, which is then created and copied again. */
  RECOPY
}
