package io.dure.sim.queue;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.audit.AuditTrail;
import io.dure.broker.group.GroupShards;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Delegation;
import io.dure.broker.request.InternalTopics;
import io.dure.group.GroupSettings;
import io.dure.metadata.Access;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.Node;
import io.dure.runtime.loop.Loop;
import io.dure.share.api.ShareGroupApis;
import io.dure.share.core.ShareDefaults;
import io.dure.share.host.DeadLetterResumer;
import io.dure.share.host.SharePartitions;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.node.FaultyCluster;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Runs the production classes of share groups on every node, and lets clients find them. */
final class Brokers implements FaultyCluster.Listener {
  /** One process. Clients keep talking to it until they notice that it is gone. */
  record Broker(SimNode sim, ShareGroupApis groups, Operations table, SharePartitions deliveries) {}

  private final FaultyCluster cluster;
  private final QueueProfile profile;
  private final CommittedRecords logs;
  private final SimRng rng;
  private final Map<NodeId, Broker> brokers = new HashMap<>();
  private final Map<NodeId, Long> skewsMs = new HashMap<>();
  private final Map<ShareKey, ShareSummary> summaries = new HashMap<>();

  Brokers(FaultyCluster cluster, QueueProfile profile, CommittedRecords logs, SimRng rng) {
    this.cluster = cluster;
    this.profile = profile;
    this.logs = logs;
    this.rng = rng;
  }

  @Override
  public void onStart(SimNode sim, Cluster view) {
    long maxSkewMs = profile.maxSkewMs();
    sim.setClockSkewMs(skewsMs.computeIfAbsent(sim.id(), _ -> rng.between(-maxSkewMs, maxSkewMs)));
    Node node = sim.node();
    var shards = new GroupShards(view, GroupSettings.DEFAULTS, node.memory(), sim.clock());
    node.partitions().listen(InternalTopics.OFFSETS, shards);
    var groups = new ShareGroupApis(view, shards, sim.loop());
    var deliveries =
        new SharePartitions(
            view,
            node.partitions(),
            defaults(),
            BrokerSettings.DEFAULT,
            new Delegation(
                _ -> Optional.of(Access.ALL), (_, _) -> Allowance.UNLIMITED, (_, _) -> {}),
            node.memory(),
            sim.clock(),
            rng.split());
    var table = new Operations(view, new AuditTrail((_, _) -> {}, Runnable::run), false);
    groups.addTo(table);
    groups.registerWith(node.brokerHandlers());
    deliveries.registerWith(node.brokerHandlers());
    node.onImage(_ -> deliveries.onImage());
    new DeadLetterResumer(view, groups::localSummaries, sim.loop()).start();
    brokers.put(sim.id(), new Broker(sim, groups, table, deliveries));
  }

  private ShareDefaults defaults() {
    return new ShareDefaults(
        Map.of(
            "group.share.min.record.lock.duration.ms",
            "1000",
            "group.share.record.lock.duration.ms",
            Integer.toString(profile.lockMs())));
  }

  @Override
  public void afterTurn(SimNode sim) {
    logs.inspect(sim);
  }

  /** Returns the leader according to a random node, whose metadata may be stale. */
  Optional<Broker> leaderOf(PartitionId partition) {
    return cluster
        .process(rng.pick(cluster.nodes()))
        .filter(asked -> !asked.isFrozen())
        .flatMap(asked -> asked.node().leaderForClients(partition))
        .flatMap(leadership -> cluster.process(leadership.leader()))
        .map(leader -> brokers.get(leader.id()));
  }

  /** Returns the last summary that a coordinator has reported, and requests it again. */
  Optional<ShareSummary> storedSummary(ShareKey key) {
    Broker asked = brokers.get(rng.pick(cluster.nodes()));
    Loop loop = asked.sim().loop();
    loop.execute(() -> asked.groups().localSummaries(loop, summaries::putAll));
    return Optional.ofNullable(summaries.get(key));
  }

  /** Runs a request on a broker's event loop, after a network delay. */
  void send(Broker to, Runnable request) {
    cluster.scheduler().afterUs(delayUs(), () -> to.sim().loop().execute(request));
  }

  /** Passes a response to a client after a network delay, unless it is lost. */
  void respond(Runnable response) {
    if (!rng.chance(10)) {
      cluster.scheduler().afterUs(delayUs(), response);
    }
  }

  private long delayUs() {
    return rng.between(100, rng.chance(10) ? 600_000 : 2_000);
  }
}
