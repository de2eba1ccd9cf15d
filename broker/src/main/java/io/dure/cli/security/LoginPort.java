package io.dure.cli.security;

import static io.dure.base.ProgramName.DURE;

import io.dure.cli.client.ClientPath;
import io.dure.cli.client.ClientSockets;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.SaslLogin;
import io.dure.cli.client.TrustedAuthorities;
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
 * Where users log in: the port that the command itself is connected to, if it takes logins, or else
 * the one that the brokers' settings name.
 *
 * @param bootstrap its address at each broker, as for {@code bootstrap.servers}
 * @param protocol SASL_SSL or SASL_PLAINTEXT
 */
record LoginPort(String bootstrap, String protocol, String mechanism) {
  private static final List<String> SCRAM = List.of("SCRAM-SHA-512", "SCRAM-SHA-256");
  private static final List<String> PROTOCOLS =
      List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");
  private static final Pattern LISTENER = Pattern.compile("([\\w.-]+)://(.*):(\\d{1,5})");
  private static final Pattern EVERY_ADDRESS = Pattern.compile("|0\\.0\\.0\\.0|\\[?::]?");

  /**
   * What a client needs to know to log in here. It trusts whom the command trusts.
   *
   * @param cluster how the command itself is connected
   */
  ClientLogin login(ClusterOptions cluster, String user, String password) {
    Map<String, String> own = cluster.connection();
    return new ClientLogin(
        bootstrap,
        protocol,
        mechanism,
        user,
        password,
        protocol.endsWith("SSL") ? TrustedAuthorities.pem(own) : Optional.empty(),
        !own.getOrDefault("ssl.endpoint.identification.algorithm", "https").isBlank());
  }

  static LoginPort find(ClusterOptions cluster, Admin admin)
      throws ExecutionException, InterruptedException {
    boolean isTls = cluster.sockets().isTls();
    List<String> here =
        mechanisms(cluster.bootstrap(), isTls, cluster.connection())
            .orElseThrow(() ->
                new CommandException(
                    ("no broker at %s tells which logins it takes; " + DURE + " doctor looks why")
                        .formatted(cluster.bootstrap())));
    if (!here.isEmpty()) {
      return of(cluster.bootstrap(), isTls, here);
    }
    List<Listener> listeners = listeners(admin);
    for (String protocol : List.of("SASL_SSL", "SASL_PLAINTEXT")) {
      for (Listener listener : listeners) {
        Optional<LoginPort> port =
            listener.protocol().orElse(protocol).equals(protocol)
                ? listener.port(protocol, cluster.connection())
                : Optional.empty();
        if (port.isPresent()) {
          return port.get();
        }
      }
    }
    throw new CommandException(
        ("no port of these brokers takes logins with a password%nGive them one, for example listeners=SASL_SSL://… with sasl.enabled.mechanisms=SCRAM-SHA-512, or connect to it with -b. Where certificates are the logins, "
                + DURE
                + " acl add 'CN=…' --read TOPIC gives rights to the name in one.")
            .formatted());
  }

  private static LoginPort of(String bootstrap, boolean isTls, List<String> mechanisms) {
    String mechanism =
        SCRAM.stream()
            .filter(mechanisms::contains)
            .findFirst()
            .orElseThrow(() ->
                new CommandException(
                    "the port at %s takes logins by %s only%nAdd SCRAM-SHA-512 to sasl.enabled.mechanisms of the brokers: that is how the users that a cluster keeps log in."
                        .formatted(bootstrap, String.join(", ", mechanisms))));
    return new LoginPort(bootstrap, isTls ? "SASL_SSL" : "SASL_PLAINTEXT", mechanism);
  }

  /**
   * Asks the first address that answers.
   *
   * @return empty if none answers; an empty list if the port takes no logins
   */
  private static Optional<List<String>> mechanisms(
      String bootstrap, boolean isTls, Map<String, String> connection) {
    Map<String, String> settings = new HashMap<>(connection);
    settings.put("security.protocol", isTls ? "SSL" : "PLAINTEXT");
    ClientSockets sockets = ClientSockets.of(settings);
    for (String address : bootstrap.split(",")) {
      try {
        return Optional.of(SaslLogin.mechanisms(ClientPath.resolve(address), sockets));
      } catch (IOException e) {
        // The next address may answer.
      }
    }
    return Optional.empty();
  }

  /**
   * A listener by the brokers' settings.
   *
   * @param addresses its address at each broker, with commas
   * @param protocol empty if the brokers do not tell
   */
  record Listener(String name, String addresses, Optional<String> protocol) {

    /** Returns the port if users can log in there, with TLS or without as {@code protocol} says. */
    private Optional<LoginPort> port(String protocol, Map<String, String> connection) {
      boolean isTls = protocol.endsWith("SSL");
      List<String> told =
          mechanisms(addresses, isTls, connection)
              // A port that is known to take logins may be out of reach from here.
              .orElse(this.protocol.isPresent() ? SCRAM : List.of());
      return told.isEmpty() ? Optional.empty() : Optional.of(of(addresses, isTls, told));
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
   * @param host the broker's, for listeners at every address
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
          boolean isEverywhere = EVERY_ADDRESS.matcher(parts.group(2)).matches();
          return new Listener(
              parts.group(1),
              (isEverywhere ? host : parts.group(2)) + ":" + parts.group(3),
              Optional.ofNullable(protocols.get(parts.group(1))));
        })
        .toList();
  }
}
