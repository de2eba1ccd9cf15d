package io.dure.broker;

import io.dure.base.Clock;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.admin.AdminFixture;
import io.dure.broker.quota.QuotaWindow;
import io.dure.broker.request.Access;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeLoggers;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.FakeVolume;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.Handler;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.TlsStores;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.group.GroupSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.MetadataRecord;
import io.dure.runtime.metadata.MetadataStatus;
import io.dure.security.Authorizer;
import io.dure.txn.TxnSettings;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A broker with all its handlers and coordinators, whose clients have the permissions that the test
 * grants. It hosts the topic {@link #TOPIC} and coordinates all groups and transactions.
 */
final class AuthorizationFixture {
  static final String TOPIC = "the-topic";
  static final String GROUP = "the-group";
  static final String TRANSACTIONAL_ID = "the-txn";

  /** Longer than the initial rebalance delay. */
  private static final long TIMEOUT_MS = 5_000;

  private static final long TICK_MS = 50;

  private static final MetadataStatus NO_QUORUM =
      new MetadataStatus(Optional.empty(), 0, false, 0, 0, false, List.of(), Set.of(), Map.of());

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

  final FakeLoggers loggers = new FakeLoggers();

  private final Map<String, FakePartitions.LeadershipListener> listeners = new HashMap<>();
  private final Map<String, PartitionId> coordinators = new HashMap<>();
  private final Dispatcher dispatcher;

  final ApiHandlers handlers;

  AuthorizationFixture() {
    this(false);
  }

  AuthorizationFixture(boolean isSecure) {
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
    handlers = ApiHandlers.of(services(isSecure));
    handlers.registerWith(cluster.handlersOf(cluster.self()));
    dispatcher = handlers.dispatcher();
    for (String name : List.of(InternalTopics.OFFSETS, InternalTopics.TRANSACTIONS)) {
      var partition = new PartitionId(cluster.topic(name, 1), 0);
      coordinators.put(name, partition);
      listeners.get(name).opened(partition, 5, new FakeOffsetsLog(cluster.loop));
    }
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
        BrokerSettings.DEFAULT,
        GroupSettings.DEFAULTS,
        TxnSettings.DEFAULTS,
        List.of(),
        1 << 20,
        new FakeVolume(),
        loggers,
        this::audit,
        Optional.of(new Authorizer(Set.of(), false)),
        () -> AdminFixture.STATUS,
        isSecure ? Optional.of(new AdminFixture().tokens()) : Optional.empty(),
        CertificateAuthorities.NONE,
        TlsStores.NONE,
        QuotaWindow.DEFAULT,
        (_, _) -> {
          throw new AssertionError("unexpected connection to a source");
        },
        MemoryBudgets.ofHeap(1L << 30),
        clock,
        new FakeRng(),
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
    Handler<ApiMessage, ApiMessage> handler = dispatcher.handlerOf(api).orElseThrow();
    handler.handle(request, cluster.request(version), (FakeReply<ApiMessage>) reply);
    cluster.loop.turn();
    for (long waited = 0; reply.isOpen() && waited < TIMEOUT_MS; waited += TICK_MS) {
      cluster.loop.advance(TICK_MS);
      coordinators.forEach(
          (name, partition) -> listeners.get(name).tick(partition, cluster.nowMs()));
      cluster.loop.turn();
    }
    return reply;
  }
}
