package io.dure.broker;

import io.dure.backup.BackupFeature;
import io.dure.backup.MemoryBuckets;
import io.dure.backup.MemoryScratch;
import io.dure.backup.store.TestSettings;
import io.dure.backup.store.Workers;
import io.dure.base.Clock;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.admin.AdminFixture;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.Denial;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeLoggers;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.FakeVolume;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.Handler;
import io.dure.broker.request.InternalTopics;
import io.dure.console.FakeNode;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.group.GroupSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.Access;
import io.dure.metadata.MetadataRecord;
import io.dure.mirror.MirrorFeature;
import io.dure.registry.RegistryFeature;
import io.dure.rpc.AdminRequest;
import io.dure.runtime.metadata.MetadataStatus;
import io.dure.security.Authorizer;
import io.dure.server.console.CheckupRequests;
import io.dure.server.console.DiagnosticsRequests;
import io.dure.server.console.NodeDiagnostics;
import io.dure.server.console.PreviewRequests;
import io.dure.share.ShareFeature;
import io.dure.txn.TxnSettings;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A broker with all its handlers and coordinators, whose clients have the permissions that the test
 * grants. It hosts the topic {@link #TOPIC} and coordinates all groups and transactions.
 */
final class AuthorizationFixture {
  static final String TOPIC = "the-topic";
  static final String SUPER_USER = "User:the-super-user";
  static final String GROUP = "the-group";
  static final String TRANSACTIONAL_ID = "the-txn";

  /** Longer than the initial rebalance delay. */
  private static final long TIMEOUT_MS = 5_000;

  private static final long TICK_MS = 50;

  private static final MetadataStatus NO_QUORUM =
      new MetadataStatus(
          Optional.empty(), 0, false, 0, 0, false, List.of(), Set.of(), Map.of(), false);

  final FakeCluster cluster = new FakeCluster();
  final TopicId topic;

  /** The commands sent to the controller. */
  final List<Command> commands = new ArrayList<>();

  final FakePartitions partitions =
      new FakePartitions() {
        @Override
        public void listen(String topicName, LeadershipListener listener) {
          listeners.put(topicName, listener);
        }
      };

  /** The lines of the audit log. */
  final List<String> audited = new ArrayList<>();

  /** The changes that other brokers have made at this broker's request. */
  final List<Object> remoteChanges = new ArrayList<>();

  /**
   * The node that previews examine. It has the cluster's metadata, and fixed records and groups.
   */
  final FakeNode previewed = new FakeNode(cluster::image);

  final MemoryBuckets buckets = new MemoryBuckets();
  final FakeLoggers loggers = new FakeLoggers();

  private final Map<String, FakePartitions.LeadershipListener> listeners = new HashMap<>();
  private final Map<String, PartitionId> coordinators = new HashMap<>();
  private final List<FakeOffsetsLog> coordinatorLogs = new ArrayList<>();
  private final AdminFixture security = new AdminFixture();
  private final Dispatcher dispatcher;
  final Operations table;

  final ApiHandlers handlers;

  AuthorizationFixture() {
    this(false);
  }

  /** A secure broker has join tokens and CAs, and its clients are the user ann. */
  AuthorizationFixture(boolean isSecure) {
    cluster.principal = isSecure ? "User:ann" : Request.ANONYMOUS;
    topic = cluster.topic(TOPIC, 2);
    partitions.loop = cluster.loop;
    partitions.lead(new PartitionId(topic, 0), 5);
    cluster.controllerRequests =
        new ControllerRequestHandler(
            (command, response) -> {
              commands.add(command);
              response.accept(Optional.of(resultOf(command)));
            },
            new FakeRng());
    cluster.write(new MetadataRecord.FeatureLevelSet("share.version", 2));
    cluster.write(new MetadataRecord.FeatureLevelSet("streams.version", 1));
    BrokerServices services = services(isSecure);
    handlers = ApiHandlers.of(services);
    Workers inline =
        (_, task) -> {
          task.run();
          return () -> {};
        };
    var backup = TestSettings.of(Map.of("backup.url", "file:///backup"));
    List.of(
            new ShareFeature(services, handlers),
            new RegistryFeature(services, handlers),
            new MirrorFeature(services, handlers, (_, _) -> new EmptySource()),
            new BackupFeature(services, handlers, backup, buckets, inline, new MemoryScratch()))
        .forEach(it -> it.register(handlers.operations(), cluster.handlersOf(cluster.self())));
    new CheckupRequests(AdminExamples.doctor(), Runnable::run).addTo(handlers.operations());
    new PreviewRequests(previewed, previewed.admin, services.settings(), Runnable::run)
        .addTo(handlers.operations());
    new DiagnosticsRequests(
            cluster, new NodeDiagnostics(Map.of(), () -> "", () -> ""), Runnable::run)
        .register(handlers.operations(), cluster.handlersOf(cluster.self()));
    handlers.registerWith(cluster.handlersOf(cluster.self()));
    dispatcher = handlers.dispatcher();
    table = handlers.operations();
    for (String name : List.of(InternalTopics.OFFSETS, InternalTopics.TRANSACTIONS)) {
      coordinate(name, cluster.topic(name, 1));
    }
  }

  /** Makes this broker the leader of a coordinator's topic. */
  void coordinate(String name, TopicId id) {
    var partition = new PartitionId(id, 0);
    coordinators.put(name, partition);
    coordinatorLogs.add(new FakeOffsetsLog(cluster.loop));
    listeners.get(name).opened(partition, 5, coordinatorLogs.getLast());
    cluster.loop.turn();
  }

  private static CommandResult resultOf(Command command) {
    return command instanceof Command.AllocateProducerIds
        ? new CommandResult.ProducerIds(1_000, 1_000)
        : new CommandResult.Rejected(
            new CommandResult.Result(
                WireError.UNKNOWN_SERVER_ERROR,
                Optional.of("not supported by the fake controller")));
  }

  private BrokerServices services(boolean isSecure) {
    var clock =
        new Clock() {
          @Override
          public long nowMs() {
            return cluster.nowMs();
          }

          @Override
          public long wallMs() {
            return cluster.wallMs() + cluster.nowMs();
          }
        };
    return new BrokerServices(
        cluster,
        partitions,
        () -> NO_QUORUM,
        BrokerParts.SETTINGS,
        GroupSettings.DEFAULTS,
        TxnSettings.DEFAULTS,
        List.of(),
        1 << 20,
        new FakeVolume(),
        loggers,
        this::audit,
        Optional.of(new Authorizer(Set.of(SUPER_USER), false)),
        () -> AdminFixture.STATUS,
        isSecure ? Optional.of(security.tokens()) : Optional.empty(),
        isSecure ? security.authorities() : CertificateAuthorities.NONE,
        BrokerParts.NO_TLS_STORES,
        BrokerParts.QUOTA_WINDOW,
        MemoryBudgets.ofHeap(1L << 30),
        clock,
        new FakeRng(),
        BrokerParts.DIRECT_VALIDATION,
        cluster.loop,
        Runnable::run);
  }

  void audit(String actor, List<String> changes) {
    changes.forEach(change -> audited.add(actor + " " + change));
  }

  /** Makes this broker neither a leader nor a coordinator. */
  void resign() {
    partitions.ends.clear();
    coordinators.forEach((name, partition) -> listeners.get(name).resigned(partition, 5));
    coordinators.clear();
  }

  /** Returns the response to a client with the given permissions. */
  <R extends ApiMessage> R call(ApiKeys api, int version, ApiMessage request, Access access) {
    FakeReply<R> reply = send(api, version, request, access);
    return reply.get();
  }

  /** Returns the response to a client with all permissions. */
  <R extends ApiMessage> R call(ApiKeys api, int version, ApiMessage request) {
    return call(api, version, request, Access.ALL);
  }

  /** Returns the response to another node of the cluster. */
  @SuppressWarnings("unchecked") // the codec decodes the body using the same API key
  <R extends ApiMessage> R callAsNode(ApiKeys api, int version, ApiMessage request) {
    cluster.access = FakeAccess.of();
    List<ByteBuffer> responses = new ArrayList<>();
    dispatcher
        .forNodes(cluster.loop)
        .handle(
            ForwardedRequestCodec.request(api, (short) version, "", request),
            response -> responses.add(response.orElseThrow()));
    cluster.loop.turn();
    return (R) ForwardedRequestCodec.response(api, (short) version, responses.getFirst());
  }

  /** Sends a request and waits up to {@value #TIMEOUT_MS} ms for the response. */
  @SuppressWarnings("unchecked") // each handler returns the response type of its API
  <R extends ApiMessage> FakeReply<R> send(
      ApiKeys api, int version, ApiMessage request, Access access) {
    cluster.access = access;
    var reply = new FakeReply<R>(api, version);
    Handler<ApiMessage, ApiMessage> handler = table.handlerOf(api).orElseThrow();
    handler.handle(request, cluster.request(version), (FakeReply<ApiMessage>) reply);
    awaitWhile(reply::isOpen);
    return reply;
  }

  /** Returns the response to an admin request, or its {@link Denial}. */
  Object call(AdminRequest<?> request, Access access) {
    cluster.access = access;
    List<Object> outcomes = new ArrayList<>();
    table.handle(request, cluster.request(0), outcomes::add, outcomes::add);
    awaitWhile(outcomes::isEmpty);
    return outcomes.getFirst();
  }

  /** Returns the metadata, except for the producer IDs that have been allocated. */
  List<MetadataRecord> metadata() {
    return cluster.image().toRecords().stream()
        .filter(it -> !(it instanceof MetadataRecord.ProducerIdsAllocated))
        .toList();
  }

  /** Returns a text that differs after any change of the metadata, the logs or the coordinators. */
  String state() {
    return List.of(
            cluster.image().endOffset(),
            partitions.appended,
            partitions.markers,
            partitions.deletions,
            partitions.givenUp,
            coordinatorLogs.stream().map(FakeOffsetsLog::endOffset).toList(),
            call(ApiKeys.LIST_GROUPS, 5, new ListGroupsRequestData()),
            call(ApiKeys.LIST_TRANSACTIONS, 2, new ListTransactionsRequestData()),
            loggers.levels,
            remoteChanges,
            security.executed.stream().filter(it -> !Set.of("list", "SHOW").contains(it)).toList())
        .toString();
  }

  private void awaitWhile(BooleanSupplier isPending) {
    cluster.loop.turn();
    for (long waited = 0; isPending.getAsBoolean() && waited < TIMEOUT_MS; waited += TICK_MS) {
      advance(TICK_MS);
    }
  }

  /** Lets time pass, and then runs the coordinators' timers. */
  void advance(long ms) {
    cluster.loop.advance(ms);
    coordinators.forEach((name, partition) -> listeners.get(name).tick(partition, cluster.nowMs()));
    cluster.loop.turn();
  }
}
