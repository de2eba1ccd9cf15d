package io.dure.runtime.team;

import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterDelta;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamUsage;
import io.dure.model.Traffic;
import io.dure.rpc.PeerRequest.DescribeTeamTopics;
import io.dure.rpc.PeerRequest.ReportTeamUsage;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.RequestHandlers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Measures the partitions of teams that this node leads, once a second. It sends the sums to all
 * other brokers, and passes the total of all reports to {@link TeamStorage}. Does nothing in a
 * cluster without teams, and otherwise only reads what has changed. Confined to the metadata loop,
 * except for {@link #traffic}.
 */
public final class TeamMeter {
  public static final long INTERVAL_MS = 1_000;
  private static final long REPORT_LIFETIME_MS = 5_000;

  /**
   * The deleted records in partly retained segments that this node leaves uncounted for a team,
   * unless its limit is higher. Without a bound, a team could fill the disks with them.
   */
  private static final long MAX_HIDDEN_BYTES = 4L << 30;

  private static final double RATE_WINDOW_MS = 10_000;

  private record Report(Map<String, TeamUsage> teams, long receivedMs) {}

  /** The traffic of a team on this node since the node or the team was started. */
  private record Flow(Traffic total, double bytesInPerSecond, double bytesOutPerSecond) {
    static final Flow NONE = new Flow(Traffic.NONE, 0, 0);

    Flow after(Traffic added, long passedMs) {
      double weight = Math.min(1, passedMs / RATE_WINDOW_MS);
      return new Flow(
          total.plus(added),
          bytesInPerSecond
              + weight * (added.appendedBytes() * 1000.0 / passedMs - bytesInPerSecond),
          bytesOutPerSecond
              + weight * (added.fetchedBytes() * 1000.0 / passedMs - bytesOutPerSecond));
    }
  }

  private final LoopContext context;
  private final Supplier<ClusterImage> images;
  private final Partitions partitions;
  private final BiConsumer<Executor, Consumer<List<LoopUsage>>> loops;
  private final BrokerRequests requests;
  private final TeamStorage storage;
  private final Map<NodeId, Report> reports = new HashMap<>();
  private volatile Map<String, Flow> flows = Map.of();

  /** The number of partitions of each team in {@link #counted}. */
  private final Map<String, Integer> expected = new HashMap<>();

  private ClusterImage counted = ClusterImage.EMPTY;
  private long lastMs;
  private boolean isMeasuring;

  /**
   * @param images returns the image with the deleted topics
   * @param loops measures the event loops
   */
  public TeamMeter(
      LoopContext context,
      Supplier<ClusterImage> images,
      Partitions partitions,
      BiConsumer<Executor, Consumer<List<LoopUsage>>> loops,
      BrokerRequests requests,
      TeamStorage storage) {
    this.context = context;
    this.images = images;
    this.partitions = partitions;
    this.loops = loops;
    this.requests = requests;
    this.storage = storage;
  }

  public void registerWith(RequestHandlers handlers) {
    handlers.register(
        ReportTeamUsage.class,
        (report, respond) -> {
          reports.put(report.from(), new Report(report.teams(), context.clock().nowMs()));
          respond.accept(Optional.of(new ReportTeamUsage.Response()));
        });
    handlers.register(
        DescribeTeamTopics.class,
        (request, respond) ->
            partitions.listReplicas(
                context.loop(),
                replicas -> {
                  Map<TopicId, TeamUsage> topics = led(replicas, images.get(), request.team());
                  respond.accept(Optional.of(new DescribeTeamTopics.Response(topics)));
                }));
  }

  /** Returns the traffic of a team's topics on this node. It never decreases. */
  public Traffic traffic(String team) {
    return flows.getOrDefault(team, Flow.NONE).total();
  }

  /** One measurement follows the removal of the last team, which releases what the loops hold. */
  public void tick() {
    if (!isMeasuring && !(images.get().teams().isEmpty() && counted.teams().isEmpty())) {
      isMeasuring = true;
      loops.accept(context.loop(), this::onMeasured);
    }
  }

  private void onMeasured(List<LoopUsage> usages) {
    isMeasuring = false;
    ClusterImage image = images.get();
    long nowMs = context.clock().nowMs();
    Map<String, LedLogs> logs = new HashMap<>();
    Map<String, Traffic> added = new HashMap<>();
    for (LoopUsage usage : usages) {
      usage.logs().forEach((team, it) -> logs.merge(team, it, LedLogs::plus));
      usage.newTraffic().forEach((team, it) -> added.merge(team, it, Traffic::plus));
    }
    // The first measurement has the traffic from before there were teams.
    measureFlows(image, counted.teams().isEmpty() ? Map.of() : added, nowMs);
    countPartitions(image);
    Map<String, TeamUsage> own = new TreeMap<>();
    for (Team team : image.teams().all()) {
      Flow flow = flows.getOrDefault(team.name(), Flow.NONE);
      own.put(
          team.name(),
          new TeamUsage(0, 0, 0, (long) flow.bytesInPerSecond, (long) flow.bytesOutPerSecond)
              .plus(logs.getOrDefault(team.name(), LedLogs.NONE).usage(maxUncountedBytes(team))));
    }
    NodeId self = context.settings().self();
    reports.put(self, new Report(own, nowMs));
    List<NodeId> live =
        image.brokers().stream().filter(BrokerImage::live).map(BrokerImage::node).toList();
    for (NodeId node : live) {
      if (!node.equals(self)) {
        requests.request(
            node, new ReportTeamUsage(self, own), nowMs + INTERVAL_MS, context.loop(), _ -> {});
      }
    }
    reports.keySet().retainAll(live);
    reports.values().removeIf(it -> nowMs - it.receivedMs() > REPORT_LIFETIME_MS);
    storage.update(readings(image), live.size(), nowMs);
  }

  private void measureFlows(ClusterImage image, Map<String, Traffic> added, long nowMs) {
    Map<String, Flow> next = new HashMap<>();
    for (Team team : image.teams().all()) {
      Flow flow = flows.getOrDefault(team.name(), Flow.NONE);
      next.put(
          team.name(),
          flow.after(added.getOrDefault(team.name(), Traffic.NONE), Math.max(1, nowMs - lastMs)));
    }
    flows = next;
    lastMs = nowMs;
  }

  private static long maxUncountedBytes(Team team) {
    return Math.max(MAX_HIDDEN_BYTES, team.limits().storageBytes().orElse(0L));
  }

  /** Returns the usage of a team's replicas that this node leads, by topic. */
  private Map<TopicId, TeamUsage> led(
      List<Partitions.LocalReplica> replicas, ClusterImage image, String team) {
    Optional<NodeId> self = Optional.of(context.settings().self());
    Map<TopicId, TeamUsage> topics = new HashMap<>();
    long uncounted = image.teams().team(team).map(TeamMeter::maxUncountedBytes).orElse(0L);
    for (Partitions.LocalReplica replica : replicas) {
      TopicId topic = replica.partition().topic();
      Optional<PartitionImage> partition =
          image.partition(replica.partition()).filter(it -> it.leader().equals(self));
      if (partition.isPresent()
          && teamOf(image.topic(topic).orElseThrow(), image).equals(Optional.of(team))) {
        LedLogs log =
            LedLogs.of(
                replica.sizeBytes(),
                replica.hiddenBytes(),
                partition.get().replicas().size(),
                image.deletedTopic(topic).isPresent());
        topics.merge(topic, log.usage(uncounted), TeamUsage::plus);
        uncounted = Math.max(0, uncounted - log.hiddenBytes());
      }
    }
    return topics;
  }

  private void countPartitions(ClusterImage image) {
    if (!Identity.same(image.teams(), counted.teams())) {
      expected.clear();
      counted = ClusterImage.EMPTY;
    }
    ClusterDelta delta = image.changedSince(counted);
    for (TopicImage topic : delta.changedTopics()) {
      counted.topic(topic.id()).ifPresent(old -> count(old, -1, image));
      count(topic, 1, image);
    }
    delta.removedTopics().forEach(topic -> count(topic, -1, image));
    counted = image.teams().isEmpty() ? ClusterImage.EMPTY : image;
  }

  private void count(TopicImage topic, int sign, ClusterImage image) {
    teamOf(topic, image)
        .ifPresent(it -> expected.merge(it, sign * topic.partitions().size(), Integer::sum));
  }

  private Map<String, TeamStorage.Reading> readings(ClusterImage image) {
    Map<String, TeamStorage.Reading> readings = new HashMap<>();
    for (Team team : image.teams().all()) {
      TeamUsage sum = TeamUsage.NONE;
      for (Report report : reports.values()) {
        sum = sum.plus(report.teams().getOrDefault(team.name(), TeamUsage.NONE));
      }
      readings.put(
          team.name(),
          new TeamStorage.Reading(sum, sum.partitions() == expected.getOrDefault(team.name(), 0)));
    }
    return readings;
  }

  private static Optional<String> teamOf(TopicImage topic, ClusterImage image) {
    return image.teams().ofTopic(topic.name()).map(Team::name);
  }
}
