package io.dure.console.api;

import io.dure.base.Identity;
import io.dure.base.JsonWriter;
import io.dure.base.NodeId;
import io.dure.console.access.VisitorRights;
import io.dure.console.http.Answer;
import io.dure.console.http.Query;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.Event;
import io.dure.console.node.Events;
import io.dure.console.node.History;
import io.dure.console.node.NodeView;
import io.dure.console.node.PartitionSummary;
import io.dure.console.node.PeerConsoles;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.ConsoleRequest.MetricsHistory;
import io.dure.rpc.ConsoleRequest.Sizes;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Serves the state of the whole cluster: brokers, leaders, moves, events and the history of the
 * nodes' metrics.
 */
final class ClusterApi {
  /** Up to this many partitions the map has each of them; above, it has counts per topic. */
  private static final int MAX_DETAIL = 600;

  private static final int TOPICS_A_PAGE = 40;
  private static final int MOVES_MEASURED = 100;
  private static final int MOVES_PLANNED = 50;
  private static final int EVENTS_AT_ONCE = 100;

  private final NodeView nodeView;
  private final ClusterClient clusterClient;
  private final Events events;
  private final VisitorRights rights;
  private final boolean mayWrite;
  private PartitionSummary partitionSummary = PartitionSummary.of(ClusterImage.EMPTY);

  ClusterApi(
      NodeView nodeView,
      ClusterClient clusterClient,
      Events events,
      VisitorRights rights,
      boolean mayWrite) {
    this.nodeView = nodeView;
    this.clusterClient = clusterClient;
    this.events = events;
    this.rights = rights;
    this.mayWrite = mayWrite;
  }

  /** Returns the counts for the current image. They are computed once per image. */
  private synchronized PartitionSummary tally() {
    ClusterImage image = nodeView.image();
    if (!Identity.same(partitionSummary.image(), image)) {
      partitionSummary = PartitionSummary.of(image);
    }
    return partitionSummary;
  }

  /**
   * What every page shows. Pages ask for it about twice a second, so it stays small whatever the
   * size of the cluster. They reload other data only when {@code image} changes.
   */
  Answer pulse(Query query) {
    PartitionSummary now = tally();
    ClusterImage image = now.image();
    Optional<NodeView.Quorum> quorum = nodeView.quorum();
    quorum.ifPresent(known -> events.onController(known.leader()));
    var json =
        new JsonWriter()
            .begin()
            .put("node", nodeView.self().value())
            .put("now", nodeView.wallMs())
            .put("write", mayWrite)
            .put("image", image.endOffset())
            .put("cluster", image.clusterId().map(Object::toString).orElse(""))
            .put("topics", now.topics())
            .put("partitions", now.partitions())
            .put("offline", now.offline())
            .put("behind", now.behind())
            .put("moving", now.moving());
    // This asks all event loops, so only ask while there is nothing else to show.
    List<String> waitsFor = image.brokers().isEmpty() ? nodeView.waitsFor() : List.of();
    json.array("waitsFor", into -> waitsFor.forEach(into::item));
    quorum.ifPresent(known -> writeQuorum(json, known));
    json.array(
        "brokers", into -> image.brokers().forEach(broker -> writeBroker(into, broker, now)));
    long after = query.number("after", 0, 0, Long.MAX_VALUE);
    boolean seesCluster = rights.showsCluster();
    json.array(
        "events",
        into -> {
          if (seesCluster) {
            events(after).forEach(event -> event.write(into));
          }
        });
    json.put("user", rights.visitor().name()).put("session", rights.visitor().hasSession());
    json.object(
        "may",
        into ->
            into.put("cluster", seesCluster)
                .put("create", mayWrite && mayCreate())
                .put("denials", seesCluster && !rights.areAll()));
    return Answer.json(json.end().toString());
  }

  /** Returns the newest events after {@code id}, without those about topics that are not shown. */
  private List<Event> events(long id) {
    if (rights.areAll()) {
      return events.after(id, EVENTS_AT_ONCE);
    }
    List<Event> shown =
        events.after(id, Events.KEPT).stream()
            .filter(event -> event.topics().stream().allMatch(rights::showsTopic))
            .toList();
    return shown.subList(Math.max(0, shown.size() - EVENTS_AT_ONCE), shown.size());
  }

  private boolean mayCreate() {
    return rights.showsOnAny(AclOperation.CREATE, ResourceType.TOPIC)
        || rights.shows(AclOperation.CREATE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  private static void writeQuorum(JsonWriter json, NodeView.Quorum quorum) {
    json.object(
        "quorum",
        into -> {
          into.put("leader", quorum.leader().map(NodeId::value).orElse(-1))
              .put("epoch", quorum.epoch());
          into.array(
              "voters", voters -> quorum.voters().forEach(voter -> voters.item(voter.value())));
        });
  }

  private void writeBroker(JsonWriter json, BrokerImage broker, PartitionSummary now) {
    PartitionSummary.OfBroker counts = now.of(broker.node());
    json.begin()
        .put("id", broker.node().value())
        .put("address", broker.endpoint().toString())
        .put("rack", broker.rack().orElse(""))
        .put("live", broker.live())
        .put("heard", nodeView.reachable(broker.node()))
        .put("leads", counts.leads())
        .put("copies", counts.copies())
        .put("behind", counts.behind())
        .end();
  }

  /**
   * The leaders and replicas of the partitions. If there are few partitions, each is listed;
   * otherwise the response has counts for one page of topics, and lists the partitions of {@code
   * topic} only.
   */
  Answer map(Query query) {
    PartitionSummary now = tally();
    boolean internal = query.flag("internal");
    String filter = query.value("filter").orElse("");
    List<TopicImage> topics =
        now.image().topics().stream()
            .filter(topic -> (internal || !topic.internal()) && topic.name().contains(filter))
            .toList();
    int partitions = topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
    Optional<String> chosen = query.value("topic");
    boolean detail = partitions <= MAX_DETAIL;
    int from = (int) query.number("from", 0, 0, Integer.MAX_VALUE);
    var json =
        new JsonWriter()
            .begin()
            .put("image", now.image().endOffset())
            .put("detail", detail)
            .put("total", topics.size())
            .put("partitions", partitions)
            .put("from", detail ? 0 : from)
            .put("page", detail ? topics.size() : TOPICS_A_PAGE);
    json.array(
        "topics",
        into -> {
          for (TopicImage topic :
              detail ? topics : topics.stream().skip(from).limit(TOPICS_A_PAGE).toList()) {
            into.begin().put("name", topic.name()).put("count", topic.partitions().size());
            if (detail || chosen.filter(topic.name()::equals).isPresent()) {
              into.array(
                  "partitions",
                  each ->
                      topic.partitions().stream()
                          .limit(MAX_DETAIL)
                          .forEach(p -> write(each, p, now.image())));
            } else {
              into.array("sums", each -> writeSums(each, topic, now.image()));
            }
            into.end();
          }
        });
    return Answer.json(json.end().toString());
  }

  private static void write(JsonWriter json, PartitionImage partition, ClusterImage image) {
    json.begin()
        .put("p", partition.id().index())
        .put("leader", partition.leader().map(NodeId::value).orElse(-1))
        .put("epoch", partition.epoch());
    writeNodes(json, "replicas", partition.replicas());
    writeNodes(json, "inSync", inSync(partition, image));
    writeNodes(json, "inStep", inSync(partition, image)); // the older name
    if (partition.isChanging()) {
      writeNodes(json, "adding", partition.adding());
      writeNodes(json, "removing", partition.removing());
    }
    json.end();
  }

  static List<NodeId> inSync(PartitionImage partition, ClusterImage image) {
    return partition.inSync().stream()
        .filter(node -> Events.isInSync(node, partition, image))
        .sorted()
        .toList();
  }

  static void writeNodes(JsonWriter json, String name, Collection<NodeId> nodes) {
    json.array(name, into -> nodes.forEach(node -> into.item(node.value())));
  }

  private static void writeSums(JsonWriter json, TopicImage topic, ClusterImage image) {
    PartitionSummary sums = PartitionSummary.of(image, List.of(topic));
    for (BrokerImage broker : image.brokers()) {
      PartitionSummary.OfBroker of = sums.of(broker.node());
      json.begin()
          .put("broker", broker.node().value())
          .put("leads", of.leads())
          .put("copies", of.copies())
          .put("behind", of.behind())
          .end();
    }
  }

  /**
   * The partitions that are moving, and the moves that the balancer plans; the first ones of each.
   */
  Answer moves(Query query) {
    List<Move> moving =
        nodeView.image().topics().stream()
            .flatMap(topic ->
                topic.partitions().stream()
                    .filter(PartitionImage::isChanging)
                    .map(partition -> new Move(topic.name(), partition)))
            .limit(MAX_DETAIL)
            .toList();
    Map<NodeId, Sizes.Response> sizes = sizes(moving);
    var json = new JsonWriter().begin().put("image", nodeView.image().endOffset());
    json.array("moves", into -> moving.forEach(move -> move.write(into, sizes)));
    Optional<ClusterClient.Plan> plan = plan();
    List<ClusterClient.PlannedMove> planned =
        plan.map(ClusterClient.Plan::moves).orElse(List.of()).stream()
            .filter(move -> rights.showsTopic(Event.topicOf(move.partition())))
            .toList();
    json.put("balance", plan.map(ClusterClient.Plan::state).orElse(""))
        .put("planned", planned.size());
    json.array(
        "carried",
        into -> plan.ifPresent(known -> known.carried().forEach(each -> write(into, each))));
    json.array(
        "plan", into -> planned.stream().limit(MOVES_PLANNED).forEach(move -> write(into, move)));
    return Answer.json(json.end().toString());
  }

  private Optional<ClusterClient.Plan> plan() {
    try {
      return clusterClient.plan();
    } catch (ClusterClient.Refused e) {
      return Optional.empty(); // without a controller there is no plan
    }
  }

  private static void write(JsonWriter json, ClusterClient.Carried carried) {
    json.begin()
        .put("id", carried.broker())
        .put("bytes", carried.bytes())
        .put("rate", carried.bytesPerSecond())
        .end();
  }

  private static void write(JsonWriter json, ClusterClient.PlannedMove move) {
    json.begin().put("partition", move.partition()).put("from", move.from()).put("to", move.to());
    json.array("reasons", into -> move.reasons().forEach(into::item));
    json.array("reasonsKo", into -> move.inKorean().forEach(into::item)).end();
  }

  /** Returns the sizes of the first moving partitions' replicas, by node. */
  private Map<NodeId, Sizes.Response> sizes(List<Move> moving) {
    List<TopicPartition> partitions = moving.stream().limit(MOVES_MEASURED).map(Move::id).toList();
    return partitions.isEmpty() ? Map.of() : PeerConsoles.all(nodeView, new Sizes(partitions));
  }

  private record Move(String topic, PartitionImage partition) {
    void write(JsonWriter json, Map<NodeId, Sizes.Response> sizes) {
      json.begin().put("topic", topic).put("partition", partition.id().index());
      writeNodes(json, "replicas", partition.replicas());
      writeNodes(json, "inSync", partition.inSync());
      writeNodes(json, "inStep", partition.inSync()); // the older name
      writeNodes(json, "adding", partition.adding());
      writeNodes(json, "removing", partition.removing());
      long whole = partition.leader().map(leader -> size(leader, sizes)).orElse(0L);
      long copied =
          partition.adding().stream().mapToLong(node -> size(node, sizes)).min().orElse(whole);
      json.put("bytes", whole).put("copied", Math.min(whole, copied)).end();
    }

    private long size(NodeId node, Map<NodeId, Sizes.Response> sizes) {
      return sizes.containsKey(node) ? sizes.get(node).bytes().getOrDefault(id(), 0L) : 0;
    }

    TopicPartition id() {
      return new TopicPartition(topic, partition.id().index());
    }
  }

  /** The metrics history of every node. Nodes that do not answer are left out. */
  Answer numbers(Query query) {
    var request = new MetricsHistory(query.number("since", 0, 0, Long.MAX_VALUE));
    var json = new JsonWriter().begin().put("everyMs", History.EVERY_MS);
    PeerConsoles.write(json, "history", nodeView, request);
    return Answer.json(json.end().toString());
  }
}
