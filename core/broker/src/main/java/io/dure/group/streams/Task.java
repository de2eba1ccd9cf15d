package io.dure.group.streams;

import io.dure.base.PartitionHash;

/** One partition of a subtopology, regardless of its role. */
public record Task(String subtopology, int partition) implements Comparable<Task> {
  @Override
  public int hashCode() {
    return PartitionHash.of(subtopology, partition);
  }

  @Override
  public int compareTo(Task other) {
    int order = subtopology.compareTo(other.subtopology);
    return order != 0 ? order : Integer.compare(partition, other.partition);
  }
}
