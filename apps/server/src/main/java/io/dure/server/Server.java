package io.dure.server;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.broker.BrokerAssembly;
import io.dure.broker.NodeClient;
import io.dure.broker.NodeCluster;
import io.dure.config.ConfigException;
import io.dure.config.NetworkKeys;
import io.dure.config.NodeKeys;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.ClusterImage;
import io.dure.model.Degraded;
import io.dure.net.UnreadWrites;
import io.dure.net.peer.PeerLinks;
import io.dure.rpc.PeerRequest.ReadAuditFile;
import io.dure.runtime.Node;
import io.dure.runtime.NodeEnvironment;
import io.dure.runtime.host.PeerComparedClock;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.SystemRng;
import io.dure.runtime.storage.DescriptorPool;
import io.dure.runtime.storage.FileDisk;
import io.dure.runtime.storage.MachineMemory;
import io.dure.runtime.storage.SpareMemory;
import io.dure.server.bootstrap.ClusterEntry;
import io.dure.server.bootstrap.ClusterEntry.Task;
import io.dure.server.bootstrap.ForeignPeers;
import io.dure.server.bootstrap.InitialResources;
import io.dure.server.bootstrap.Members;
import io.dure.server.bootstrap.Membership;
import io.dure.server.bootstrap.NodeIdentity;
import io.dure.server.bootstrap.NodeStarter;
import io.dure.server.bootstrap.OnlyVoterCheck;
import io.dure.server.config.Config;
import io.dure.server.console.ConsoleAccess;
import io.dure.server.directory.AuditFile;
import io.dure.server.directory.CompressionLibraries;
import io.dure.server.directory.DataDirectory;
import io.dure.server.directory.DirectoryRecord;
import io.dure.server.directory.DirectoryWatch;
import io.dure.server.directory.DivergedMarker;
import io.dure.server.directory.LocalClusterData;
import io.dure.server.directory.MetaProperties;
import io.dure.server.listener.ConnectionLimit;
import io.dure.server.listener.ListenerAddresses;
import io.dure.server.listener.ListenerStores;
import io.dure.server.listener.NodeUsers;
import io.dure.server.listener.ServerListeners;
import io.dure.wire.PeerHello;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a broker, one component at a time. It first listens, so that other brokers can learn its
 * node ID. It starts its {@link Node} once the voters of the metadata quorum are known ({@link
 * NodeStarter}). It accepts requests once it has registered with the controller or, if there is no
 * quorum, after a short delay, so that it can serve the requests that do not need one. Confined to
 * the main thread; other threads post tasks to it.
 */
final class Server {
  private static final Logger log = LoggerFactory.getLogger(Server.class);

  /** The maximum time that requests are held back after the node has started. */
  private static final long MAX_OPEN_DELAY_MS = 1_500;

  /**
   * For this long after startup, a rejection by a peer terminates the process even if it is already
   * serving. A broker that forms a majority on its own starts serving before it has connected to
   * the others.
   */
  private static final long STARTING_MS = 5_000;

  private static final long REPORT_EVERY_MS = 5_000;
  private static final long RECOVER_EVERY_MS = 10_000;

  /**
   * The interval between comparisons with the peers' clocks while the wall clock is implausible.
   */
  private static final long COMPARE_CLOCKS_EVERY_MS = 600_000;

  /** The capacity of the main thread's task queue, far more than a startup needs. */
  private static final int TASK_QUEUE_CAPACITY = 10_000;

  private final Config config;
  private final Consumer<String> announce;
  private final PeerComparedClock clock = new PeerComparedClock(MovableClock.ofThisProcess());
  private final long startedMs = clock.nowMs();
  private final SystemRng rng = new SystemRng();
  private final FatalErrors fatalErrors = new FatalErrors();
  private final ConnectionLimit connectionLimit = ConnectionLimit.ofThisProcess();
  private final BlockingQueue<Task> tasks = new LinkedBlockingQueue<>(TASK_QUEUE_CAPACITY);

  private final MemoryBudgets memory;
  private final DirectoryRecord directoryRecord;
  private final FileDisk disk;
  private final AuditFile audit;
  private final ServerSecurity security;
  private final ServerListeners listeners;
  private final ListenerAddresses addresses;

  /** The addresses at which remote clients have unrestricted access. */
  private final List<String> unprotectedAddresses;

  private final NodeIdentity identity;
  private final NodeThreads threads;
  private final Watchdog watchdog;
  private final PeerEventForwarder peerEvents;
  private final PeerLinks peers;
  private final Members members;
  private final NodeConsole console;
  private final NodeRegistry registry;
  private final ClusterEntry entry;
  private final OnlyVoterCheck onlyVoterCheck;
  private final NodeStarter starter;
  private final InitialResources initialResources;
  private final StartupLog startupLog;
  private final CertificateRefresh certificates;

  private volatile Optional<Node> node = Optional.empty();
  private volatile Optional<BrokerAssembly> broker = Optional.empty();
  private Optional<NodeClient> client = Optional.empty();
  private volatile Optional<String> stopReason = Optional.empty();
  private boolean open;
  private boolean serving;

  /**
   * Locks the data directory and binds the port, or throws and leaves nothing behind.
   *
   * @param announce receives one line when the broker is ready
   */
  Server(Config config, Consumer<String> announce) throws ConfigException, InterruptedException {
    this.config = config;
    this.announce = announce;
    memory = HeapBudget.of(config, Runtime.getRuntime().maxMemory(), clock);
    initialResources = new InitialResources(config);
    Path data = Path.of(config.get(NodeKeys.LOG_DIRS));
    LocalClusterData.warning(data).ifPresent(log::warn);
    directoryRecord =
        DirectoryRecord.open(data, System.getenv(), Membership.hasSeveralFounders(config));
    disk = FileDisk.open(data);
    DirectoryWatch.start(disk.directory(), this::onDirectoryDisplaced);
    DivergedMarker.rejectIfPresent(disk, disk.path());
    audit = new AuditFile(disk, clock);
    security = ServerSecurity.open(config, disk, directoryRecord, clock);
    listeners = new ServerListeners(config, new NodeUsers(() -> node, clock), clock);
    registry =
        new NodeRegistry(
            new ConsoleAccess(config, listeners.securities(), listeners.users()),
            () -> broker.map(BrokerAssembly::handlers));
    var process = new UUID(rng.nextLong(), rng.nextLong());
    unprotectedAddresses = listeners.unprotectedAddresses(config.authorizer().isPresent());
    identity = new NodeIdentity(config, disk, disk.path(), process, listeners.brokers());
    DataDirectory.makePrivate(disk.directory().access());
    CompressionLibraries.load(disk.directory());
    threads = new NodeThreads(config.sizing(), clock, fatalErrors);
    watchdog = new Watchdog(listeners::disconnectClients, fatalErrors);
    peerEvents = new PeerEventForwarder(identity, clock, new Handshakes(), security::handleJoin);
    peers =
        new PeerLinks(
            threads.sockets(),
            clock,
            NodeFactory.netSettings(config, memory, connectionLimit),
            memory,
            listeners.brokers(),
            identity.hello(),
            peerEvents);
    members = new Members(identity, peers);
    console =
        new NodeConsole(
            config,
            disk,
            identity.node(),
            threads,
            peers,
            listeners,
            clock,
            memory.of(Budget.CONSOLE),
            () -> node,
            () -> broker,
            this::degraded);
    listeners.bind(threads.sockets(), peers);
    addresses = listeners.addresses(identity.node());
    identity.advertise(addresses.main(), addresses.clientListeners());
    entry = new ClusterEntry(config, identity, listeners, clock, new EntryHost());
    entry.bind(threads.sockets());
    onlyVoterCheck = entry.onlyVoterCheck();
    if (!onlyVoterCheck.requiresMember()) {
      directoryRecord.checkStartAlone(identity.meta());
    }
    starter = new NodeStarter(onlyVoterCheck, clock);
    startupLog = new StartupLog(config, disk, identity, entry, starter, peerEvents);
    certificates =
        new CertificateRefresh(listeners, this::refreshHttpCertificates, threads.first());
    peers.setHello(identity.hello());
  }

  /** Runs the broker until the process exits. */
  void run() throws ConfigException, InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    startupLog.logStart(listeners, unprotectedAddresses);
    threads.start();
    if (identity.hello().founders().size() > 1) {
      printIntroduction(); // the other founders need the token before this node is ready
    }
    entry.start();
    // Start listening only now: the node is needed to notify connecting brokers that their data
    // directory is outdated.
    listeners.start();
    threads.first().schedule(entry.memberWaitMs(), () -> post(entry::onMemberWaitExpired));
    console.open(identity.address().host()); // while the event loops open the replicas
    registry.open(identity.address().host(), console.posts());
    threads.first().schedule(REPORT_EVERY_MS, this::report);
    threads.first().schedule(COMPARE_CLOCKS_EVERY_MS, this::compareClocks);
    threads.first().schedule(RECOVER_EVERY_MS, this::recover);
    certificates.start();
    while (true) {
      tasks.take().run();
    }
  }

  private void stop() {
    log.info("shutting down broker {}", identity.node().value());
    new Shutdown(
            () -> node,
            threads.sockets(),
            clock,
            () -> threads.flusher().completed() + threads.opener().completed(),
            fatalErrors,
            List.of(
                watchdog::close,
                console::close,
                registry::close,
                () -> broker.ifPresent(BrokerAssembly::close),
                peers::close,
                threads::close,
                disk::close))
        .run(stopReason);
  }

  /** The locked directory is still usable, so a running node shuts down as it does on SIGTERM. */
  private void onDirectoryDisplaced(String reason) {
    if (node.isEmpty()) {
      LogSetup.haltWith(reason);
    } else {
      log.error("stopping the broker: {}", reason);
      stopReason = Optional.of(reason);
      System.exit(1);
    }
  }

  private void refreshHttpCertificates() {
    console.refreshCertificates();
    registry.refreshCertificates();
  }

  private void post(Task task) {
    if (!tasks.offer(task)) {
      log.warn("main thread queue is full; dropping a task");
    }
  }

  // ---- starting the node

  /** Forwards handshake events to the main thread. */
  private final class Handshakes implements PeerEventForwarder.Listener {
    @Override
    public void onHello(PeerHello peer) {
      addresses.onHello(peer);
      post(() -> entry.onHello(peer));
    }

    @Override
    public void onOutdated() {
      post(() -> {
        onlyVoterCheck.onOutdated();
        if (starter.hasDiverged()) {
          throw DivergedMarker.write(
              disk, disk.path(), "another broker has seen a newer state of this broker");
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
    public void onMembershipRejected(Optional<PeerHello> peer, String reason) {
      post(() -> Server.this.onMembershipRejected(peer, reason));
    }

    @Override
    public void onIncomingRejected(PeerHello peer) {
      if (ForeignPeers.isClaimedBy(identity.meta(), identity.hello(), peer)) {
        String claim =
            "broker %d at %s belongs to another cluster, which has a broker with this ID and address"
                .formatted(peer.node().value(), peer.endpoint());
        post(() -> {
          throw DivergedMarker.write(disk, disk.path(), claim);
        });
      }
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
    public void dialStored(List<Endpoint> stored) {
      peers.dialStored(stored);
    }

    @Override
    public void greet(NodeId peer) {
      peers.repeatHandshake(peer);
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
    public void open(Optional<UUID> cluster, List<NodeId> voters) throws ConfigException {
      MetaProperties meta = identity.meta();
      if (cluster.isEmpty() && meta.voters().isEmpty()) {
        directoryRecord.checkFounding();
      }
      openNode(cluster.map(meta::withCluster).orElse(meta), voters);
    }
  }

  private void openNode(MetaProperties meta, List<NodeId> voters) {
    storeIdentity(meta.withVoters(voters));
    identity.meta().convert(disk);
    var environment =
        new NodeEnvironment(
            new DescriptorPool(disk, connectionLimit.segmentDescriptors()),
            clock,
            rng,
            List.copyOf(threads.loops()),
            threads.flusher(),
            threads.reader(),
            threads.opener(),
            threads.chores(),
            threads.planner(),
            threads,
            peers,
            memory,
            config.sizing().tailCacheGrows() ? MachineMemory.ofThisProcess() : SpareMemory.NONE,
            fatalErrors);
    Node fresh = NodeFactory.create(config, identity, environment);
    fresh.setUnreadWrites(new UnreadWrites(threads.sockets(), clock));
    peerEvents.onOpened(fresh);
    starter.onOpened(identity.node(), fresh.metadata(), () -> startNode(fresh));
    if (starter.waitsFor().isPresent()) {
      threads.first().schedule(OnlyVoterCheck.GRACE_MS, () -> post(starter::startIfAllowed));
    }
  }

  private void startNode(Node fresh) {
    Loop home = threads.first();
    NodeCluster cluster = NodeCluster.of(identity.node(), fresh, clock, rng, addresses);
    var nodes = new NodeClient(cluster, () -> broker.orElseThrow().handlers().operations());
    client = Optional.of(nodes);
    security.connect(cluster, audit);
    var status =
        new NodeStatusReader(
            identity.node(),
            fresh,
            () -> broker,
            disk,
            unprotectedAddresses,
            listeners.tls(),
            peers,
            console::flushP99Ms,
            registry::url,
            this::degraded,
            clock);
    fresh.onImage(image -> FatalErrors.exitOnUnsupportedFeatureLevel(image, identity));
    BrokerAssembly assembly =
        BrokerFactory.create(
            config,
            disk,
            cluster,
            rng,
            home,
            audit,
            status,
            security.joinTokens(),
            new ListenerStores(listeners.secured(), this::refreshHttpCertificates),
            security.certificateAuthorities(nodes, cluster));
    console.addTo(assembly.handlers().operations(), fresh.brokerHandlers(), cluster);
    broker = Optional.of(assembly);
    console.connect(nodes, fresh.brokerHandlers());
    fresh
        .brokerHandlers()
        .register(
            ReadAuditFile.class, (it, done) -> audit.search(it.query(), identity.node(), done));
    security.registerWith(fresh.brokerHandlers(), certificates::reloadNow);
    fresh.setEarlierPeerCheck(peerEvents::hasEarlierPeer);
    fresh.onImage(console::onImage);
    fresh.onImage(image -> post(() -> onImage(image)));
    peerEvents.start(fresh);
    node = Optional.of(fresh);
    watchdog.start(fresh);
    assembly.start();
    home.schedule(MAX_OPEN_DELAY_MS, () -> post(this::openForRequests));
    post(() -> onImage(fresh.image()));
  }

  private void storeIdentity(MetaProperties meta) {
    boolean joined = identity.meta().cluster().isEmpty() && meta.cluster().isPresent();
    identity.store(meta);
    peers.setHello(identity.hello());
    if (joined) {
      post(
          entry
              ::onClusterKnown); // runs after the hellos that were exchanged without the cluster ID
    }
  }

  private void openForRequests() {
    if (!open && broker.isPresent()) {
      open = true;
      listeners.serve(broker.get().handlers().dispatcher());
    }
  }

  // ---- metadata changes

  private void onImage(ClusterImage image) throws ConfigException {
    if (image.clusterId().isPresent() && identity.meta().cluster().isEmpty()) {
      log.info("cluster ID is {}", image.clusterIdText());
      storeIdentity(identity.meta().withCluster(image.clusterId().get()));
    }
    members.onImage(image);
    directoryRecord.update(identity.meta(), disk.directory());
    int connections = config.get(NetworkKeys.MAX_CONNECTIONS);
    listeners.setMaxConnections(
        connectionLimit.limitFor(
            image.configs().effective(identity.node(), NetworkKeys.MAX_CONNECTIONS, connections)));
    listeners.onConfigs(image.configs(), identity.node());
    peers.inbound().producers().setMustLeave(image.isDrainedOfLeaders(identity.node()));
    if (!serving && node.filter(Node::isServing).isPresent()) {
      serving = true;
      entry.onServing();
      identity.releaseClaim();
      openForRequests();
      log.info("broker started in {} ms", clock.nowMs() - startedMs);
      NodeClient nodes = client.orElseThrow();
      security.start(
          nodes,
          identity.address(),
          registry.url(),
          () -> initialResources.create(nodes, identity.node(), () -> post(this::announce)));
    }
  }

  private void announce() throws ConfigException {
    announce.accept(
        "ready node=%d listen=%s console=%s%s%s"
            .formatted(
                identity.node().value(),
                identity.address(),
                console.address(),
                security.status(),
                registry.status()));
    printIntroduction();
  }

  private void printIntroduction() throws ConfigException {
    security.introduction().forEach(announce);
  }

  // ---- periodic checks and failures

  /** Returns the components of this broker that do not work. Callable from any thread. */
  private List<Degraded> degraded() {
    return Stream.of(
            node.map(Node::degradations).orElse(List.of()),
            listeners.degradations(),
            entry.degradation().stream().toList(),
            List.of(
                audit.degradation(),
                security.degradation(),
                initialResources.degradation(),
                directoryRecord.degradation()))
        .flatMap(List::stream)
        .flatMap(it -> it.current().stream())
        .distinct()
        .toList();
  }

  /** Retries the degraded components that have no timer of their own. */
  private void recover() {
    post(() -> {
      if (audit.degradation().current().isPresent()) {
        audit.retry();
      }
      listeners.retryLimits();
      directoryRecord.retry(identity.meta(), disk.directory());
      threads.first().schedule(RECOVER_EVERY_MS, this::recover);
    });
  }

  private void report() {
    post(() -> {
      starter.startIfAllowed();
      entry.checkRejections();
      startupLog.logWait(node, serving);
    });
    threads.first().schedule(REPORT_EVERY_MS, this::report);
  }

  /**
   * Repeats the handshakes if the wall clock is implausible, since peers report their time in the
   * handshake.
   */
  private void compareClocks() {
    if (!clock.wallIsPlausible()) {
      peers.repeatHandshake();
    }
    threads.first().schedule(COMPARE_CLOCKS_EVERY_MS, this::compareClocks);
  }

  /**
   * Handles a rejection by a peer, which can be fatal during startup. Later it is only logged,
   * unless this node was just started with {@code --cluster} or {@code --join}.
   */
  private void onMembershipRejected(Optional<PeerHello> peer, String reason)
      throws ConfigException {
    boolean namedOthers = config.isGiven(NodeKeys.CLUSTER) || config.isGiven(NodeKeys.JOIN);
    boolean starting = !serving || (namedOthers && clock.nowMs() - startedMs < STARTING_MS);
    if (starting && ForeignPeers.mayEndStartup(identity.meta(), peer)) {
      throw new ConfigException(reason);
    }
    log.warn("{}", reason);
  }
}
