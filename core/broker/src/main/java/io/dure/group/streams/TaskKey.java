package io.dure.group.streams;

import io.dure.group.member.PartitionSet;
import java.util.Optional;

/** A subtopology in the role in which a member runs its tasks. */
public record TaskKey(String subtopology, Role role) implements Comparable<TaskKey> {
  /** The roles that are assigned. As in Kafka 4.4, there are no warm-up tasks. */
  public enum Role {
    ACTIVE,
    STANDBY
  }

  @Override
  public int compareTo(TaskKey other) {
    int order = subtopology.compareTo(other.subtopology);
    return order != 0 ? order : role.compareTo(other.role);
  }

  /** Returns the tasks that have the role {@code from}, in the role {@code to}. */
  static PartitionSet<TaskKey> recast(PartitionSet<TaskKey> tasks, Role from, Role to) {
    return tasks.mapKeys(
        key -> Optional.of(new TaskKey(key.subtopology, to)).filter(_ -> key.role == from));
  }
}
