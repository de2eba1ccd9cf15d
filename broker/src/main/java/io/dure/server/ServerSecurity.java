package io.dure.server;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.broker.NodeClient;
import io.dure.broker.NodeCluster;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.JoinTokens;
import io.dure.config.ConfigException;
import io.dure.config.SecurityKeys;
import io.dure.net.tls.TlsSettings;
import io.dure.rpc.PeerRequest;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.runtime.storage.FileDisk;
import io.dure.server.bootstrap.Membership;
import io.dure.server.config.Config;
import io.dure.server.config.ListenerConfig;
import io.dure.server.config.SecureSettings;
import io.dure.server.directory.DataFolder;
import io.dure.server.directory.MetaProperties;
import io.dure.server.secure.AdminAccount;
import io.dure.server.secure.AuthorityRequests;
import io.dure.server.secure.AuthorityRollout;
import io.dure.server.secure.JoinAdmission;
import io.dure.server.secure.NodeJoinTokens;
import io.dure.server.secure.NodeSecurity;
import io.dure.server.secure.NodeSecurity.CertificateUse;
import io.dure.server.secure.OwnHosts;
import io.dure.server.secure.SecurityUpkeep;
import io.dure.wire.JoinRequest;
import java.io.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Connects {@link NodeSecurity} with this node's settings and addresses. Does nothing on a node
 * that is not secure. Confined to the main thread, except for {@link #answer} and {@link
 * #ownHosts}.
 */
public final class ServerSecurity {
  private final Config config;
  private final Optional<NodeSecurity> security;
  private volatile Optional<Cluster> cluster = Optional.empty();
  private boolean introduced;

  private ServerSecurity(Config config, Optional<NodeSecurity> security) {
    this.config = config;
    this.security = security;
  }

  /** Makes or fetches the certificates that the settings name, as far as they are missing. */
  public static ServerSecurity open(Config config, FileDisk disk, Clock clock)
      throws ConfigException, InterruptedException {
    if (!config.get(SecurityKeys.SECURE)) {
      return new ServerSecurity(config, Optional.empty());
    }
    SecureSettings.requireTls(config);
    Optional<MetaProperties> owner = DataFolder.owner(disk, disk.root().toString());
    NodeSecurity security =
        NodeSecurity.open(
            disk.root(),
            SecureSettings.token(config),
            Membership.tokenAddresses(config, owner),
            owner.isEmpty(),
            clock);
    var opened = new ServerSecurity(config, Optional.of(security));
    security.renew(opened.ownHosts());
    return opened;
  }

  private Set<String> ownHosts() {
    List<Endpoint> own = new ArrayList<>();
    for (ListenerConfig listener : config.listeners()) {
      own.add(listener.address());
      listener.advertised().ifPresent(own::add);
    }
    Set<String> hosts = new TreeSet<>(OwnHosts.of(own));
    hosts.addAll(config.list(SecurityKeys.SECURE_HOSTS));
    return hosts;
  }

  /** Responds to a new node that shows a join token. Safe for all threads. */
  void answer(String token, String host, Consumer<JoinRequest.Answer> done) {
    if (security.isEmpty()) {
      done.accept(new JoinRequest.Answer.Refused("this node was not started with --secure"));
      return;
    }
    var admission = new JoinAdmission(security.get(), cluster);
    Thread.ofVirtual().name("join").start(() -> done.accept(admission.decide(token, host)));
  }

  /** Empty on an open node. Must follow {@link #connect}. */
  Optional<JoinTokens> joinTokens() {
    return security.map(here -> new NodeJoinTokens(here, cluster.orElseThrow()));
  }

  /** The node has opened its metadata. */
  void connect(Cluster opened) {
    cluster = Optional.of(opened);
  }

  /** The authorities of the whole cluster. */
  CertificateAuthorities authorities(NodeClient client, NodeCluster cluster) {
    return security.isPresent()
        ? new AuthorityRollout(client, cluster::image, cluster::wallMs)
        : CertificateAuthorities.NONE;
  }

  /** Registers the handler of other nodes' requests about certificate authorities. */
  void registerWith(RequestHandlers handlers, CertificateUse certificates) {
    boolean allowsPlaintext =
        config.listeners().stream()
            .flatMap(each -> each.tls().stream())
            .anyMatch(TlsSettings::allowPlaintext);
    security.ifPresent(node ->
        handlers.register(
            PeerRequest.Authorities.class,
            new AuthorityRequests(node, allowsPlaintext, this::ownHosts, certificates)));
  }

  /**
   * Begins to look after the security of this node, which serves now.
   *
   * @param own where clients reach this node
   * @param whenAdminCanLogIn called once, on any thread
   */
  void start(NodeClient client, Endpoint own, Runnable whenAdminCanLogIn) throws ConfigException {
    if (security.isEmpty()) {
      whenAdminCanLogIn.run();
      return;
    }
    List<Endpoint> founders = Membership.founderAddresses(config);
    String bootstrap =
        (founders.isEmpty() ? List.of(own) : founders)
            .stream().map(Endpoint::toString).collect(Collectors.joining(","));
    SecurityUpkeep.start(
        security.get(),
        this::ownHosts,
        new AdminAccount(client, cluster.orElseThrow(), bootstrap),
        new NodeJoinTokens(security.get(), cluster.orElseThrow()),
        whenAdminCanLogIn);
  }

  /** What is added to the line that says that this node serves. */
  String status() {
    return security.isPresent() ? " security=on" : "";
  }

  /** Returns once what the one who has made this cluster has to know. */
  List<String> introduction() throws ConfigException {
    if (introduced || security.isEmpty()) {
      return List.of();
    }
    introduced = true;
    Optional<Console> console = Optional.ofNullable(System.console());
    return security.get().introduction(console.filter(Console::isTerminal).isPresent());
  }
}
