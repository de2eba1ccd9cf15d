package io.dure.group.streams;

import java.util.Collection;
import java.util.stream.Collectors;

/** A condition of the group, which every heartbeat response repeats. */
public record Status(Code code, String detail) {
  /** The conditions, with their codes on the wire. */
  public enum Code {
    MISSING_SOURCE_TOPICS(1),
    INCORRECTLY_PARTITIONED_TOPICS(2),
    MISSING_INTERNAL_TOPICS(3),
    SHUTDOWN_APPLICATION(4),
    ASSIGNMENT_DELAYED(5),
    MISSING_CLIENT_TAGS(6);

    private final byte id;

    Code(int id) {
      this.id = (byte) id;
    }

    public byte id() {
      return id;
    }
  }

  private static final int NAMED_TOPICS = 3;

  /** Lists the first few topics, and counts the others. */
  public static String summary(Collection<String> topics) {
    String first = topics.stream().limit(NAMED_TOPICS).collect(Collectors.joining(", "));
    int more = topics.size() - NAMED_TOPICS;
    return more > 0 ? first + " and " + more + " additional topics" : first;
  }
}
