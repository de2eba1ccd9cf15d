package io.dure.cli.client;

import io.dure.cli.terminal.Plural;
import io.dure.client.JaasEntry;
import io.dure.config.ConfigException;
import io.dure.text.SimilarName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;

/** Recognizes the keys of a client file: Kafka's, and their names in Spring Boot and librdkafka. */
public final class ClientKeys {
  private static final int MAX_SHOWN = 10;
  private static final String SPRING = "spring.kafka.";
  private static final String OTHER_KNOWN =
      "config\\.providers.*|(schema\\.registry|basic\\.auth|bearer\\.auth|proxy)\\..+";

  /** Other keys are not shown, because a line that lacks its backslash makes a secret a key. */
  private static final Pattern SHOWN = Pattern.compile("[a-z]+\\.[a-z0-9.-]+|KAFKA_[A-Z_]+");

  private static final Map<String, String> ALIASES =
      Map.of("metadata.broker.list", "bootstrap.servers", "sasl.mechanisms", "sasl.mechanism");

  private ClientKeys() {}

  /** Returns the settings with Kafka's names. A key whose Kafka name is also present is kept. */
  public static Map<String, String> translate(Map<String, String> written) throws ConfigException {
    var settings = new TreeMap<>(written);
    for (Map.Entry<String, String> each : new TreeMap<>(written).entrySet()) {
      String key = each.getKey();
      String name = key.startsWith(SPRING) ? fromSpring(key) : ALIASES.getOrDefault(key, key);
      if (!settings.containsKey(name) && isKnown(name)) {
        if (key.startsWith(SPRING) && each.getValue().matches("(?s)classpath:.*|.*\\$\\{.*")) {
          throw new ConfigException(key + " has a value that only Spring can resolve; replace it");
        }
        settings.remove(key);
        settings.put(
            name, each.getValue().replaceFirst(name.endsWith(".location") ? "^file:" : "^", ""));
      }
    }
    return settings;
  }

  private static String fromSpring(String key) {
    return key.substring(SPRING.length())
        .replaceFirst("^properties[.\\[](.*?)]?$", "$1")
        .replaceAll("(?<=[a-z])(?=[A-Z])|[-_]", ".")
        .toLowerCase(Locale.ROOT)
        .replace(".store.", "store.");
  }

  /** Replaces librdkafka's login and TLS settings, whose values must be resolved, with Kafka's. */
  static void translateLibrdkafka(Map<String, String> settings) {
    if (!settings.containsKey(JaasEntry.KEY)
        && settings.keySet().containsAll(List.of("sasl.username", "sasl.password"))) {
      String mechanism = settings.getOrDefault("sasl.mechanism", "").toUpperCase(Locale.ROOT);
      var login = new TreeMap<String, String>();
      List.of("username", "password").forEach(it -> login.put(it, settings.remove("sasl." + it)));
      settings.put(JaasEntry.KEY, new JaasEntry(JaasEntry.moduleOf(mechanism), login).text());
    }
    if (Files.isRegularFile(Path.of(settings.getOrDefault("ssl.ca.location", "")))
        && settings.keySet().stream().noneMatch(key -> key.startsWith("ssl.truststore."))) {
      settings.put("ssl.truststore.location", settings.remove("ssl.ca.location"));
      settings.put("ssl.truststore.type", "PEM");
    }
    settings.replace("ssl.endpoint.identification.algorithm", "none", "");
  }

  /** Fails if there are keys but none is known, because the file then has another format. */
  public static void requireKnown(Set<String> keys) throws ConfigException {
    boolean isUnknown = !keys.isEmpty() && keys.stream().noneMatch(ClientKeys::isKnown);
    if (keys.contains("spring") && (isUnknown || hasMisnamedAddress(keys))) {
      throw new ConfigException(
          "YAML is not supported; use a properties file with spring.kafka.bootstrap-servers=HOST:PORT");
    }
    if (isUnknown) {
      throw new ConfigException(
          keys.stream().anyMatch(key -> key.matches("export|[A-Z]+(_[A-Z]+)+"))
              ? "it sets environment variables; use a properties file with keys such as"
                  + " bootstrap.servers, like the NAME.properties that user create writes"
              : "it has no client setting, such as bootstrap.servers=HOST:PORT; found "
                  + unknown(keys).orElse(""));
    }
  }

  /** Returns whether an unknown key is probably meant to be the address of the cluster. */
  static boolean hasMisnamedAddress(Set<String> keys) {
    return keys.stream()
        .anyMatch(key -> key.matches("(?i).*(strap|brokers|servers).*") && !isKnown(key));
  }

  /** Lists the unknown keys, if there are any, with the known keys that they resemble. */
  public static Optional<String> unknown(Set<String> keys) {
    List<String> unknown = keys.stream().filter(key -> !isKnown(key)).sorted().toList();
    var names = new ArrayList<String>();
    for (String key : unknown.subList(0, Math.min(MAX_SHOWN, unknown.size()))) {
      var known = new HashSet<>(AdminClientConfig.configNames());
      known.addAll(ProducerConfig.configNames());
      known.addAll(ConsumerConfig.configNames());
      known.add("schema.registry.url");
      Optional<String> similar = key.length() > 100 ? Optional.empty() : SimilarName.of(key, known);
      if (key.matches("spring\\.kafka\\.[a-z]+\\.bootstrap[-_]?[sS]ervers")) {
        names.add(
            key + " (applies to one of Spring's clients only; use spring.kafka.bootstrap-servers)");
      } else if (similar.isPresent() || SHOWN.matcher(key).matches()) {
        names.add(key + similar.map(it -> " (did you mean " + it + "?)").orElse(""));
      }
    }
    if (names.size() < unknown.size()) {
      names.add(Plural.count(unknown.size() - names.size(), "unrecognized line"));
    }
    return names.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", names));
  }

  /** Most files have only Admin settings, so the other clients' classes are rarely loaded. */
  private static boolean isKnown(String key) {
    return AdminClientConfig.configNames().contains(key)
        || key.matches(OTHER_KNOWN)
        || ProducerConfig.configNames().contains(key)
        || ConsumerConfig.configNames().contains(key);
  }
}
