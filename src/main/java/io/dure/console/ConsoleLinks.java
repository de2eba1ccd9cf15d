package io.dure.console;

import io.dure.base.Endpoint;
import io.dure.base.JsonWriter;
import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import java.net.InetAddress;
import java.util.Optional;

/**
 * Lists the consoles of the other brokers. A page keeps the list, and links to them when its own
 * broker stops responding.
 */
final class ConsoleLinks {
  private static final String LOOPBACK = "loopback ";
  private static final String NETWORK = "network ";

  private final NodeView nodeView;

  ConsoleLinks(NodeView nodeView) {
    this.nodeView = nodeView;
  }

  /** Returns what a broker reports of its own console: who can reach it, and its URL. */
  static String report(HttpGateway gateway, Optional<String> advertisedHost) {
    Endpoint bound = gateway.address();
    String host = gateway.isWildcard() ? advertisedHost.orElse(bound.host()) : bound.host();
    return (gateway.isLoopback() ? LOOPBACK : NETWORK)
        + (gateway.isEncrypted() ? "https://" : "http://")
        + new Endpoint(host, bound.port());
  }

  /** Leaves out consoles that are off, of an earlier release, or on another machine's loopback. */
  Answer list(Query query) {
    var json = new JsonWriter().begin();
    json.array(
        "consoles",
        into -> {
          for (PeerConsoleReply each : PeerConsoleReply.all(nodeView, "console?")) {
            boolean isLoopback = each.answer().startsWith(LOOPBACK);
            if (!each.node().equals(nodeView.self())
                && (!isLoopback || isOnThisHost(each.node()))) {
              into.begin()
                  .put("node", each.node().value())
                  .put("url", each.answer().substring(each.answer().indexOf(' ') + 1))
                  .put("loopback", isLoopback)
                  .end();
            }
          }
        });
    return Answer.json(json.end().toString());
  }

  private boolean isOnThisHost(NodeId node) {
    Optional<String> host = host(node);
    return host.equals(host(nodeView.self())) || host.filter(ConsoleLinks::isLoopback).isPresent();
  }

  private Optional<String> host(NodeId node) {
    return nodeView.image().broker(node).map(BrokerImage::endpoint).map(Endpoint::host);
  }

  private static boolean isLoopback(String host) {
    try {
      return InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException name) {
      return host.equals("localhost");
    }
  }
}
