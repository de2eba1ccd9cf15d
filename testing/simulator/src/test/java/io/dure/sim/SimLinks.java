package io.dure.sim;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.runtime.settings.NodeSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The racks of the simulated nodes, and the links between pairs of racks. All connections between
 * two racks share one link in each direction, on which frames queue behind each other. Racks
 * without a link are as close to each other as the nodes of one rack.
 */
public final class SimLinks {
  /** One direction of a link. */
  private static final class Link {
    private final long delayUs;
    private final long bytesPerSecond;
    private long busyUntilUs;

    Link(long delayUs, long bytesPerSecond) {
      this.delayUs = delayUs;
      this.bytesPerSecond = bytesPerSecond;
    }
  }

  private record Route(String from, String to) {}

  private final Map<NodeId, String> racks = new HashMap<>();
  private final Map<Route, Link> links = new HashMap<>();

  /** Assigns racks to the nodes 1, 2 and so on. Applies to processes that start from now on. */
  public SimLinks withRacks(List<String> byNode) {
    for (int i = 0; i < byNode.size(); i++) {
      racks.put(new NodeId(i + 1), byNode.get(i));
    }
    return this;
  }

  /** Links two racks, with this bandwidth in each direction. */
  public SimLinks withLink(String one, String other, long roundTripMs, long bytesPerSecond) {
    links.put(new Route(one, other), new Link(roundTripMs * 500, bytesPerSecond));
    links.put(new Route(other, one), new Link(roundTripMs * 500, bytesPerSecond));
    return this;
  }

  /** Returns the settings with the node's rack, if it has one. */
  public NodeSettings placed(NodeSettings settings) {
    String rack = racks.get(settings.self());
    return rack == null
        ? settings
        : Modified.of(settings).with(NodeSettings::rack, Optional.of(rack)).get();
  }

  /** Queues a frame, and returns the time at which its last byte has crossed the link. */
  public long transmit(NodeId from, NodeId to, int bytes, long nowUs) {
    Link link = between(from, to);
    if (link == null) {
      return nowUs;
    }
    link.busyUntilUs = Math.max(link.busyUntilUs, nowUs) + bytes * 1_000_000L / link.bytesPerSecond;
    return link.busyUntilUs + link.delayUs;
  }

  /** Returns the time that the link adds to the TCP handshake and the hello: two round trips. */
  public long connectMs(NodeId from, NodeId to) {
    return 4 * delayUs(from, to) / 1000;
  }

  /**
   * Returns the time that the link adds to the detection of an exit: the close of the connection
   * travels one way, and the refused connection attempt takes a round trip.
   */
  public long exitDetectionMs(NodeId exited, NodeId observer) {
    return 3 * delayUs(exited, observer) / 1000;
  }

  private long delayUs(NodeId from, NodeId to) {
    Link link = between(from, to);
    return link == null ? 0 : link.delayUs;
  }

  private Link between(NodeId from, NodeId to) {
    return links.isEmpty() ? null : links.get(new Route(racks.get(from), racks.get(to)));
  }
}
