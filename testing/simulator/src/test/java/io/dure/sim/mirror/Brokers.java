package io.dure.sim.mirror;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.group.CopyOffsetsHandler;
import io.dure.broker.group.GroupShards;
import io.dure.broker.produce.ProduceHandler;
import io.dure.broker.produce.ValidationThreads;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.txn.InitProducerIdHandler;
import io.dure.broker.txn.ProducerIds;
import io.dure.broker.txn.RemoteTransactionVerifier;
import io.dure.broker.txn.TxnShards;
import io.dure.group.GroupSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.mirror.admin.Mirrors;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Sources;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.SyncStatus;
import io.dure.runtime.Node;
import io.dure.runtime.host.ProducerActivity;
import io.dure.runtime.partition.api.Partitions;
import io.dure.security.Authorizer;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.node.FaultyCluster;
import io.dure.txn.TxnSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Runs the production classes of mirrors, groups and producers on every node. */
final class Brokers implements FaultyCluster.Listener {

  /** One process. */
  static final class Broker {
    final SimNode sim;
    final Cluster view;
    final GroupShards groups;

    final List<SimSourceLink> links = new ArrayList<>();
    final Mirrors mirrors;
    final ProduceHandler produce;
    final InitProducerIdHandler initProducerId;
    final Contacts contacts;

    Broker(SimNode sim, Cluster view, SourceCluster source, SimRng rng) {
      this.sim = sim;
      this.view = view;
      contacts = new Contacts(source.scheduler);
      MemoryBudgets memory = sim.node().memory();
      Partitions partitions = sim.node().partitions();
      groups = new GroupShards(view, GroupSettings.DEFAULTS, memory, sim.clock());
      var ids = new ProducerIds(view, sim.loop());
      initProducerId =
          new InitProducerIdHandler(
              new TxnShards(view, TxnSettings.DEFAULTS, ids, memory, sim.clock()), ids);
      produce =
          new ProduceHandler(
              view,
              partitions,
              BrokerSettings.DEFAULT,
              new RemoteTransactionVerifier(view),
              new ProducerActivity(),
              ValidationThreads.DIRECT);
      SourceLink.Factory factory =
          (_, _) -> {
            links.add(new SimSourceLink(source, sim, rng.split(), contacts));
            return links.getLast();
          };
      mirrors =
          Mirrors.of(
              new MirrorServices(
                  view,
                  partitions,
                  new Sources(factory, sim.loop(), MirrorProfile.TIMING),
                  BrokerSettings.DEFAULT,
                  Map.of(),
                  Optional.of(new Authorizer(Set.of(), true)).filter(_ -> source.profile.hasAcls()),
                  memory,
                  MirrorProfile.TIMING,
                  rng.split(),
                  sim.loop()));
    }

    /** Passes the latest version of a Kafka request to its handler. */
    <Q extends ApiMessage, R extends ApiMessage> void handle(
        Handler<Q, R> handler, Q request, Consumer<R> done) {
      var reply =
          new Reply<R>() {
            @Override
            public void send(R response) {
              done.accept(response);
            }

            @Override
            public void completeWithoutResponse() {}

            @Override
            public void closeConnection(String reason) {}
          };
      RequestContext context =
          RequestContext.ofNode(ApiKeys.forId(request.apiKey()).latestVersion(false), sim.loop());
      sim.loop().execute(() -> handler.handle(request, context, reply));
    }
  }

  private final FaultyCluster cluster;
  private final SourceCluster source;
  private final Copies copies;
  private final SimRng rng;
  private final Map<NodeId, Broker> brokers = new TreeMap<>();

  Brokers(FaultyCluster cluster, SourceCluster source, Copies copies, SimRng rng) {
    this.cluster = cluster;
    this.source = source;
    this.copies = copies;
    this.rng = rng;
  }

  @Override
  public void onStart(SimNode sim, Cluster view) {
    Node node = sim.node();
    var broker = new Broker(sim, view, source, rng.split());
    node.partitions().listen(InternalTopics.OFFSETS, broker.groups);
    new CopyOffsetsHandler(view, broker.groups).registerWith(node.brokerHandlers());
    broker.mirrors.registerWith(node.brokerHandlers());
    node.onImage(image -> {
      copies.onImage(image);
      broker.mirrors.onImage();
    });
    broker.mirrors.onImage();
    brokers.put(sim.id(), broker);
  }

  @Override
  public void afterTurn(SimNode sim) {
    if (!sim.isDead()) {
      copies.inspect(sim);
    }
  }

  /** Returns the processes that are neither dead nor frozen. */
  List<Broker> running() {
    return brokers.values().stream().filter(it -> !it.sim.isDead() && !it.sim.isFrozen()).toList();
  }

  Optional<Broker> any() {
    return cluster.process(rng.pick(cluster.nodes())).map(it -> brokers.get(it.id()));
  }

  /** Returns the leader according to a random node, whose metadata may be stale. */
  Optional<Broker> leaderOf(PartitionId partition) {
    return any()
        .flatMap(asked -> asked.view.leaderForClients(partition))
        .flatMap(leadership -> cluster.process(leadership.leader()))
        .map(leader -> brokers.get(leader.id()));
  }

  /** Returns the findings of the mirror's coordinator, if the controller has any. */
  Optional<SyncStatus> status() {
    return copies
        .mirror()
        .flatMap(mirror ->
            running().stream()
                .flatMap(it -> it.mirrors.coordinators().status(mirror.id()).stream())
                .findFirst());
  }

  /** Returns the reports of the nodes that consider themselves the partition's leader. */
  List<CopyProgress> progressOf(CopiedLog log) {
    return running().stream()
        .map(it -> it.mirrors.copiers().progress(log.topic.state.mirror()).get(log.id))
        .filter(Objects::nonNull)
        .toList();
  }

  Optional<Broker> coordinatorOf(String group) {
    return any().flatMap(it -> it.groups.coordinatorOf(group)).flatMap(this::leaderOf);
  }
}
