package io.dure.base;

/**
 * A host name or address, and a port from 0 to 65535. Port 0 is valid only for listening and
 * selects any free port.
 */
public record Endpoint(String host, int port) {
  public Endpoint {
    Check.that(port >= 0 && port <= 65_535, "port %d is outside the range 0 to 65535", port);
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
