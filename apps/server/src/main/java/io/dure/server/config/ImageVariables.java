package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.file.SettingsFile;
import io.dure.text.ErrorText;
import io.dure.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles the variables that are not settings, as the startup scripts of Kafka's images do. */
final class ImageVariables {
  /** A prefix for the images' fixed directories, so that they can be used outside a container. */
  static final String ROOT = "DURE_IMAGE_ROOT";

  private static final String ADVERTISED = "KAFKA_ADVERTISED_LISTENERS";
  private static final String TOPICS = "KAFKA_CREATE_TOPICS";
  private static final String SEPARATOR = "KAFKA_CREATE_TOPICS_SEPARATOR";

  /** Bitnami's comma-separated list of founders, each as {@code ID@HOST:PORT:DIRECTORY-ID}. */
  private static final String INITIAL_CONTROLLERS = "KAFKA_INITIAL_CONTROLLERS";

  /**
   * Variables that specify a file in {@code /etc/kafka/secrets}: a key store, a trust store or a
   * password.
   */
  private static final Map<String, String> SECRETS =
      Map.of(
          "KAFKA_SSL_KEYSTORE_FILENAME", "ssl.keystore.location",
          "KAFKA_SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password",
          "KAFKA_SSL_KEY_CREDENTIALS", "ssl.key.password",
          "KAFKA_SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location",
          "KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password");

  private static final List<String> CLUSTER_IDS = List.of("CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID");

  /**
   * Unsupported image variables that determine an address or a member, each with its replacement.
   */
  private static final Map<String, String> UNSUPPORTED =
      Map.of(
          "KAFKA_ADVERTISED_HOST", "KAFKA_ADVERTISED_LISTENERS",
          "KAFKA_ADVERTISED_PROTOCOL_NAME", "KAFKA_ADVERTISED_LISTENERS",
          "KAFKA_PROTOCOL_NAME", "KAFKA_LISTENERS",
          "KAFKA_NODE_ID_COMMAND", "KAFKA_NODE_ID",
          "KAFKA_BROKER_ID_COMMAND", "KAFKA_BROKER_ID",
          "KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND", "KAFKA_CONTROLLER_QUORUM_VOTERS");

  private static final List<String> JVM_OPTIONS =
      List.of("KAFKA_HEAP_OPTS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_OPTS", "EXTRA_ARGS");
  private static final Pattern JAAS_OPTION =
      Pattern.compile("-D" + Pattern.quote(JaasFile.KEY) + "==?[\"']?([^\\s\"']+)");

  private final Map<String, String> variables;

  ImageVariables(Map<String, String> variables) {
    this.variables = new TreeMap<>(variables);
  }

  static boolean reads(String name) {
    return SECRETS.containsKey(name)
        || CLUSTER_IDS.contains(name)
        || Set.of(TOPICS, SEPARATOR, INITIAL_CONTROLLERS).contains(name);
  }

  /** Returns the value, or empty if the variable is unset or blank. */
  Optional<String> get(String name) {
    return Optional.ofNullable(variables.get(name)).map(String::trim).filter(v -> !v.isEmpty());
  }

  /** Returns whether the environment is a source of settings. */
  boolean isUsed() {
    return !variables.isEmpty();
  }

  List<String> names() {
    return variables.keySet().stream().filter(name -> get(name).isPresent()).toList();
  }

  /**
   * Returns whether the variables appear to be for Confluent's image. With advertised listeners,
   * wurstmeister's image requires the listeners, and Bitnami's requires consent to plaintext.
   */
  boolean isForConfluent() {
    return names().stream().anyMatch(name -> name.matches("(KAFKA_)?CONFLUENT_.*"))
        || (get(ADVERTISED).isPresent()
            && get("KAFKA_LISTENERS").or(() -> get("ALLOW_PLAINTEXT_LISTENER")).isEmpty());
  }

  /** Resolves one of the images' fixed paths. */
  Path path(String absolute) {
    return Path.of(get(ROOT).orElse("") + absolute);
  }

  /** Returns the settings that variables provide under other names. */
  Map<String, String> settings() throws ConfigException {
    rejectUnsupported();
    var settings = new HashMap<String, String>();
    CLUSTER_IDS.forEach(
        name -> get(name).ifPresent(id -> settings.put(VoterSettings.CLUSTER_ID, id)));
    get(TOPICS).ifPresent(topics -> settings.put(NodeKeys.CREATE_TOPICS.key(), withCommas(topics)));
    get(INITIAL_CONTROLLERS)
        .map(list -> list.replaceAll("(:\\d+):[\\w-]{22}(?=\\s*(,|$))", "$1"))
        .ifPresent(voters -> settings.put(VoterSettings.VOTERS, voters));
    for (String name : JVM_OPTIONS) {
      Matcher option = JAAS_OPTION.matcher(get(name).orElse(""));
      while (option.find()) {
        settings.put(JaasFile.KEY, option.group(1));
      }
    }
    return settings;
  }

  private void rejectUnsupported() throws ConfigException {
    for (String name : names()) {
      if (UNSUPPORTED.containsKey(name)) {
        throw new ConfigException(
            "%s is not supported; set %s instead".formatted(name, UNSUPPORTED.get(name)));
      }
      if (name.startsWith("KAFKA_") && get(name).orElse("").matches("(?s).*_\\{\\w+_COMMAND}.*")) {
        throw new ConfigException(
            name
                + " contains a placeholder for a command that is not set; set the command, or"
                + " replace the placeholder with a value");
      }
    }
  }

  /**
   * Replaces the separators with commas. Each character is a separator, as in the shell's {@code
   * IFS}.
   */
  private String withCommas(String topics) {
    String separators = variables.getOrDefault(SEPARATOR, "").replace("$'\\n'", "\n");
    String list = topics;
    for (int i = 0; i < separators.length(); i++) {
      list = list.replace(separators.charAt(i), ',');
    }
    return list;
  }

  /**
   * Derives the listeners if they are not set. The Apache and Confluent images then listen on the
   * advertised ports on all interfaces. A default that specifies a protocol was chosen by an
   * operator and is kept.
   */
  void deriveListeners(Map<String, String> settings, Map<String, String> defaults) {
    String listeners = NodeKeys.LISTENERS.key();
    String advertised = settings.getOrDefault(NodeKeys.ADVERTISED_LISTENERS.key(), "");
    if (get(ADVERTISED).isPresent()
        && get("DURE_ADVERTISED_LISTENERS").isEmpty()
        && advertised.contains("://")
        && !defaults.getOrDefault(listeners, "").contains("://")) {
      settings.putIfAbsent(listeners, advertised.replaceAll("://[^,]*:", "://0.0.0.0:"));
    }
  }

  /**
   * Applies the files in {@code /etc/kafka/secrets}. The images do so only if the name of an
   * advertised listener ends in SSL, in which case the files override the settings; otherwise the
   * settings take precedence.
   */
  void addSecrets(Map<String, String> settings) throws ConfigException {
    boolean override = get(ADVERTISED).orElse("").contains("SSL://");
    for (String name : names()) {
      String key = SECRETS.get(name);
      if (key != null && (override || !settings.containsKey(key))) {
        Path file = path("/etc/kafka/secrets/" + get(name).orElseThrow());
        // The images copy a password to a variable, and from there to a properties file.
        settings.put(
            key,
            key.endsWith(".password")
                ? SettingsFile.value(file.toString(), content(name, file))
                : existing(name, file));
      }
    }
  }

  /** Returns the path of a file that a variable refers to. Throws if it is not readable. */
  static String existing(String variable, Path file) throws ConfigException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new ConfigException(
          "%s requires the file %s, which does not exist or is not readable by this user"
              .formatted(variable, file));
    }
    return file.toString();
  }

  /** Returns the trimmed contents of a file that a variable refers to. */
  static String content(String variable, Path file) throws ConfigException {
    try {
      return TextInput.requireDecoded(TextInput.read(Path.of(existing(variable, file)))).trim();
    } catch (IOException e) {
      throw new ConfigException(
          "%s: cannot read %s as text: %s".formatted(variable, file, ErrorText.of(e)));
    }
  }
}
