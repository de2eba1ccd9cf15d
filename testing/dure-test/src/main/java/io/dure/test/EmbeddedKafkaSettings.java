package io.dure.test;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the attributes of {@link EmbeddedKafka}. */
final class EmbeddedKafkaSettings {
  /** Ignored settings that determine an embedded broker's identity and data location. */
  private static final Set<String> MANAGED_SETTINGS =
      Set.of(
          "advertised.listeners",
          "broker.id",
          "controller.listener.names",
          "controller.quorum.voters",
          "host.name",
          "inter.broker.listener.name",
          "listener.security.protocol.map",
          "log.dir",
          "log.dirs",
          "node.id",
          "process.roles",
          "zookeeper.connect");

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:}]+)(?::([^}]*))?}");
  private static final Pattern PORT = Pattern.compile(":(\\d+)");

  private EmbeddedKafkaSettings() {}

  static TestCluster.Builder brokers(EmbeddedKafka wanted) {
    TestCluster.Builder brokers = TestCluster.of(Math.max(wanted.value(), wanted.count()));
    brokers.ports(wanted.ports());
    for (String topic : wanted.topics()) {
      brokers.topic(resolve(topic), wanted.partitions());
    }
    Properties settings = settings(wanted);
    for (String key : settings.stringPropertyNames()) {
      String value = resolve(settings.getProperty(key));
      if (key.equals("port")) {
        brokers.ports(Integer.parseInt(value));
      } else if (key.equals("listeners")) {
        brokers.ports(ports(value));
      } else if (!MANAGED_SETTINGS.contains(key)) {
        brokers.setting(key, value);
      }
    }
    return brokers;
  }

  private static Properties settings(EmbeddedKafka wanted) {
    var settings = new Properties();
    try {
      if (!wanted.brokerPropertiesLocation().isEmpty()) {
        try (InputStream file = open(resolve(wanted.brokerPropertiesLocation()))) {
          settings.load(file);
        }
      }
      for (String lines : wanted.brokerProperties()) {
        settings.load(new StringReader(lines));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read the broker settings", e);
    }
    return settings;
  }

  private static InputStream open(String location) throws IOException {
    if (location.startsWith("file:")) {
      return Files.newInputStream(Path.of(location.substring("file:".length())));
    }
    String name = location.replaceFirst("^(classpath:)?/?", "");
    InputStream found = Thread.currentThread().getContextClassLoader().getResourceAsStream(name);
    if (found == null) {
      throw new FileNotFoundException(name + " is not on the class path");
    }
    return found;
  }

  /** Returns the port of the first listener, which clients use. */
  private static int[] ports(String listeners) {
    Matcher port = PORT.matcher(listeners);
    return Stream.of(port)
        .filter(Matcher::find)
        .mapToInt(m -> Integer.parseInt(m.group(1)))
        .toArray();
  }

  static String resolve(String text) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(value(found.group(1), found.group(2))));
  }

  private static String value(String name, String defaultValue) {
    return Stream.of(System.getProperty(name), System.getenv(name), defaultValue)
        .flatMap(Stream::ofNullable)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no system property or environment variable named " + name));
  }
}
