package io.dure.server.config;

import io.dure.client.JaasEntry;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.SaslKeys;
import io.dure.config.TlsKeys;
import io.dure.config.file.SettingValues;
import io.dure.server.config.KafkaListeners.Listener;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives users and certificates from the variables and mounted files of Bitnami's image. Explicit
 * settings take precedence, as they do in that image. The image's well-known default passwords are
 * never used.
 */
final class BitnamiSecurity {
  private static final Pattern SASL_VARIABLES =
      Pattern.compile(
          "KAFKA_(CLIENT_(USERS|PASSWORDS)|(INTER_BROKER|CONTROLLER|BROKER)_(USER|PASSWORD))(_FILE)?");
  private static final Pattern TLS_VARIABLES =
      Pattern.compile("KAFKA_(TLS_.*|CERTIFICATE_PASSWORD(_FILE)?)");

  /** Variables that configure the client files of Kafka's own tools. */
  private static final Pattern TOOL_VARIABLES =
      Pattern.compile("KAFKA_CLIENT_(LISTENER_NAME|SASL_MECHANISM)");

  private static final String MECHANISMS = SaslKeys.ENABLED_MECHANISMS.key();
  private static final String JAAS_FILE = "kafka_jaas.conf";

  private final ImageVariables image;

  BitnamiSecurity(ImageVariables image) {
    this.image = image;
  }

  static boolean reads(String name) {
    return Stream.of(SASL_VARIABLES, TLS_VARIABLES, TOOL_VARIABLES)
        .anyMatch(each -> each.matcher(name).matches());
  }

  void apply(Map<String, String> settings) throws ConfigException {
    boolean hasStore =
        Stream.of("jks", "pem")
            .anyMatch(type -> mounted("certs/kafka.keystore." + type).isPresent());
    boolean hasFiles = image.isUsed() && (hasStore || mounted(JAAS_FILE).isPresent());
    if (!hasFiles && image.names().stream().noneMatch(BitnamiSecurity::reads)) {
      return;
    }
    var listeners = new KafkaListeners(VoterSettings.prepare(settings));
    List<Listener> all = new ArrayList<>(listeners.all());
    all.addAll(listeners.unopened());
    List<Listener> sasl = all.stream().filter(each -> each.protocol().hasSasl()).toList();
    List<Listener> tls = all.stream().filter(each -> each.protocol().hasTls()).toList();
    boolean hasUsers = isGiven(SASL_VARIABLES, sasl, "SASL_PLAINTEXT or SASL_SSL");
    Optional<Path> jaasFile = mounted(JAAS_FILE).filter(_ -> !sasl.isEmpty());
    if (hasUsers || jaasFile.isPresent()) {
      settings.putIfAbsent(MECHANISMS, "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
      jaasFile.ifPresent(file -> settings.putIfAbsent(JaasFile.KEY, file.toString()));
      addUsers(settings, listeners, jaasFile.isPresent() ? List.of() : sasl);
    }
    if (isGiven(TLS_VARIABLES, tls, "SSL or SASL_SSL") || (hasStore && !tls.isEmpty())) {
      addStores(settings);
      addClientAuth(settings, tls);
    }
  }

  /** Returns whether any of the variables is set. Throws if no listener would use them. */
  private boolean isGiven(Pattern variables, List<Listener> listeners, String protocols)
      throws ConfigException {
    List<String> given =
        image.names().stream().filter(name -> variables.matcher(name).matches()).toList();
    if (!given.isEmpty() && listeners.isEmpty()) {
      throw new ConfigException(
          "%s would have no effect: no listener uses %s. Add such a listener, or remove these variables"
              .formatted(String.join(", ", given), protocols));
    }
    return !given.isEmpty();
  }

  /**
   * Returns the value of a variable. {@code NAME_FILE} specifies a file that contains the value,
   * and takes precedence over {@code NAME}.
   */
  private Optional<String> value(String name) throws ConfigException {
    Optional<String> file = image.get(name + "_FILE");
    return file.isPresent()
        ? Optional.of(ImageVariables.content(name + "_FILE", Path.of(file.get())))
        : image.get(name);
  }

  private Optional<Path> mounted(String name) {
    Path own =
        image
            .get("KAFKA_MOUNTED_CONF_DIR")
            .map(Path::of)
            .orElse(image.path("/bitnami/kafka/config"));
    return Stream.of(own, image.path("/opt/bitnami/kafka/config"))
        .map(directory -> directory.resolve(name))
        .filter(Files::exists)
        .findFirst();
  }

  // ---- SASL

  private void addUsers(Map<String, String> settings, KafkaListeners all, List<Listener> sasl)
      throws ConfigException {
    Map<String, String> clients = users("KAFKA_CLIENT_USERS", "KAFKA_CLIENT_PASSWORDS", "user");
    clients.putAll(users("KAFKA_BROKER_USER", "KAFKA_BROKER_PASSWORD", "user"));
    Map<String, String> brokers =
        users("KAFKA_INTER_BROKER_USER", "KAFKA_INTER_BROKER_PASSWORD", "user");
    Map<String, String> controllers =
        users("KAFKA_CONTROLLER_USER", "KAFKA_CONTROLLER_PASSWORD", "controller_user");
    List<String> controllerListeners =
        SettingValues.items(settings.getOrDefault("controller.listener.names", ""));
    for (Listener listener : sasl) {
      if (controllerListeners.stream().anyMatch(listener.name()::equalsIgnoreCase)) {
        String mechanism = settings.getOrDefault("sasl.mechanism.controller.protocol", "PLAIN");
        settings.putIfAbsent(listener.prefix() + MECHANISMS, mechanism);
        addModules(settings, listener, controllers, Map.of());
      } else {
        addModules(
            settings,
            listener,
            listener.equals(all.all().getFirst()) ? brokers : Map.of(),
            clients);
      }
    }
    if (!clients.isEmpty() && settings.getOrDefault(MECHANISMS, "").contains("SCRAM")) {
      String users =
          clients.entrySet().stream()
              .map(user -> user.getKey() + ":" + user.getValue())
              .collect(Collectors.joining(","));
      settings.putIfAbsent(NodeKeys.CREATE_USERS.key(), users);
    }
  }

  private static void addModules(
      Map<String, String> settings,
      Listener listener,
      Map<String, String> own,
      Map<String, String> clients) {
    String enabled =
        settings.getOrDefault(
            listener.prefix() + MECHANISMS, settings.getOrDefault(MECHANISMS, ""));
    for (String mechanism : SettingValues.items(enabled.toLowerCase(Locale.ROOT))) {
      var options = new LinkedHashMap<String, String>();
      own.forEach(
          (user, password) -> options.putAll(Map.of("username", user, "password", password)));
      String key = listener.prefix() + mechanism + "." + SaslKeys.JAAS.key();
      if (mechanism.equals("plain")) {
        clients.forEach((user, password) -> options.put("user_" + user, password));
        own.forEach((user, password) -> options.put("user_" + user, password));
        settings.putIfAbsent(key, new JaasEntry(JaasEntry.moduleOf("PLAIN"), options).text());
      } else if (mechanism.startsWith("scram-")) {
        settings.putIfAbsent(key, new JaasEntry(JaasEntry.moduleOf("SCRAM"), options).text());
      }
    }
  }

  /** Returns the passwords by user name, or an empty map if neither variable is set. */
  private Map<String, String> users(String usersName, String passwordsName, String defaultUser)
      throws ConfigException {
    Optional<String> users = value(usersName);
    Optional<String> passwords = value(passwordsName);
    var result = new LinkedHashMap<String, String>();
    if (users.isEmpty() && passwords.isEmpty()) {
      return result;
    }
    boolean lists = usersName.endsWith("S");
    List<String> names = split(users.orElse(defaultUser), lists);
    List<String> secrets = passwords.map(text -> split(text, lists)).orElse(List.of());
    if (names.size() != secrets.size()) {
      throw new ConfigException(
          "%s must contain one password for each user in %s; there is no default password"
              .formatted(passwordsName, usersName));
    }
    for (int i = 0; i < names.size(); i++) {
      result.put(names.get(i), secrets.get(i));
    }
    return result;
  }

  private static List<String> split(String text, boolean isList) {
    return isList ? SettingValues.items(text.replaceAll("[;\\s]", ",")) : List.of(text);
  }

  // ---- TLS

  private void addStores(Map<String, String> settings) throws ConfigException {
    String type = value("KAFKA_TLS_TYPE").orElse("JKS").toUpperCase(Locale.ROOT);
    if (!type.equals("JKS") && !type.equals("PEM")) {
      throw new ConfigException("KAFKA_TLS_TYPE=" + type + " is invalid; use JKS or PEM");
    }
    boolean pem = type.equals("PEM");
    Optional<String> password = value("KAFKA_CERTIFICATE_PASSWORD");
    password.ifPresent(text -> settings.putIfAbsent("ssl.key.password", text));
    for (String store : List.of("ssl.keystore.", "ssl.truststore.")) {
      settings.putIfAbsent(store + "type", type);
      password.filter(_ -> !pem).ifPresent(text -> settings.putIfAbsent(store + "password", text));
    }
    String variable = "KAFKA_TLS_TYPE=" + type;
    if (!settings.containsKey("ssl.keystore.location")
        && !settings.containsKey("ssl.keystore.key")) {
      if (pem) {
        settings.put("ssl.keystore.key", ImageVariables.content(variable, certs("keystore.key")));
        settings.put(
            "ssl.keystore.certificate.chain",
            ImageVariables.content(variable, certs("keystore.pem")));
      } else {
        settings.put(
            "ssl.keystore.location", ImageVariables.existing(variable, certs("keystore.jks")));
      }
    }
    if (!settings.containsKey("ssl.truststore.location")
        && !settings.containsKey("ssl.truststore.certificates")) {
      Path file =
          image
              .get("KAFKA_TLS_TRUSTSTORE_FILE")
              .map(Path::of)
              .orElse(certs(pem ? "truststore.pem" : "truststore.jks"));
      settings.put("ssl.truststore.location", ImageVariables.existing(variable, file));
    }
  }

  private Path certs(String name) {
    String file = "certs/kafka." + name;
    return mounted(file).orElse(image.path("/opt/bitnami/kafka/config/" + file));
  }

  /** The image requires client certificates by default; that has no effect on SASL listeners. */
  private void addClientAuth(Map<String, String> settings, List<Listener> tls)
      throws ConfigException {
    String key = TlsKeys.CLIENT_AUTH.key();
    Optional<String> general = value("KAFKA_TLS_CLIENT_AUTH");
    if (general.isPresent() || tls.stream().anyMatch(each -> !each.protocol().hasSasl())) {
      settings.putIfAbsent(key, general.orElse("required").toLowerCase(Locale.ROOT));
    }
    for (Listener listener : tls) {
      image
          .get("KAFKA_TLS_" + listener.name() + "_CLIENT_AUTH")
          .ifPresent(own -> settings.putIfAbsent(listener.prefix() + key, own));
    }
  }
}
