package io.dure.base;

import java.util.stream.IntStream;

/** The number of a node in its cluster, as clients see it in {@code node.id}; zero or more. */
public record NodeId(int value) implements Comparable<NodeId> {
  private static final NodeId[] SMALL =
      IntStream.range(0, 256).mapToObj(NodeId::new).toArray(NodeId[]::new);

  public NodeId {
    Check.that(value >= 0, "node id %d is negative", value);
  }

  /** The id, as a shared instance if it is small: the metadata name several for each partition. */
  public static NodeId of(int value) {
    return value >= 0 && value < SMALL.length ? SMALL[value] : new NodeId(value);
  }

  @Override
  public int compareTo(NodeId other) {
    return Integer.compare(value, other.value);
  }

  @Override
  public String toString() {
    return "n" + value;
  }
}
