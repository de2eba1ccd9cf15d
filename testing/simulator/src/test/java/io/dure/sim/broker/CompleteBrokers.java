package io.dure.sim.broker;

import io.dure.backup.BackupFeature;
import io.dure.backup.MemoryBuckets;
import io.dure.backup.MemoryScratch;
import io.dure.backup.read.ScratchFiles;
import io.dure.backup.store.BackupSettings;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerAssembly;
import io.dure.broker.BrokerEnvironment;
import io.dure.broker.BrokerFeature;
import io.dure.broker.BrokerParts;
import io.dure.broker.BrokerServices;
import io.dure.broker.NodeCluster;
import io.dure.broker.admin.AdminFixture;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.FakeLoggers;
import io.dure.broker.request.FakeVolume;
import io.dure.config.CoordinatorKeys;
import io.dure.config.SecurityKeys;
import io.dure.mirror.MirrorFeature;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceLink;
import io.dure.registry.RegistryFeature;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.share.ShareFeature;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import io.dure.sim.store.FaultyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Runs the production {@link BrokerAssembly} with all features on every node, and lets clients find
 * the brokers.
 */
public final class CompleteBrokers {
  /** The user of {@link #call}. It is a super user. */
  public static final String ADMINISTRATOR = "admin";

  /** The startup settings that make the internal topics cheap to simulate. */
  public static final Map<String, String> FEW_COORDINATORS =
      Map.of(
          CoordinatorKeys.OFFSETS_PARTITIONS.key(),
          "2",
          CoordinatorKeys.TRANSACTION_PARTITIONS.key(),
          "2");

  /** The startup settings that enable ACLs. */
  public static final Map<String, String> AUTHORIZER =
      Map.of(
          SecurityKeys.AUTHORIZER.key(),
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          SecurityKeys.SUPER_USERS.key(),
          "User:" + ADMINISTRATOR);

  /** One process. */
  public record Broker(SimNode sim, Cluster view, BrokerAssembly assembly) {
    public ApiHandlers handlers() {
      return assembly.handlers();
    }
  }

  /** Decides when the backup's requests to other brokers are sent. */
  public interface Dispatch {
    void send(NodeId to, TypedRequest<?> request, Runnable send);
  }

  final SimScheduler scheduler;
  private final SimRng rng;
  private final Map<String, Connections> clients = new HashMap<>();
  private final Map<NodeId, Broker> brokers = new TreeMap<>();
  private final Map<PartitionId, Leadership> newest = new HashMap<>();
  long throttledResponses;
  private boolean avoidsStaleMetadata;
  private FaultyStore store;
  private Supplier<ScratchFiles> scratch = MemoryScratch::new;
  private MirrorTiming mirrorTiming = MirrorTiming.DEFAULTS;
  private Function<SimNode, SourceLink> sourceLinks =
      _ -> {
        throw new IllegalStateException("this run has no source for a mirror");
      };
  private Dispatch dispatch = (_, _, send) -> send.run();

  public CompleteBrokers(SimScheduler scheduler, SimRng rng) {
    this.scheduler = scheduler;
    this.rng = rng;
    store =
        new FaultyStore(
            new MemoryBuckets(), scheduler, rng.split(), new Trace(scheduler, Trace.DISCARD));
  }

  /**
   * Makes clients avoid stale metadata as Kafka's do. They ignore a leader whose epoch is older
   * than one that they know. They also prefer a broker to which they are connected, and a withdrawn
   * broker closes its connections.
   */
  public void avoidStaleMetadata() {
    avoidsStaleMetadata = true;
  }

  /** Sets the store to which {@code backup.url} refers. */
  public void setStore(FaultyStore next) {
    store = next;
  }

  /** Limits the disk space in which a process caches records from the store. */
  public void limitCache(long bytes) {
    scratch = () -> new MemoryScratch(bytes);
  }

  /** Sets how a process connects to the source of a mirror. */
  public void setSource(Function<SimNode, SourceLink> links, MirrorTiming timing) {
    sourceLinks = links;
    mirrorTiming = timing;
  }

  public void setDispatch(Dispatch next) {
    dispatch = next;
  }

  /** Must be called for each new process, before it starts. */
  public Broker onStart(SimNode sim, NodeCluster view) {
    var environment =
        new BrokerEnvironment(
            new FakeVolume(),
            new FakeLoggers(),
            (_, _) -> {},
            () -> AdminFixture.STATUS,
            Optional.empty(),
            CertificateAuthorities.NONE,
            BrokerParts.NO_TLS_STORES,
            rng.split(),
            BrokerParts.DIRECT_VALIDATION,
            sim.loop(),
            Runnable::run);
    var assembly =
        BrokerAssembly.of(
            view,
            sim.startup(),
            environment,
            (services, handlers) -> features(sim, services, handlers));
    sim.loop().execute(assembly::start);
    sim.node().setUnreadWrites(task -> afterUnread(sim, task));
    var broker = new Broker(sim, view, assembly);
    brokers.put(sim.id(), broker);
    return broker;
  }

  /** Runs {@code task} when the process has started the requests that wait in its sockets. */
  public void afterUnread(SimNode process, Runnable task) {
    List<SimSocket> sockets =
        clients.values().stream().flatMap(it -> it.findSocket(process).stream()).toList();
    var left = new AtomicInteger(sockets.size() + 1);
    Runnable countDown =
        () -> {
          if (left.decrementAndGet() == 0) {
            task.run();
          }
        };
    sockets.forEach(it -> it.afterUnread(countDown));
    countDown.run();
  }

  /** Makes the nodes of a scripted cluster brokers. */
  public void attachTo(SimCluster cluster) {
    cluster.withSetup(sim ->
        onStart(
            sim,
            NodeCluster.of(
                sim.id(), sim.node(), sim.clock(), rng.split(), BrokerParts.SINGLE_LISTENER)));
  }

  private List<BrokerFeature> features(SimNode sim, BrokerServices services, ApiHandlers handlers) {
    return List.of(
        new ShareFeature(services, handlers),
        new RegistryFeature(services, handlers),
        new MirrorFeature(services, handlers, (_, _) -> sourceLinks.apply(sim), mirrorTiming),
        new BackupFeature(
            Modified.of(services)
                .with(BrokerServices::cluster, dispatched(sim, sim.cluster()))
                .get(),
            handlers,
            new BackupSettings(sim.startup().values()),
            store,
            store.workersOf(sim),
            scratch.get()));
  }

  private Cluster dispatched(SimNode sim, NodeCluster view) {
    var requests =
        new BrokerRequests() {
          @Override
          public <R> void request(
              NodeId to,
              TypedRequest<R> request,
              long deadlineMs,
              Executor caller,
              Consumer<Optional<R>> done,
              Runnable lost) {
            Runnable send =
                () -> view.requests().request(to, request, deadlineMs, caller, done, lost);
            dispatch.send(to, request, () -> sim.loop().execute(send));
          }

          @Override
          public <R> void requestController(
              TypedRequest<R> request,
              long deadlineMs,
              Executor caller,
              Consumer<Optional<R>> done) {
            view.requests().requestController(request, deadlineMs, caller, done);
          }
        };
    return Modified.of(view).with(NodeCluster::requests, requests).get();
  }

  public List<Broker> alive() {
    return brokers.values().stream().filter(it -> !it.sim().isDead()).toList();
  }

  public Optional<Broker> any() {
    List<Broker> running =
        alive().stream()
            .filter(it -> !it.sim().isFrozen())
            .filter(it -> !(avoidsStaleMetadata && it.sim().isWithdrawn()))
            .toList();
    return running.isEmpty() ? Optional.empty() : Optional.of(rng.pick(running));
  }

  /** Returns the leader according to a random node, whose metadata may be stale. */
  public Optional<Broker> leaderOf(PartitionId partition) {
    return any()
        .flatMap(asked -> asked.view().leaderForClients(partition))
        .map(reported ->
            avoidsStaleMetadata
                ? newest.merge(partition, reported, CompleteBrokers::newer)
                : reported)
        .map(leadership -> brokers.get(leadership.leader()))
        .filter(it -> !it.sim().isDead());
  }

  private static Leadership newer(Leadership known, Leadership reported) {
    return reported.epoch() >= known.epoch() ? reported : known;
  }

  /** Returns the coordinator of a group or transactional ID, which is stored in this topic. */
  public Optional<Broker> coordinatorOf(String topic, String id) {
    return any()
        .flatMap(it -> Coordinators.partitionFor(it.view().image(), topic, id))
        .flatMap(this::leaderOf);
  }

  /** Returns the connections of a user, whose name is also its client ID. */
  public Connections as(String user) {
    return clients.computeIfAbsent(user, this::connect);
  }

  /** Returns the connections of a further client of a user. */
  public Connections connect(String user) {
    return new Connections(this, rng.split(), user);
  }

  /** Sends a Kafka request as the administrator. */
  public <R extends ApiMessage> Async<R> call(
      Optional<Broker> to, int version, ApiMessage request) {
    return as(ADMINISTRATOR).call(to, version, request);
  }

  /** Sends an admin request as the administrator. */
  public <R> Async<R> call(AdminRequest<R> request) {
    return as(ADMINISTRATOR).call(request);
  }

  public long throttledResponses() {
    return throttledResponses;
  }
}
