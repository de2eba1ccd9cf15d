package io.dure.console.api;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.console.http.HttpGateway;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.NodeView;
import io.dure.console.node.PeerConsoles;
import io.dure.metadata.BrokerImage;
import io.dure.rpc.ConsoleRequest.Link;
import io.dure.text.JsonWriter;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;

/**
 * Lists the consoles of the other brokers. A page keeps the list, and links to them when its own
 * broker stops responding.
 */
public record ConsoleLinks(NodeView nodeView) {

  /** Returns the link to this broker's console. */
  public static Link.Response report(HttpGateway gateway, Optional<String> advertisedHost) {
    Endpoint bound = gateway.address();
    String host = gateway.isWildcard() ? advertisedHost.orElse(bound.host()) : bound.host();
    String scheme = gateway.isEncrypted() ? "https://" : "http://";
    return new Link.Response(scheme + new Endpoint(host, bound.port()), gateway.isLoopback());
  }

  /**
   * Lists the consoles, except those that are disabled, run an earlier release, or listen on
   * another machine's loopback address.
   */
  Response list(Query query) {
    var json = new JsonWriter().begin();
    Map<NodeId, Link.Response> links = PeerConsoles.all(nodeView, new Link());
    json.array(
        "consoles",
        into ->
            links.forEach((node, link) -> {
              if (!node.equals(nodeView.self()) && (!link.loopback() || isOnThisHost(node))) {
                into.begin().put("node", node.value()).put("url", link.url());
                into.put("loopback", link.loopback()).end();
              }
            }));
    return Response.json(json.end().toString());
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
