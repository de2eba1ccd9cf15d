package io.dure.sim.mirror;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.NodeCluster;
import io.dure.broker.group.GroupShards;
import io.dure.broker.request.Cluster;
import io.dure.config.SecurityKeys;
import io.dure.mirror.MirrorFeature;
import io.dure.mirror.admin.Mirrors;
import io.dure.mirror.link.SourceLink;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.SyncStatus;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.node.FaultyCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Connects the brokers to the model of the source, and lets clients and rules find them. */
final class Brokers implements FaultyCluster.Listener {

  /** One process. */
  static final class Broker {
    final SimNode sim;
    final Cluster view;
    final GroupShards groups;

    final List<SimSourceLink> links = new ArrayList<>();
    final Mirrors mirrors;
    final Contacts contacts;
    private final CompleteBrokers.Broker complete;

    Broker(CompleteBrokers.Broker complete, Contacts contacts) {
      this.complete = complete;
      this.contacts = contacts;
      sim = complete.sim();
      view = complete.view();
      groups = complete.handlers().groups();
      mirrors = complete.assembly().feature(MirrorFeature.class).mirrors();
    }
  }

  private final FaultyCluster cluster;
  private final CompleteBrokers complete;
  private final SourceCluster source;
  private final Copies copies;
  private final SimRng rng;
  private final Map<NodeId, Broker> brokers = new TreeMap<>();

  Brokers(FaultyCluster cluster, SourceCluster source, Copies copies, SimRng rng) {
    this.cluster = cluster;
    this.source = source;
    this.copies = copies;
    this.rng = rng;
    complete = new CompleteBrokers(cluster.scheduler(), rng.split());
    complete.setSource(this::connect, MirrorProfile.TIMING);
    if (source.profile.hasAcls()) {
      cluster.configure(CompleteBrokers.AUTHORIZER);
      cluster.configure(Map.of(SecurityKeys.ALLOW_EVERYONE.key(), "true"));
    }
  }

  private SourceLink connect(SimNode sim) {
    Broker broker = brokers.get(sim.id());
    broker.links.add(new SimSourceLink(source, sim, rng.split(), broker.contacts));
    return broker.links.getLast();
  }

  /** Sends the latest version of a Kafka request, which may get no response. */
  <R extends ApiMessage> void send(Broker to, ApiMessage request, Consumer<R> done) {
    complete
        .<R>call(
            Optional.of(to.complete), ApiKeys.forId(request.apiKey()).latestVersion(false), request)
        .accept(done)
        .start();
  }

  @Override
  public void onStart(SimNode sim, NodeCluster view) {
    sim.node().onImage(copies::onImage);
    brokers.put(sim.id(), new Broker(complete.onStart(sim, view), new Contacts(source.scheduler)));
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
