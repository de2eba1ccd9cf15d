package io.dure.server;

import io.dure.base.Endpoint;
import io.dure.base.MemoryShare;
import io.dure.base.NodeId;
import io.dure.broker.ApiHandlers;
import io.dure.broker.NodeClient;
import io.dure.broker.NodeCluster;
import io.dure.config.ConfigException;
import io.dure.config.NetworkKeys;
import io.dure.config.NodeKeys;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.Feature;
import io.dure.metadata.FeatureMismatch;
import io.dure.net.NetSettings;
import io.dure.net.PeerLinks;
import io.dure.net.tls.Tls;
import io.dure.runtime.Node;
import io.dure.runtime.NodeEnvironment;
import io.dure.runtime.host.PeerComparedClock;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.runtime.loop.SystemRng;
import io.dure.runtime.storage.FileDisk;
import io.dure.server.bootstrap.ClusterEntry;
import io.dure.server.bootstrap.ClusterEntry.Task;
import io.dure.server.bootstrap.InitialResources;
import io.dure.server.bootstrap.NodeIdentity;
import io.dure.server.bootstrap.NodeStarter;
import io.dure.server.bootstrap.OnlyVoterCheck;
import io.dure.server.config.Config;
import io.dure.server.directory.AuditFile;
import io.dure.server.directory.DivergedMarker;
import io.dure.server.directory.MetaProperties;
import io.dure.server.listener.ConnectionLimit;
import io.dure.server.listener.ListenerAddresses;
import io.dure.server.listener.ListenerStores;
import io.dure.server.listener.NodeUsers;
import io.dure.server.listener.ServerListeners;
import io.dure.wire.PeerHello;
import java.io.File;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts one broker, part by part. It listens first, so that other brokers can learn its node id;
 * starts its {@link Node} once the voters of the metadata quorum are known ({@link NodeStarter});
 * and lets requests in when it is registered with the controller, or after a moment without a
 * majority, to answer what it can without one. Confined to the main thread; other threads post
 * tasks to it.
 */
final class Server {
  private static final Logger log = LoggerFactory.getLogger(Server.class);

  /** Requests are held back for at most this long after the node has started. */
  private static final long OPEN_ANYWAY_MS = 1_500;

  /**
   * A refusal by a peer ends the process for this long after its start, even if it serves: a broker
   * that is a majority by itself serves before it has connected to the others.
   */
  private static final long STARTING_MS = 5_000;

  private static final long REPORT_EVERY_MS = 5_000;

  /** Time between two comparisons with the peers' clocks, while the wall clock is implausible. */
  private static final long COMPARE_CLOCKS_EVERY_MS = 600_000;

  private static final long REFRESH_CERTIFICATES_EVERY_MS = 5_000;

  /** Bound of the main thread's task queue, which no start comes near. */
  private static final int TASKS = 10_000;

  private final Config config;
  private final Consumer<String> announce;
  private final PeerComparedClock clock = new PeerComparedClock(MovableClock.ofThisProcess());
  private final long startedMs = clock.nowMs();
  private final SystemRng rng = new SystemRng();
  private final FatalErrors fatalErrors = new FatalErrors();
  private final ConnectionLimit connectionLimit = ConnectionLimit.ofThisProcess();
  private final BlockingQueue<Task> tasks = new LinkedBlockingQueue<>(TASKS);

  private final MemoryAccounts memory;
  private final FileDisk disk;
  private final ServerSecurity security;
  private final ServerListeners listeners;
  private final ListenerAddresses addresses;

  /** Where everybody who comes from another machine may do everything. */
  private final List<String> openToAll;

  private final NodeIdentity identity;
  private final NodeThreads threads;
  private final PeerEventForwarder peerEvents;
  private final PeerLinks peers;
  private final NodeConsole console;
  private final ClusterEntry entry;
  private final OnlyVoterCheck onlyVoterCheck;
  private final NodeStarter starter;
  private final InitialResources initialResources;

  private volatile Optional<Node> node = Optional.empty();
  private volatile Optional<ApiHandlers> handlers = Optional.empty();
  private Optional<NodeClient> client = Optional.empty();
  private boolean open;
  private boolean serving;

  /**
   * Takes the data folder and the port, or throws and leaves nothing behind.
   *
   * @param announce gets one line when the broker serves
   */
  Server(Config config, Consumer<String> announce) throws ConfigException, InterruptedException {
    this.config = config;
    this.announce = announce;
    memory = new MemoryAccounts(HeapBudget.of(config, Runtime.getRuntime().maxMemory()));
    initialResources = new InitialResources(config);
    disk = FileDisk.open(Path.of(config.get(NodeKeys.LOG_DIRS)));
    DivergedMarker.rejectIfPresent(disk, disk.root().toString());
    security = ServerSecurity.open(config, disk, clock);
    listeners = new ServerListeners(config, new NodeUsers(() -> node), clock);
    var process = new UUID(rng.nextLong(), rng.nextLong());
    openToAll = listeners.openToAll(config.authorizer().isPresent());
    identity = new NodeIdentity(config, disk, disk.root().toString(), process, listeners.brokers());
    threads = new NodeThreads(config.get(NetworkKeys.LOOPS), clock, fatalErrors);
    peerEvents = new PeerEventForwarder(identity, clock, new Handshakes(), security::answer);
    peers =
        new PeerLinks(
            threads.sockets(),
            clock,
            netSettings(),
            memory,
            listeners.brokers(),
            identity.hello(),
            peerEvents);
    console =
        new NodeConsole(
            config, identity.node(), threads, peers, listeners, clock, () -> node, () -> handlers);
    listeners.bind(threads.sockets(), peers);
    addresses = listeners.addresses(identity.node());
    identity.advertise(addresses.main(), addresses.further());
    entry = new ClusterEntry(config, identity, listeners, clock, new EntryHost());
    entry.bind(threads.sockets());
    onlyVoterCheck = entry.onlyVoterCheck();
    starter = new NodeStarter(onlyVoterCheck, clock);
    peers.introduce(identity.hello());
  }

  private NetSettings netSettings() {
    return new NetSettings(
        config.get(NetworkKeys.REQUEST_MAX_BYTES),
        memory.limit(MemoryShare.REQUESTS),
        config.get(NetworkKeys.CONNECTIONS_MAX_IDLE_MS),
        connectionLimit.limitFor(config.get(NetworkKeys.MAX_CONNECTIONS)),
        config.get(NetworkKeys.PEER_QUEUE_BYTES));
  }

  /** Runs the broker until the process ends. */
  void run() throws ConfigException, InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    log.info("node {} at {}, data in {}", identity.node().value(), identity.address(), disk.root());
    config.notices().forEach(notice -> log.warn("{}", notice));
    listeners
        .tls()
        .filter(Tls::allowsPlaintext)
        .ifPresent(_ ->
            log.warn(
                "this port also serves everybody without TLS (ssl.allow.plaintext); turn that off"
                    + " when all clients and brokers use it"));
    openToAll.forEach(address ->
        log.warn(
            "everybody who reaches {} may read, change and delete everything. To prevent that, start"
                + " with --secure (docs/security.md), or listen on 127.0.0.1",
            address));
    threads.start();
    if (identity.hello().founders().size() > 1) {
      introduce(); // the other founders need the token before this node serves
    }
    entry.start();
    // Not before: brokers that connect are told if their data folder is too old, as the node knows.
    listeners.start();
    threads.first().schedule(entry.memberWaitMs(), () -> post(entry::onMembersAwaited));
    console.open(identity.address().host()); // while the event loops open the replicas
    threads.first().schedule(REPORT_EVERY_MS, this::report);
    threads.first().schedule(COMPARE_CLOCKS_EVERY_MS, this::compareClocks);
    listeners.certificates().forEach(this::refresh);
    while (true) {
      tasks.take().run();
    }
  }

  private void stop() {
    log.info("node {} stops", identity.node().value());
    new Shutdown(
            () -> node,
            fatalErrors,
            List.of(console::close, peers::close, threads::close, disk::close))
        .run();
  }

  private void post(Task task) {
    if (!tasks.offer(task)) {
      log.warn("too much happens at once for the main thread");
    }
  }

  // ---- starting the node

  /** Moves the events of handshakes to the main thread. */
  private final class Handshakes implements PeerEventForwarder.Listener {
    @Override
    public void onMet(PeerHello peer) {
      addresses.met(peer);
      post(() -> entry.onMet(peer));
    }

    @Override
    public void onOutdated() {
      post(() -> {
        onlyVoterCheck.onOutdated();
        if (starter.hasDiverged()) {
          DivergedMarker.write(disk);
          DivergedMarker.rejectIfPresent(disk, disk.root().toString());
        }
      });
    }

    @Override
    public void onConnected(NodeId peer) {
      post(() -> {
        onlyVoterCheck.onResponse(peer);
        starter.startIfAllowed();
      });
    }

    @Override
    public void onRefused(String reason) {
      Server.this.onRefused(reason);
    }

    @Override
    public void onRejected(Endpoint address, String reason) {
      post(() -> entry.onRejected(address, reason));
    }

    @Override
    public void onHungUp(Endpoint address) {
      post(() -> entry.onHungUp(address));
    }

    @Override
    public void onAccepted(Endpoint address) {
      post(() -> entry.onAccepted(address));
    }
  }

  private final class EntryHost implements ClusterEntry.Host {
    @Override
    public void post(Task task) {
      Server.this.post(task);
    }

    @Override
    public void dial(Endpoint address) {
      peers.dial(address);
    }

    @Override
    public void greet(Endpoint address) {
      peers.greetAnew(address);
    }

    @Override
    public Set<NodeId> connected() {
      return peerEvents.connected();
    }

    @Override
    public boolean isOnlyVoter() {
      return starter.isAlone();
    }

    @Override
    public void open(Optional<UUID> cluster, List<NodeId> voters) {
      MetaProperties meta = identity.meta();
      openNode(cluster.map(meta::withCluster).orElse(meta), voters);
    }
  }

  private void openNode(MetaProperties meta, List<NodeId> voters) {
    remember(meta.withVoters(voters));
    var environment =
        new NodeEnvironment(
            disk,
            clock,
            rng,
            List.copyOf(threads.loops()),
            threads.flusher(),
            threads.chores(),
            peers,
            memory,
            fatalErrors);
    Node fresh = NodeFactory.make(config, identity, environment);
    peerEvents.onOpened(fresh);
    starter.onOpened(identity.node(), fresh.metadata(), () -> startNode(fresh));
    if (starter.waitsFor().isPresent()) {
      threads.first().schedule(OnlyVoterCheck.GRACE_MS, () -> post(starter::startIfAllowed));
    }
  }

  private void startNode(Node fresh) {
    Loop home = threads.first();
    NodeCluster cluster = NodeCluster.of(identity.node(), fresh, clock, rng, addresses);
    var nodes = new NodeClient(cluster);
    client = Optional.of(nodes);
    security.connect(cluster);
    var status =
        new NodeStatusReader(
            fresh,
            () -> handlers,
            new File(config.get(NodeKeys.LOG_DIRS)).getAbsoluteFile(),
            openToAll,
            listeners.tls(),
            console::flushP99Ms,
            clock);
    ApiHandlers apis =
        ApiHandlers.of(
            BrokerServicesFactory.make(
                config,
                cluster,
                fresh,
                clock,
                rng,
                home,
                new AuditFile(disk, clock),
                status,
                security.joinTokens(),
                new ListenerStores(listeners.secured(), console::refreshCertificates),
                security.authorities(nodes, cluster)));
    apis.reports().registerWith(fresh.brokerHandlers());
    apis.dispatcher().forNodes(home).registerWith(fresh.brokerHandlers());
    console.connect(nodes, fresh.brokerHandlers());
    security.registerWith(fresh.brokerHandlers(), this::takeUpCertificates);
    handlers = Optional.of(apis);
    fresh.setStorageUpgradeGate(upgrade ->
        post(() -> {
          remember(identity.meta().upgraded());
          upgrade.run();
        }));
    fresh.onImage(this::exitOnUnsupportedFeatureLevel);
    fresh.onImage(console::onImage);
    fresh.onImage(image -> post(() -> onImage(image)));
    peerEvents.start(fresh);
    node = Optional.of(fresh);
    home.schedule(OPEN_ANYWAY_MS, () -> post(this::openForRequests));
    post(() -> onImage(fresh.image()));
  }

  private void remember(MetaProperties meta) {
    boolean joined = identity.meta().cluster().isEmpty() && meta.cluster().isPresent();
    identity.store(meta);
    peers.introduce(identity.hello());
    if (joined) {
      post(entry::onClusterKnown); // after the hellos that were answered without the cluster id
    }
  }

  private void openForRequests() {
    if (!open && handlers.isPresent()) {
      open = true;
      listeners.serve(handlers.get().dispatcher());
    }
  }

  // ---- changes of the metadata

  /**
   * Runs on the metadata loop, before this broker decides or answers anything by that image. Other
   * brokers refuse connections of this one as well, but that does not stop a voter that they still
   * need, nor a broker without others.
   */
  private void exitOnUnsupportedFeatureLevel(ClusterImage image) {
    FeatureMismatch.between(image.features(), Feature.supported())
        .ifPresent(featureMismatch -> {
          System.err.println("dure: " + featureMismatch.told(identity.node(), identity.address()));
          Runtime.getRuntime().halt(1);
        });
  }

  private void onImage(ClusterImage image) throws ConfigException {
    if (image.clusterId().isPresent() && identity.meta().cluster().isEmpty()) {
      log.info("cluster {}", image.clusterId().get());
      remember(identity.meta().withCluster(image.clusterId().get()));
    }
    rememberMembers(image);
    int connections = config.get(NetworkKeys.MAX_CONNECTIONS);
    listeners.allow(
        connectionLimit.limitFor(
            image.configs().inForce(identity.node(), NetworkKeys.MAX_CONNECTIONS, connections)));
    if (!serving && node.filter(Node::isServing).isPresent()) {
      serving = true;
      entry.onServing();
      identity.releaseClaim();
      openForRequests();
      log.info("serving after {} ms", clock.nowMs() - startedMs);
      NodeClient nodes = client.orElseThrow();
      security.start(
          nodes,
          identity.address(),
          () -> initialResources.create(nodes, identity.node(), () -> post(this::announce)));
    }
  }

  private void announce() throws ConfigException {
    announce.accept(
        "ready node=%d listen=%s console=%s%s"
            .formatted(
                identity.node().value(), identity.address(), console.address(), security.status()));
    introduce();
  }

  private void introduce() throws ConfigException {
    security.introduction().forEach(announce);
  }

  /** Connects to brokers at new addresses, and stores all addresses for the next start. */
  private void rememberMembers(ClusterImage image) {
    List<Endpoint> others =
        image.brokers().stream()
            .filter(broker -> !broker.node().equals(identity.node()))
            .map(BrokerImage::endpoint)
            .toList();
    List<String> members = others.stream().map(Endpoint::toString).toList();
    if (!members.isEmpty() && !members.equals(identity.meta().members())) {
      remember(identity.meta().withMembers(members));
      others.forEach(peers::dial);
    }
  }

  // ---- what may go wrong meanwhile

  private void report() {
    post(() -> {
      starter.startIfAllowed();
      entry.checkRejections();
      if (starter.waitsFor().isPresent()) {
        log.warn("still waiting for {}", starter.waitsFor().get());
      } else if (node.isEmpty()) {
        log.info("waiting for {}", entry.waitsFor());
      } else if (!serving) {
        exitIfMetadataIsLost();
        log.info(
            "waiting for a majority of {}; connected to {}{}",
            identity.meta().voters(),
            peerEvents.connected(),
            node.get().metadata().incomplete()
                ? ". If most voters have lost their data, see dure recover-metadata --help"
                : "");
      }
    });
    threads.first().schedule(REPORT_EVERY_MS, this::report);
  }

  /** No other broker can replace the damaged metadata: an operator has to decide. */
  private void exitIfMetadataIsLost() throws ConfigException {
    boolean incomplete = node.filter(here -> here.metadata().incomplete()).isPresent();
    if (incomplete && peerEvents.connected().isEmpty() && identity.meta().members().isEmpty()) {
      throw new ConfigException(
          "the metadata in %s are damaged, and no other node has a copy; bring the folder back from a copy of yours, or see what is left of them: dure recover-metadata --data %s"
              .formatted(disk.root(), disk.root()));
    }
  }

  private void refresh(Tls certificates) {
    certificates.refresh(console::refreshCertificates);
    threads.first().schedule(REFRESH_CERTIFICATES_EVERY_MS, () -> refresh(certificates));
  }

  /** Callable from any thread. */
  private void takeUpCertificates() throws GeneralSecurityException {
    for (Tls certificates : listeners.certificates()) {
      certificates.takeUp();
    }
    console.refreshCertificates();
  }

  /** Peers tell their time when they are greeted. */
  private void compareClocks() {
    if (!clock.wallIsPlausible()) {
      peers.greetAnew();
    }
    threads.first().schedule(COMPARE_CLOCKS_EVERY_MS, this::compareClocks);
  }

  /**
   * A refusal by a peer ends the process while it starts. Later it is only logged, unless this node
   * was just started with {@code --cluster} or {@code --join}.
   */
  private void onRefused(String reason) {
    boolean namedOthers = config.isGiven(NodeKeys.CLUSTER) || config.isGiven(NodeKeys.JOIN);
    post(() -> {
      if (!serving || (namedOthers && clock.nowMs() - startedMs < STARTING_MS)) {
        throw new ConfigException(reason);
      }
      log.warn("{}", reason);
    });
  }
}
