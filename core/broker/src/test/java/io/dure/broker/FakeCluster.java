package io.dure.broker;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.audit.AuditTrail;
import io.dure.broker.quota.ClientQuotas;
import io.dure.broker.quota.QuotaKind;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.RequestContext;
import io.dure.config.Feature;
import io.dure.metadata.Access;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.TopicOwner;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.runtime.peer.RpcHandler;
import io.dure.runtime.team.TeamStorage;
import io.dure.wire.ClientSoftware;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A cluster of brokers 1, 2 and 3 whose metadata is written by the test. The test runs as broker 1.
 */
public final class FakeCluster implements Cluster {
  static final long WALL_MS = 1_700_000_000_000L;
  static final UUID CLUSTER_ID = new UUID(7, 7);

  /** The size reported for every request, in bytes. */
  static final int REQUEST_BYTES = 100;

  public final FakeLoop loop = new FakeLoop();
  public final List<ByteBuffer> sentToController = new ArrayList<>();
  public Optional<NodeId> controller = Optional.of(new NodeId(2));

  /** Request handlers of the other nodes; a node without one is unreachable. */
  public final Map<NodeId, RpcHandler> nodes = new HashMap<>();

  private final Map<NodeId, RequestHandlers> typedHandlers = new HashMap<>();

  public final Map<NodeId, List<ByteBuffer>> sentToNodes = new HashMap<>();

  /** The active controller's request handler. By default no controller is active. */
  public ControllerRequestHandler controllerRequests =
      new ControllerRequestHandler(
          (_, response) -> response.accept(Optional.empty()), new FakeRng());

  /** The permissions of the client that sends each request. */
  public Access access = Access.ALL;

  public String principal = Request.ANONYMOUS;
  ClientSoftware software = ClientSoftware.UNKNOWN;

  /** The entries of the audit log, without their clients. */
  public final List<String> audited = new ArrayList<>();

  public final AuditTrail audit =
      new AuditTrail((_, entries) -> audited.addAll(entries), Runnable::run);

  /** Committed records that this node applies only when it waits for the latest metadata. */
  public final List<MetadataRecord> unapplied = new ArrayList<>();

  public final Set<NodeId> withoutListener = new HashSet<>();
  public boolean current = true;
  public boolean caughtUp = true;
  public final Map<NodeId, Long> lostAtMs = new HashMap<>();
  OptionalLong unresponsiveSinceMs = OptionalLong.empty();

  /** The failures for which the client has been prompted to refresh its metadata. */
  private final Set<Long> prompted = new HashSet<>();

  private final ClientQuotas quotas =
      new ClientQuotas(this, BrokerParts.QUOTA_WINDOW, clock(), loop);
  private boolean isLoaded = true;
  private ClusterImage image = ClusterImage.EMPTY;
  private int topics;

  public FakeCluster() {
    write(new MetadataRecord.ClusterFormed(CLUSTER_ID));
    for (int id = 1; id <= 3; id++) {
      register(id);
    }
  }

  void register(int id) {
    write(
        new MetadataRecord.BrokerRegistered(
            new NodeId(id),
            new UUID(1, id),
            new Incarnation(id),
            new Endpoint("host" + id, 9090 + id),
            id == 3 ? Optional.of("r3") : Optional.empty(),
            Feature.supported(),
            false,
            false));
  }

  public void write(MetadataRecord... records) {
    image = image.apply(List.of(records), image.endOffset() + records.length);
  }

  /**
   * Creates a topic whose partitions have leaders 1, 2, 3, 1, … in epoch 5, with all replicas in
   * sync.
   */
  public TopicId topic(String name, int partitions) {
    var id = new TopicId(new UUID(100, ++topics));
    write(new MetadataRecord.TopicCreated(id, name, TopicOwner.isInternal(name)));
    for (int index = 0; index < partitions; index++) {
      var partition = new PartitionId(id, index);
      var leader = new NodeId(1 + index % 3);
      List<NodeId> replicas =
          List.of(leader, new NodeId(1 + (index + 1) % 3), new NodeId(1 + (index + 2) % 3));
      write(
          new MetadataRecord.PartitionCreated(partition, replicas),
          new MetadataRecord.LeaderAppointed(partition, 5, leader, new Incarnation(leader.value())),
          new MetadataRecord.InSyncChanged(partition, 5, Set.copyOf(replicas)));
    }
    return id;
  }

  /** Sets a quota that is shared by all unauthenticated clients. */
  public void limit(QuotaKind kind, double value) {
    var anonymous = Map.of(QuotaEntity.Kind.USER, Optional.of("ANONYMOUS"));
    write(
        new MetadataRecord.QuotaChanged(QuotaEntity.of(anonymous), kind.key(), Optional.of(value)));
  }

  public void fence(int node) {
    write(new MetadataRecord.BrokerFenced(new NodeId(node), new Incarnation(node)));
  }

  /** Signals that the client has sent another request, which is queued behind the previous one. */
  Runnable sendAnother = () -> {};

  /** The total time for which client connections were paused, in milliseconds. */
  long pausedMs;

  /** The actions that run when the client's connection closes, by name. */
  final Map<String, Runnable> onClose = new HashMap<>();

  /** Whether a handler has asked to close the client's connection after its responses. */
  boolean isClosing;

  private final class Signals implements ConnectionSignals {
    @Override
    public void whenClosed(String name, Runnable then) {
      onClose.put(name, then);
    }

    @Override
    public void whenAwaited(Runnable then) {
      sendAnother = then;
    }

    @Override
    public void closeAfterResponses() {
      isClosing = true;
    }

    @Override
    public boolean tryPromptRefresh(long failureMs) {
      return prompted.add(failureMs);
    }

    @Override
    public long pause(long ms) {
      pausedMs += ms;
      return ms;
    }
  }

  private Clock clock() {
    return new Clock() {
      @Override
      public long nowMs() {
        return FakeCluster.this.nowMs();
      }

      @Override
      public long wallMs() {
        return FakeCluster.this.wallMs();
      }
    };
  }

  /** Returns the quotas defined in this cluster's metadata. */
  public ClientQuotas quotas() {
    return quotas;
  }

  public RequestContext request(int version) {
    return request(version, "test");
  }

  public RequestContext request(int version, String clientId) {
    var signals = new Signals();
    return new RequestContext(
        RequestContext.Origin.CLIENT,
        (short) version,
        clientId,
        "127.0.0.1",
        50_000,
        principal,
        access,
        quotas.of(Request.ANONYMOUS, clientId, REQUEST_BYTES, signals),
        software,
        new Endpoint("host1", 9091),
        signals,
        loop);
  }

  @Override
  public NodeId self() {
    return new NodeId(1);
  }

  @Override
  public ClusterImage image() {
    return isLoaded ? image.forClients() : ClusterImage.EMPTY;
  }

  /** Enters the state of a broker that has just started and has no snapshot. */
  public void unloadMetadata() {
    isLoaded = false;
    caughtUp = false;
    current = false;
  }

  /** Returns the image as the controller sees it, including the deleted topics. */
  ClusterImage fullImage() {
    return image;
  }

  @Override
  public boolean isCurrent() {
    return current;
  }

  @Override
  public boolean hasCaughtUp() {
    return caughtUp;
  }

  @Override
  public void awaitLatestMetadata(Executor caller, Consumer<Boolean> done) {
    boolean isReachable = controller.isPresent();
    if (isReachable) {
      unapplied.forEach(this::write);
      unapplied.clear();
    }
    caller.execute(() -> done.accept(isReachable));
  }

  @Override
  public Optional<Leadership> leaderForClients(PartitionId partition) {
    return image
        .partition(partition)
        .flatMap(p -> p.leader().map(leader -> new Leadership(leader, p.epoch())));
  }

  Optional<PartitionImage> partition(PartitionId id) {
    return image.partition(id);
  }

  @Override
  public Optional<Endpoint> addressOf(BrokerImage broker, Endpoint arrivedAt) {
    return Optional.of(broker.endpoint()).filter(_ -> !withoutListener.contains(broker.node()));
  }

  @Override
  public Optional<NodeId> controller() {
    return controller;
  }

  @Override
  public OptionalLong unresponsiveSinceMs() {
    return unresponsiveSinceMs;
  }

  @Override
  public Set<NodeId> peersLostWithin(long ms) {
    return lostAtMs.keySet().stream()
        .filter(it -> nowMs() - lostAtMs.get(it) < ms)
        .collect(Collectors.toSet());
  }

  @Override
  public Optional<TeamStorage.Reading> teamUsage(String team) {
    return Optional.empty();
  }

  @Override
  public long nowMs() {
    return loop.nowMs();
  }

  @Override
  public long wallMs() {
    return WALL_MS;
  }

  @Override
  public BrokerRequests requests() {
    return new BrokerRequests() {
      @Override
      public <R> void request(
          NodeId to,
          TypedRequest<R> request,
          long deadlineMs,
          Executor caller,
          Consumer<Optional<R>> done,
          Runnable lost) {
        if (request instanceof PeerRequest.Kafka kafka) {
          sentToNodes.computeIfAbsent(to, _ -> new ArrayList<>()).add(kafka.request().duplicate());
        }
        RequestHandlers handlers = handlersOf(to);
        nodes
            .getOrDefault(to, (_, answer) -> answer.accept(Optional.empty()))
            .registerWith(handlers);
        handlers.handle(request, response -> caller.execute(() -> done.accept(response)));
      }

      @Override
      public <R> void requestController(
          TypedRequest<R> request, long deadlineMs, Executor caller, Consumer<Optional<R>> done) {
        if (request instanceof PeerRequest.Kafka kafka) {
          sentToController.add(kafka.request().duplicate());
        }
        var handlers = new RequestHandlers();
        controllerRequests.registerWith(handlers);
        handlers.handle(request, response -> caller.execute(() -> done.accept(response)));
      }
    };
  }

  /** Returns the handlers for a node's typed requests. */
  public RequestHandlers handlersOf(NodeId node) {
    return typedHandlers.computeIfAbsent(node, _ -> new RequestHandlers());
  }
}
