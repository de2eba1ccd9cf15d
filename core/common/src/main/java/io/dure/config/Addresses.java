package io.dure.config;

import io.dure.base.Endpoint;
import java.util.Optional;

/** The types of settings whose value is an address. */
public final class Addresses {
  static final ValueType<Endpoint> LISTENER =
      new ValueType<>(
          ValueType.Code.STRING,
          "comma-separated HOST:PORT or PROTOCOL://HOST:PORT",
          Addresses::read);
  static final ValueType<Optional<Endpoint>> OR_OFF =
      new ValueType<>(
          ValueType.Code.STRING,
          "HOST:PORT or off",
          text -> text.trim().equals("off") ? Optional.empty() : Optional.of(read(text)));

  private Addresses() {}

  /**
   * Parses {@code HOST:PORT}, also in Kafka's form {@code PLAINTEXT://HOST:PORT}. An empty host
   * means all addresses.
   */
  public static Endpoint read(String value) throws InvalidValue {
    String address = value.trim().replaceFirst("^PLAINTEXT://", "");
    int colon = address.lastIndexOf(':');
    if (colon < 0 || address.contains("://") || address.contains(",")) {
      throw new InvalidValue("expected a single HOST:PORT");
    }
    String host = address.substring(0, colon).replaceAll("^\\[|]$", "");
    int port;
    try {
      port = Integer.parseInt(address.substring(colon + 1));
    } catch (NumberFormatException e) {
      throw new InvalidValue("the port is not a number");
    }
    if (port < 0 || port > 65_535) {
      throw new InvalidValue("the port must be between 0 and 65535");
    }
    return new Endpoint(host.isEmpty() ? "0.0.0.0" : host, port);
  }
}
