package io.dure.sim.queue;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.NodeCluster;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.loop.Loop;
import io.dure.share.ShareFeature;
import io.dure.share.api.ShareGroupApis;
import io.dure.share.host.SharePartitions;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.node.FaultyCluster;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;

/** Lets the clients of a share group find brokers, and gives the brokers different clocks. */
final class Brokers implements FaultyCluster.Listener {
  /** One process. Clients keep talking to it until they notice that it is gone. */
  record Broker(
      CompleteBrokers.Broker complete, ShareGroupApis groups, SharePartitions deliveries) {
    SimNode sim() {
      return complete.sim();
    }
  }

  private final FaultyCluster cluster;
  private final CompleteBrokers complete;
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
    complete = new CompleteBrokers(cluster.scheduler(), rng.split());
    cluster.configure(
        Map.of(
            "group.share.min.record.lock.duration.ms",
            "1000",
            "group.share.record.lock.duration.ms",
            Integer.toString(profile.lockMs())));
  }

  @Override
  public void onStart(SimNode sim, NodeCluster view) {
    long maxSkewMs = profile.maxSkewMs();
    sim.setClockSkewMs(skewsMs.computeIfAbsent(sim.id(), _ -> rng.between(-maxSkewMs, maxSkewMs)));
    CompleteBrokers.Broker broker = complete.onStart(sim, view);
    ShareFeature share = broker.assembly().feature(ShareFeature.class);
    brokers.put(sim.id(), new Broker(broker, share.groups(), share.partitions()));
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

  /** Sends a heartbeat on a connection of its own. Its response may be lost. */
  void heartbeat(
      Broker to,
      ShareGroupHeartbeatRequestData request,
      Consumer<ShareGroupHeartbeatResponseData> done) {
    send(
        to,
        () ->
            complete
                .connect("worker")
                .<ShareGroupHeartbeatResponseData>call(Optional.of(to.complete()), 1, request)
                .accept(it -> respond(() -> done.accept(it)))
                .start());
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
