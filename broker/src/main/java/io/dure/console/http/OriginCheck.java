package io.dure.console.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Refuses requests that other web sites make a browser send.
 *
 * <p>A request is answered only if its Host header has one of this console's names, which prevents
 * DNS rebinding. And it may change something only if it comes from one of the console's own pages.
 *
 * @param host the host on which the console listens
 * @param others further names of this console
 */
public record OriginCheck(String host, List<String> others) {
  /**
   * The console's pages send this header. A page from another site can only send it after a
   * preflight request, which is refused.
   */
  public static final String OUR_HEADER = "X-Dure-Console";

  public OriginCheck {
    others = List.copyOf(others);
  }

  Optional<Answer> refusal(HttpExchange exchange, boolean mayWrite) {
    Headers headers = exchange.getRequestHeaders();
    String host = Optional.ofNullable(headers.getFirst("Host")).orElse("");
    if (!isOurs(nameOf(host))) {
      return Optional.of(
          Answer.refused(
              421,
              "this console does not go by the name '%s'; open it by its address, or by the host that --advertise or --console names"
                  .formatted(nameOf(host))));
    }
    switch (exchange.getRequestMethod()) {
      case "GET", "HEAD" -> {
        return Optional.empty();
      }
      case "POST" -> {}
      default -> {
        return Optional.of(Answer.refused(405, "GET, HEAD and POST are served"));
      }
    }
    if (!mayWrite) {
      return Optional.of(
          Answer.refused(
              403,
              "this console only shows; start the node with -c console.write=true to change things"
                  + " through it"));
    }
    // A proxy in front of the console may accept HTTPS.
    String origin = Optional.ofNullable(headers.getFirst("Origin")).orElse("http://" + host);
    if (!headers.containsKey(OUR_HEADER) || !origin.replaceFirst("^https?://", "").equals(host)) {
      return Optional.of(
          Answer.refused(
              403,
              "changes are taken from this console's own pages only; a proxy before it has to pass"
                  + " Host on as the browser sent it"));
    }
    return Optional.empty();
  }

  private static String nameOf(String host) {
    String name = host.replaceFirst(":\\d+$", "").replaceAll("^\\[|]$", "");
    return name.toLowerCase(Locale.ROOT);
  }

  /**
   * Returns whether the Host header names this console. Any IP address is accepted: DNS rebinding
   * needs a name.
   */
  private boolean isOurs(String name) {
    return name.equals("localhost")
        || isAddress(name)
        || name.equals(host.toLowerCase(Locale.ROOT))
        || others.stream().anyMatch(name::equalsIgnoreCase);
  }

  private static boolean isAddress(String name) {
    boolean literal = name.matches("\\d{1,3}(\\.\\d{1,3}){3}") || name.contains(":");
    try {
      return literal && !InetAddress.getByName(name).isAnyLocalAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
