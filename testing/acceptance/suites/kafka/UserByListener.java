package org.apache.kafka.common.test;

import io.dure.test.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Gives unauthenticated clients the principal that is named after their listener. Apache Kafka's
 * tests use a principal builder in the broker for this; here each listener has a {@link
 * LoginProxy}.
 */
public final class UserByListener implements BrokerListeners {
  private record Listener(String name, int port, LoginProxy proxy) {
    String user() {
      return name.toLowerCase(Locale.ROOT);
    }
  }

  private final String first;
  private final List<String> others;
  private final Map<Integer, List<Listener>> listeners = new HashMap<>();

  /**
   * Creates the listeners.
   *
   * @param first the listener for brokers and administrators
   */
  public UserByListener(String first, List<String> others) {
    this.first = first;
    this.others = others;
  }

  @Override
  public synchronized Map<String, String> settings(int port) {
    List<Listener> all = listeners.computeIfAbsent(port, this::open);
    var settings = new TreeMap<String, String>();
    settings.put("listeners", each(all, listener -> address(listener, listener.port())));
    settings.put(
        "advertised.listeners", each(all, listener -> address(listener, listener.proxy().port())));
    settings.put(
        "listener.security.protocol.map",
        each(all, listener -> listener.name() + ":SASL_PLAINTEXT"));
    settings.put("inter.broker.listener.name", first);
    settings.put("sasl.enabled.mechanisms", "PLAIN");
    settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    String users =
        all.stream()
            .map(listener -> "user_%s=\"%s\"".formatted(listener.user(), listener.user()))
            .collect(Collectors.joining(" "));
    for (Listener listener : all) {
      settings.put(
          "listener.name." + listener.user() + ".plain.sasl.jaas.config",
          "%susername=\"%s\" password=\"%s\" %s;"
              .formatted(
                  SaslListeners.MODULE, all.getFirst().user(), all.getFirst().user(), users));
    }
    return settings;
  }

  @Override
  public synchronized int port(int port, String listener) {
    return listeners.get(port).stream()
        .filter(each -> each.name().equals(listener.isEmpty() ? first : listener))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown listener " + listener))
        .proxy()
        .port();
  }

  private List<Listener> open(int port) {
    try {
      var all = new ArrayList<>(List.of(listener(first, port)));
      for (String name : others) {
        all.add(listener(name, FreePorts.next()));
      }
      return all;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Listener listener(String name, int port) throws IOException {
    return new Listener(name, port, LoginProxy.open(port, name.toLowerCase(Locale.ROOT)));
  }

  private static String address(Listener listener, int port) {
    return listener.name() + "://localhost:" + port;
  }

  private static String each(List<Listener> all, Function<Listener, String> text) {
    return all.stream().map(text).collect(Collectors.joining(","));
  }
}
