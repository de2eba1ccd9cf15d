package io.dure.base;

import java.util.stream.IntStream;

/**
 * The non-negative ID of a node in its cluster, as configured by {@code node.id} and seen by
 * clients.
 */
public record NodeId(int value) implements Comparable<NodeId> {
  private static final NodeId[] SMALL =
      IntStream.range(0, 256).mapToObj(NodeId::new).toArray(NodeId[]::new);

  public NodeId {
    Check.that(value >= 0, "node ID %d is negative", value);
  }

  /**
   * Returns the ID, using a shared instance for small values because the metadata holds several for
   * each partition.
   */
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
