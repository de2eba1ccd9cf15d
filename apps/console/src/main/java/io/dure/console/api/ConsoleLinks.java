package io.dure.console.api;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.PublicUrl;
import io.dure.http.ConsoleSettings;
import io.dure.http.HttpListener;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.BrokerImage;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.rpc.ConsoleRequest.Link;
import io.dure.text.JsonWriter;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists the consoles of the other brokers. A page keeps the list, and links to them when its own
 * broker stops responding.
 */
public record ConsoleLinks(NodeView nodeView) {

  /** Returns the link to this broker's console. */
  public static Link.Response report(HttpListener listener, ConsoleSettings settings) {
    return new Link.Response(
        listener.url(settings.hosts().stream().findFirst().orElse(listener.address().host())),
        listener.isLoopback(),
        settings.publicUrls().stream().map(PublicUrl::toString).toList());
  }

  /**
   * Lists the consoles, except those that are disabled, or can be reached only on another machine's
   * loopback address.
   *
   * <p>A console is listed with its first public URL, if it has one. A URL that this console also
   * has is skipped, because it belongs to a load balancer and does not select a broker.
   */
  Response list(Query query) {
    Map<NodeId, Link.Response> links = PeerConsoles.all(nodeView, new Link());
    List<String> ours =
        Optional.ofNullable(links.remove(nodeView.self()))
            .map(Link.Response::publicUrls)
            .orElse(List.of());
    var json = new JsonWriter().begin();
    json.array(
        "consoles",
        into ->
            links.forEach((node, link) -> {
              Optional<String> publicUrl =
                  link.publicUrls().stream().filter(url -> !ours.contains(url)).findFirst();
              if (publicUrl.isPresent()) {
                into.begin().put("node", node.value()).put("url", publicUrl.get());
                into.put("loopback", false).put("public", true).end();
              } else if (!link.loopback() || isOnThisHost(node)) {
                into.begin().put("node", node.value()).put("url", link.url());
                into.put("loopback", link.loopback()).end();
              }
            }));
    return Response.json(json.put("publicUrls", ours).end().toString());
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
