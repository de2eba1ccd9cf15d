package io.dure.server.console;

import io.dure.base.Endpoint;
import io.dure.broker.ApiHandlers;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.Setting;
import io.dure.http.ConsoleSettings;
import io.dure.http.ConsoleSettings.ClientCertificate;
import io.dure.net.ListenerSecurity;
import io.dure.net.login.Logins;
import io.dure.net.login.StoredPasswords;
import io.dure.net.login.UserPasswords;
import io.dure.net.tls.Tls;
import io.dure.server.config.Config;
import io.dure.server.config.ListenerConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Derives the addresses, encryption and login of the console and the schema registry from the
 * listeners, so that neither admits a client that they would reject.
 *
 * @param listeners the first is the inter-broker listener, whose certificates the console uses
 */
public record ConsoleAccess(
    Config config, List<ListenerSecurity> listeners, StoredPasswords stored) {

  /** Returns the console's address, or empty if it is disabled. */
  public static Optional<Endpoint> address(Config config) {
    return address(config, NodeKeys.CONSOLE, config.listeners());
  }

  private static Optional<Endpoint> address(
      Config config, Setting<Optional<Endpoint>> setting, List<ListenerConfig> listeners) {
    boolean hasHost = !config.textOf(setting).strip().startsWith(":");
    return config
        .get(setting)
        .map(it -> hasHost ? it : new Endpoint(widestHost(listeners), it.port()));
  }

  /**
   * Returns the registry's address, or empty if it is disabled. Its clients make changes, so it may
   * listen only on loopback or where a listener does. If it has no TLS, that listener must have
   * none.
   */
  public static Optional<Endpoint> registryAddress(Config config) throws ConfigException {
    boolean hasTls = config.listeners().getFirst().tls().isPresent();
    List<ListenerConfig> models =
        config.listeners().stream().filter(it -> hasTls || it.tls().isEmpty()).toList();
    Optional<Endpoint> address = address(config, NodeKeys.REGISTRY, models);
    if (address.isEmpty()) {
      return address;
    }
    String host = address.get().host();
    if (reach(host) > 0
        && models.stream()
            .map(it -> it.address().host())
            .noneMatch(it -> reach(it) == 2 || resolved(host).equals(resolved(it)))) {
      throw new ConfigException(
          ("the schema registry at %s would accept connections that no %slistener of this broker"
                  + " accepts; use --registry :%d to listen where the listeners do")
              .formatted(
                  address.get(),
                  models.size() < config.listeners().size() ? "unencrypted " : "",
                  address.get().port()));
    }
    return address;
  }

  private static Optional<InetAddress> resolved(String host) {
    return Optional.ofNullable(new InetSocketAddress(host, 0).getAddress());
  }

  private static String widestHost(List<ListenerConfig> listeners) {
    return listeners.stream()
        .map(it -> it.address().host())
        .max(Comparator.comparingInt(ConsoleAccess::reach))
        .orElseThrow();
  }

  /** Ranks a host by who can connect to it: this machine, one network, or all networks. */
  private static int reach(String host) {
    InetAddress address = resolved(host).orElse(null);
    if (address == null || address.isLoopbackAddress()) {
      return 0;
    }
    return address.isAnyLocalAddress() ? 2 : 1;
  }

  public Optional<ConsoleSettings.Tls> tls() {
    return listeners.getFirst().tls().map(this::encryption);
  }

  private ConsoleSettings.Tls encryption(Tls tls) {
    return new ConsoleSettings.Tls(
        tls::context,
        tls::serverParameters,
        tls::trusts,
        switch (tls.clientAuth()) {
          case NONE -> ClientCertificate.IGNORED;
          case REQUESTED -> ClientCertificate.OPTIONAL;
          case REQUIRED ->
              allRequireCertificates()
                  ? ClientCertificate.REQUIRED
                  : ClientCertificate.REQUIRED_UNLESS_LOOPBACK;
        });
  }

  /**
   * Returns the login, or empty if the broker has neither authentication nor authorization.
   *
   * @param handlers empty until the node accepts requests
   */
  public Optional<ConsoleSettings.Login> login(Supplier<Optional<ApiHandlers>> handlers) {
    boolean hasAuthorizer = config.authorizer().isPresent();
    if (!hasAuthorizer
        && listeners.stream()
            .noneMatch(it -> it.logins().isPresent() || it.requiresCertificate())) {
      return Optional.empty();
    }
    ListenerSecurity first = listeners.getFirst();
    Optional<Tls> certificates = first.tls().filter(_ -> first.logins().isEmpty());
    return Optional.of(
        new ConsoleSettings.Login(
            new NodeAccounts(passwords(), logins(), certificates, hasAuthorizer, handlers),
            config.get(NodeKeys.CONSOLE_METRICS_LOGIN)));
  }

  /** A listener's passwords and tokens do not count without the certificate that it requires. */
  private List<Logins> logins() {
    return listeners.stream()
        .filter(it -> allRequireCertificates() || !it.requiresCertificate())
        .flatMap(it -> it.logins().stream())
        .toList();
  }

  /** Anonymous clients have no credentials to reuse, so they log in as stored users. */
  private List<UserPasswords> passwords() {
    List<Logins> logins = logins();
    return logins.isEmpty() && listeners.stream().anyMatch(ListenerSecurity::allowsAnonymous)
        ? List.of(UserPasswords.of(stored))
        : logins.stream().map(Logins::passwords).toList();
  }

  private boolean allRequireCertificates() {
    return listeners.stream().allMatch(ListenerSecurity::requiresCertificate);
  }
}
