package io.dure.exchanges;

import io.dure.base.Repository;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Writes a file of Apache Kafka's broker settings and their defaults, as declared in Kafka's
 * classes.
 */
final class KafkaDefaults {
  /** The file in which Dure looks up settings that it does not define. */
  static final Path FILE =
      Repository.file(
          "apps/server/src/main/resources/io/dure/server/config/kafka-settings.properties");

  private KafkaDefaults() {}

  /**
   * @param libraries the directory of Kafka's jars
   */
  static void write(Path libraries, String head) throws Exception {
    List<String> lines = new ArrayList<>(List.of("# " + head));
    read(libraries).forEach((key, value) -> lines.add(key + "=" + value));
    Files.write(FILE, lines);
  }

  /** Returns the defaults by key. A setting without a default maps to an empty string. */
  private static Map<String, String> read(Path libraries) throws Exception {
    var defaults = new TreeMap<String, String>();
    try (var kafka = new URLClassLoader(jars(libraries), ClassLoader.getPlatformClassLoader())) {
      Object declared =
          kafka.loadClass("kafka.server.KafkaConfig").getMethod("configDef").invoke(null);
      Class<?> definition = kafka.loadClass("org.apache.kafka.common.config.ConfigDef");
      Class<?> type = kafka.loadClass("org.apache.kafka.common.config.ConfigDef$Type");
      Class<?> key = kafka.loadClass("org.apache.kafka.common.config.ConfigDef$ConfigKey");
      var keys = (Map<?, ?>) definition.getMethod("configKeys").invoke(declared);
      for (Map.Entry<?, ?> each : keys.entrySet()) {
        boolean has = (boolean) key.getMethod("hasDefault").invoke(each.getValue());
        Object value = has ? key.getField("defaultValue").get(each.getValue()) : null;
        Object text =
            definition
                .getMethod("convertToString", Object.class, type)
                .invoke(null, value, key.getField("type").get(each.getValue()));
        defaults.put(each.getKey().toString(), text == null ? "" : text.toString());
      }
    }
    return defaults;
  }

  private static URL[] jars(Path libraries) throws IOException {
    try (Stream<Path> files = Files.list(libraries)) {
      var jars = new ArrayList<URL>();
      for (Path jar : files.toList()) {
        jars.add(jar.toUri().toURL());
      }
      return jars.toArray(URL[]::new);
    }
  }
}
