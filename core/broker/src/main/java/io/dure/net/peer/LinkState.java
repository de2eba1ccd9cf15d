package io.dure.net.peer;

import java.util.OptionalLong;

/**
 * The two directions of the link to a peer.
 *
 * @param outgoing the connections that this broker opens and sends on
 */
public record LinkState(Direction outgoing, Direction incoming) {
  static final LinkState UNCONNECTED =
      new LinkState(
          new Direction(false, OptionalLong.empty()), new Direction(false, OptionalLong.empty()));

  /**
   * @param works whether data has recently arrived, and the direction is not broken
   * @param brokenMs how long it has been failing although the peer is running
   */
  public record Direction(boolean works, OptionalLong brokenMs) {}
}
