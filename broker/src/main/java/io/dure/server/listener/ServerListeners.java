package io.dure.server.listener;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.net.BrokerSecurity;
import io.dure.net.Listener;
import io.dure.net.ListenerSecurity;
import io.dure.net.PeerLinks;
import io.dure.net.SocketLoop;
import io.dure.net.login.Logins;
import io.dure.net.login.UserPasswords;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsSettings;
import io.dure.server.config.AdvertisedAddress;
import io.dure.server.config.Config;
import io.dure.server.config.ListenerConfig;
import io.dure.wire.ListenerAddress;
import io.dure.wire.RequestSink;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The listeners of this broker, with the certificates and users that secure them. The first one is
 * for brokers, too. Confined to the main thread.
 */
public final class ServerListeners {
  private final List<ListenerConfig> configs;
  private final List<ListenerSecurity> securities = new ArrayList<>();
  private final BrokerSecurity brokers;
  private final UserPasswords passwords;

  /** Listeners with the same settings share them. */
  private final Map<TlsSettings, Tls> ofBrokers = new HashMap<>();

  private final Map<TlsSettings, Tls> ofClients = new HashMap<>();

  /** The certificates of each listener that has TLS. */
  private final Map<ListenerConfig, Tls> secured = new HashMap<>();

  private final List<Listener> open = new ArrayList<>();

  /** Reads the certificates and the users in the settings. Opens nothing yet. */
  public ServerListeners(Config config, NodeUsers users, Clock clock) throws ConfigException {
    configs = config.listeners();
    for (ListenerConfig each : configs) {
      securities.add(security(each, users, clock, securities.isEmpty()));
    }
    passwords =
        securities.stream()
            .flatMap(each -> each.logins().stream())
            .findFirst()
            .map(Logins::passwords)
            .orElseGet(() -> UserPasswords.of(users));
    brokers = new BrokerSecurity(securities.getFirst(), config.authorizer().map(users::brokers));
    boolean hasPeers = config.isGiven(NodeKeys.CLUSTER) || config.isGiven(NodeKeys.JOIN);
    if (hasPeers) {
      BrokerCredentialsCheck.checkUsable(configs.getFirst().name(), brokers);
    }
  }

  /** Reads the certificates and the users of the controller listener. */
  public BrokerSecurity ofControllers(ListenerConfig listener, NodeUsers users, Clock clock)
      throws ConfigException {
    boolean unsecured = listener.tls().isEmpty() && listener.logins().isEmpty();
    return new BrokerSecurity(
        security(listener, users, clock, true), unsecured ? Optional.empty() : brokers.rights());
  }

  private ListenerSecurity security(
      ListenerConfig listener, NodeUsers users, Clock clock, boolean forBrokers)
      throws ConfigException {
    try {
      Optional<Tls> tls = Optional.empty();
      if (listener.tls().isPresent()) {
        TlsSettings settings = listener.tls().get();
        Map<TlsSettings, Tls> shared =
            forBrokers || ofBrokers.containsKey(settings) ? ofBrokers : ofClients;
        Tls certificates = shared.get(settings);
        if (certificates == null) {
          certificates = Tls.of(settings, forBrokers);
          shared.put(settings, certificates);
        }
        secured.put(listener, certificates);
        tls = Optional.of(certificates);
      }
      Optional<Logins> logins =
          listener.logins().isPresent()
              ? Optional.of(
                  Logins.of(listener.logins().get(), listener.protocol(), forBrokers, users, clock))
              : Optional.empty();
      return new ListenerSecurity(tls, logins, forBrokers);
    } catch (GeneralSecurityException e) {
      throw new ConfigException(
          "listener %s cannot be opened with %s: %s"
              .formatted(listener.name(), listener.protocol(), e.getMessage()));
    }
  }

  /** How brokers prove to each other that they are some. */
  public BrokerSecurity brokers() {
    return brokers;
  }

  /** The certificates of the listener that brokers use; empty if it has no TLS. */
  public Optional<Tls> tls() {
    return securities.getFirst().tls();
  }

  /** Whether clients log in with a password at one of the listeners. */
  public boolean haveLogins() {
    return securities.stream().anyMatch(each -> each.logins().isPresent());
  }

  /** The users who may log in, at the first listener where one can. */
  public UserPasswords passwords() {
    return passwords;
  }

  /** The certificates by which clients are known at the listener of brokers; empty if by none. */
  public Optional<Tls> loginCertificates() {
    return tls().filter(_ -> securities.getFirst().logins().isEmpty());
  }

  /**
   * Addresses beyond this machine at which everybody may do everything.
   *
   * @param hasAccessLists whether access lists say who may do what
   */
  public List<String> openToAll(boolean hasAccessLists) {
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < configs.size(); i++) {
      Endpoint address = configs.get(i).address();
      if (!hasAccessLists && securities.get(i).admitsStrangers() && !isLoopback(address)) {
        addresses.add(address.toString());
      }
    }
    return addresses;
  }

  private static boolean isLoopback(Endpoint address) {
    InetAddress resolved = new InetSocketAddress(address.host(), address.port()).getAddress();
    return resolved != null && resolved.isLoopbackAddress();
  }

  /** The certificates of all listeners. */
  public List<Tls> certificates() {
    return secured.values().stream().distinct().toList();
  }

  /** The certificates of each listener that has TLS. */
  public Map<ListenerConfig, Tls> secured() {
    return Map.copyOf(secured);
  }

  /** Binds all addresses. The system queues connections until {@link #start}. */
  public void bind(List<SocketLoop> loops, PeerLinks peers) throws ConfigException {
    for (int i = 0; i < configs.size(); i++) {
      Endpoint address = configs.get(i).address();
      try {
        open.add(Listener.bind(address, loops, peers, securities.get(i)));
      } catch (IOException | RuntimeException e) {
        open.forEach(each -> each.close(""));
        throw new ConfigException(
            "cannot listen on %s: %s; choose another address with --listen, or stop what uses this one"
                .formatted(address, e.getMessage()));
      }
    }
  }

  /** The addresses that clients are told. The listeners must be bound. */
  public ListenerAddresses addresses(NodeId self) {
    List<ListenerAddresses.Own> own = new ArrayList<>();
    for (int i = 0; i < configs.size(); i++) {
      ListenerConfig config = configs.get(i);
      Endpoint bound = open.get(i).address();
      own.add(
          new ListenerAddresses.Own(
              new ListenerAddress(config.name(), AdvertisedAddress.of(config, bound.port())),
              bound,
              AdvertisedAddress.followsClient(config)));
    }
    return new ListenerAddresses(self, own);
  }

  public void start() {
    open.forEach(Listener::start);
  }

  /** Passes requests on from now on, also those that waited. */
  public void serve(RequestSink requests) {
    open.getFirst().open(requests);
  }

  /** Sets the maximum number of client connections, to all listeners together. */
  public void allow(int connections) {
    open.getFirst().allow(connections);
  }
}
