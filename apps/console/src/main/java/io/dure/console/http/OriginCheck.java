package io.dure.console.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Rejects cross-site requests.
 *
 * <p>A request is served only if its Host header contains one of this console's names, which
 * prevents DNS rebinding. It may make changes only if it originates from one of the console's own
 * pages.
 *
 * @param host the host on which the console listens
 * @param others additional host names of this console
 */
public record OriginCheck(String host, List<String> others) {
  /**
   * The console's pages send this header. A page from another site can send it only after a
   * preflight request, which is rejected.
   */
  public static final String OUR_HEADER = "X-Dure-Console";

  public OriginCheck {
    others = List.copyOf(others);
  }

  Optional<Response> rejection(HttpExchange exchange, boolean mayWrite) {
    Headers headers = exchange.getRequestHeaders();
    String host = Optional.ofNullable(headers.getFirst("Host")).orElse("");
    if (!isOurs(nameOf(host))) {
      return Optional.of(
          Response.rejected(
              421,
              ("this console does not accept the host name '%s'; open it by its IP address, or"
                      + " by the host given in --advertise or --console")
                  .formatted(nameOf(host))));
    }
    switch (exchange.getRequestMethod()) {
      case "GET", "HEAD" -> {
        return Optional.empty();
      }
      case "POST" -> {}
      default -> {
        return Optional.of(Response.rejected(405, "only GET, HEAD and POST are supported"));
      }
    }
    if (!mayWrite) {
      return Optional.of(
          Response.rejected(
              403,
              "this console is read-only; start the broker with -c console.write=true to"
                  + " allow changes"));
    }
    // A proxy in front of the console may terminate HTTPS.
    String origin = Optional.ofNullable(headers.getFirst("Origin")).orElse("http://" + host);
    if (!headers.containsKey(OUR_HEADER) || !origin.replaceFirst("^https?://", "").equals(host)) {
      return Optional.of(
          Response.rejected(
              403,
              "changes are accepted only from this console's own pages; a proxy in front of"
                  + " it must forward the Host header unchanged"));
    }
    return Optional.empty();
  }

  private static String nameOf(String host) {
    String name = host.replaceFirst(":\\d+$", "").replaceAll("^\\[|]$", "");
    return name.toLowerCase(Locale.ROOT);
  }

  /**
   * Returns whether the host name belongs to this console. Any IP address is accepted, because DNS
   * rebinding requires a name.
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
