package io.dure.group.streams;

import java.util.Map;

/**
 * The progress that a member has last reported for the state of its tasks. Not durable.
 *
 * @param offsets the sum of the changelog offsets that each task has reached
 * @param endOffsets the sum of the end offsets of each task's changelogs
 */
public record LocalState(Map<Task, Long> offsets, Map<Task, Long> endOffsets) {
  static final LocalState NONE = new LocalState(Map.of(), Map.of());
}
