package io.dure.cli.security;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClientSockets;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ConnectionProbe;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.RawMetadata;
import io.dure.cli.client.TrustedCertificates;
import io.dure.cli.terminal.CommandException;
import io.dure.pki.ClientLogin;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * The listener on which users authenticate: the one that the command is connected to if it supports
 * SASL, and otherwise one from the brokers' settings.
 *
 * @param bootstrap its address on each broker, in {@code bootstrap.servers} format
 * @param protocol SASL_SSL or SASL_PLAINTEXT
 * @param registry the URLs of the schema registry, which accepts the same logins
 */
record SaslListener(
    String bootstrap,
    String protocol,
    String mechanism,
    boolean supportsPlain,
    Optional<String> registry) {
  private static final List<String> SCRAM = List.of("SCRAM-SHA-512", "SCRAM-SHA-256");
  private static final List<String> PROTOCOLS =
      List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");
  private static final Pattern LISTENER = Pattern.compile("([\\w.-]+)://(.*):(\\d{1,5})");
  private static final Pattern WILDCARD_ADDRESS = Pattern.compile("|0\\.0\\.0\\.0|\\[?::]?");

  /**
   * Returns the client settings for this listener. The client trusts the same CAs as the command.
   *
   * @param cluster the command's own connection settings
   */
  ClientLogin login(ClusterOptions cluster, String user, String password) {
    Map<String, String> own = cluster.settings().fromFile();
    return new ClientLogin(
        bootstrap,
        protocol,
        mechanismFor(user),
        user,
        password,
        protocol.endsWith("SSL") ? TrustedCertificates.pem(own) : Optional.empty(),
        !own.getOrDefault("ssl.endpoint.identification.algorithm", "https").isBlank(),
        supportsPlain,
        registry);
  }

  /**
   * Kafka's SCRAM messages allow only ASCII in a name. PLAIN is used only where TLS protects it.
   */
  String mechanismFor(String user) {
    if (user.chars().allMatch(it -> it < 128)) {
      return mechanism;
    }
    if (!supportsPlain || !protocol.endsWith("SSL")) {
      throw new CommandException(
          "SCRAM supports only ASCII user names, and the listener does not offer PLAIN with TLS; choose a different name");
    }
    return "PLAIN";
  }

  static SaslListener find(ClusterOptions cluster, Admin admin)
      throws ExecutionException, InterruptedException {
    SaslListener it = findPort(cluster, admin);
    Optional<String> registry = OptionalDetails.registryUrls(cluster, admin);
    return new SaslListener(it.bootstrap, it.protocol, it.mechanism, it.supportsPlain, registry);
  }

  private static SaslListener findPort(ClusterOptions cluster, Admin admin)
      throws ExecutionException, InterruptedException {
    boolean isTls = cluster.connection().sockets().isTls();
    List<String> here =
        mechanisms(cluster.settings().bootstrap(), isTls, cluster.settings().fromFile())
            .orElseThrow(() ->
                new CommandException(
                    ("no broker at %s reported its SASL mechanisms; run "
                            + DURE
                            + " doctor to find the cause")
                        .formatted(cluster.settings().bootstrap())));
    if (!here.isEmpty()) {
      return of(cluster.settings().bootstrap(), isTls, here);
    }
    List<Listener> listeners = listeners(admin);
    for (String protocol : List.of("SASL_SSL", "SASL_PLAINTEXT")) {
      for (Listener listener : listeners) {
        Optional<SaslListener> port =
            listener.protocol().orElse(protocol).equals(protocol)
                ? listener.port(protocol, cluster.settings().fromFile())
                : Optional.empty();
        if (port.isPresent()) {
          return port.get();
        }
      }
    }
    throw new CommandException(
        ("the brokers have no listener that supports password authentication%nAdd one, for"
                + " example listeners=SASL_SSL://… with sasl.enabled.mechanisms=SCRAM-SHA-512, or"
                + " connect to an existing one with -b. If clients authenticate with certificates, "
                + DURE
                + " acl add 'CN=…' --read TOPIC grants permissions to a certificate's subject.")
            .formatted());
  }

  private static SaslListener of(String bootstrap, boolean isTls, List<String> mechanisms) {
    String mechanism =
        SCRAM.stream()
            .filter(mechanisms::contains)
            .findFirst()
            .orElseThrow(() ->
                new CommandException(
                    ("the listener at %s supports only %s%nUsers that are stored in the"
                            + " cluster authenticate with SCRAM. Add SCRAM-SHA-512 to"
                            + " sasl.enabled.mechanisms on the brokers.")
                        .formatted(bootstrap, String.join(", ", mechanisms))));
    return new SaslListener(
        bootstrap,
        isTls ? "SASL_SSL" : "SASL_PLAINTEXT",
        mechanism,
        mechanisms.contains("PLAIN"),
        Optional.empty());
  }

  /**
   * Returns the SASL mechanisms of the first address that responds.
   *
   * @return empty if no address responds; an empty list if the listener does not use SASL
   */
  private static Optional<List<String>> mechanisms(
      String bootstrap, boolean isTls, Map<String, String> connection) {
    Map<String, String> settings = new HashMap<>(connection);
    settings.put("security.protocol", isTls ? "SSL" : "PLAINTEXT");
    ClientSockets sockets = ClientSockets.of(settings);
    for (String address : bootstrap.split(",")) {
      try {
        return Optional.of(RawMetadata.saslMechanisms(ConnectionProbe.resolve(address), sockets));
      } catch (IOException e) {
        // Try the next address.
      }
    }
    return Optional.empty();
  }

  /**
   * A listener from the brokers' settings.
   *
   * @param addresses its comma-separated addresses, one per broker
   * @param protocol empty if the brokers do not report it
   */
  record Listener(String name, String addresses, Optional<String> protocol) {

    /** Returns this listener if it supports SASL with the given security protocol. */
    private Optional<SaslListener> port(String protocol, Map<String, String> connection) {
      boolean isTls = protocol.endsWith("SSL");
      List<String> enabled =
          mechanisms(addresses, isTls, connection)
              // A known SASL listener may be unreachable from this machine.
              .orElse(this.protocol.isPresent() ? SCRAM : List.of());
      return enabled.isEmpty() ? Optional.empty() : Optional.of(of(addresses, isTls, enabled));
    }

    private Listener and(Listener other) {
      return new Listener(name, addresses + "," + other.addresses, protocol);
    }
  }

  private static List<Listener> listeners(Admin admin)
      throws ExecutionException, InterruptedException {
    Map<String, Listener> listeners = new LinkedHashMap<>();
    for (Node broker : admin.describeCluster().nodes().get()) {
      var resource = new ConfigResource(ConfigResource.Type.BROKER, broker.idString());
      try {
        Map<String, String> settings = new HashMap<>();
        admin.describeConfigs(List.of(resource)).all().get().values().stream()
            .flatMap(config -> config.entries().stream())
            .filter(entry -> entry.value() != null)
            .forEach(entry -> settings.put(entry.name(), entry.value()));
        listeners(settings, broker.host())
            .forEach(each -> listeners.merge(each.name(), each, Listener::and));
      } catch (ExecutionException failure) {
        if (!(failure.getCause() instanceof AuthorizationException)) {
          throw failure;
        }
      }
    }
    return List.copyOf(listeners.values());
  }

  /**
   * Returns the listeners of one broker.
   *
   * @param host the broker's host, used for listeners that bind to all interfaces
   */
  static List<Listener> listeners(Map<String, String> settings, String host) {
    Map<String, String> protocols = new HashMap<>();
    PROTOCOLS.forEach(protocol -> protocols.put(protocol, protocol));
    for (String each : settings.getOrDefault("listener.security.protocol.map", "").split(",")) {
      int colon = each.indexOf(':');
      if (colon > 0) {
        protocols.put(each.substring(0, colon).strip(), each.substring(colon + 1).strip());
      }
    }
    String advertised = settings.getOrDefault("advertised.listeners", "");
    String listeners = advertised.isBlank() ? settings.getOrDefault("listeners", "") : advertised;
    return Arrays.stream(listeners.split(","))
        .map(listener -> LISTENER.matcher(listener.strip()))
        .filter(Matcher::matches)
        .map(parts -> {
          boolean isWildcard = WILDCARD_ADDRESS.matcher(parts.group(2)).matches();
          return new Listener(
              parts.group(1),
              (isWildcard ? host : parts.group(2)) + ":" + parts.group(3),
              Optional.ofNullable(protocols.get(parts.group(1))));
        })
        .toList();
  }
}
