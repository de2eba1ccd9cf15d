package io.dure.model;

/** What this cluster has under the ID of a group that a mirror would copy. */
public enum GroupUse {
  /** No group, a group that uses only mirrored topics, or one that has copied offsets. */
  MIRRORED,
  /** A group that has offsets for mirrored topics, none of them copied, and uses other topics. */
  MIXED,
  /** A group of another type, or one that uses other topics and has no such offsets. */
  LOCAL
}
