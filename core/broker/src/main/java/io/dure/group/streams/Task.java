package io.dure.group.streams;

/** One partition of a subtopology, regardless of its role. */
public record Task(String subtopology, int partition) implements Comparable<Task> {
  /** A record's own hash is the same for many tasks, because subtopology IDs are consecutive. */
  @Override
  public int hashCode() {
    return subtopology.hashCode() * 0x9e3779b9 + partition;
  }

  @Override
  public int compareTo(Task other) {
    int order = subtopology.compareTo(other.subtopology);
    return order != 0 ? order : Integer.compare(partition, other.partition);
  }
}
