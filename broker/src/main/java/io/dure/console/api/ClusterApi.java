package io.dure.console.api;

import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.ClusterReader;
import io.dure.console.node.Event;
import io.dure.console.node.Events;
import io.dure.console.node.History;
import io.dure.console.node.NodeView;
import io.dure.console.node.PartitionSummary;
import io.dure.console.node.PeerConsoles;
import io.dure.console.security.SecurityApi;
import io.dure.doctor.MoveTexts;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.ConsoleRequest.MetricsHistory;
import io.dure.rpc.ConsoleRequest.Sizes;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Serves cluster-wide state: brokers, leaders, reassignments, events and the metrics history of the
 * brokers.
 */
final class ClusterApi {
  /**
   * The maximum number of partitions that the map lists individually. Above this, it has counts per
   * topic.
   */
  private static final int MAX_DETAIL = 600;

  private static final int TOPICS_PER_PAGE = 40;
  private static final int MAX_MEASURED_MOVES = 100;
  private static final int MAX_PLANNED_MOVES = 50;
  private static final int MAX_EVENTS = 100;

  private final NodeView nodeView;
  private final ClusterReader reader;
  private final Events events;
  private final UserPermissions permissions;
  private final boolean mayWrite;
  private PartitionSummary partitionSummary = PartitionSummary.of(ClusterImage.EMPTY);

  ClusterApi(
      NodeView nodeView,
      ClusterReader reader,
      Events events,
      UserPermissions permissions,
      boolean mayWrite) {
    this.nodeView = nodeView;
    this.reader = reader;
    this.events = events;
    this.permissions = permissions;
    this.mayWrite = mayWrite;
  }

  /** Returns the counts for the current image. They are computed once per image. */
  private synchronized PartitionSummary summary() {
    ClusterImage image = nodeView.image();
    if (!Identity.same(partitionSummary.image(), image)) {
      partitionSummary = PartitionSummary.of(image);
    }
    return partitionSummary;
  }

  /**
   * Returns the summary that every page shows. Pages poll it about twice a second, so it stays
   * small regardless of cluster size. They reload other data only when {@code image} changes.
   */
  Response pulse(Query query) {
    PartitionSummary now = summary();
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
            .put("clusterId", image.clusterId().map(ClusterApi::kafkaNotation).orElse(""))
            .put("topics", now.topics())
            .put("partitions", now.partitions())
            .put("offline", now.offline())
            .put("behind", now.behind())
            .put("moving", now.moving());
    // This queries all event loops, so do it only while there is nothing else to show.
    List<String> waitsFor = image.brokers().isEmpty() ? nodeView.waitsFor() : List.of();
    json.array("waitsFor", into -> waitsFor.forEach(into::item));
    quorum.ifPresent(known -> writeQuorum(json, known));
    json.array(
        "brokers", into -> image.brokers().forEach(broker -> writeBroker(into, broker, now)));
    long after = query.number("after", 0, 0, Long.MAX_VALUE);
    boolean seesCluster = permissions.showsCluster();
    json.array(
        "events",
        into -> {
          if (seesCluster) {
            events(after).forEach(event -> event.write(into));
          }
        });
    json.put("user", permissions.user().name()).put("session", permissions.user().hasSession());
    json.object(
        "may",
        into ->
            into.put("cluster", seesCluster)
                .put("create", mayWrite && mayCreate())
                .put("denials", seesCluster && !permissions.allowsAll())
                .put("mirrors", seesCluster && !image.mirrors().all().isEmpty())
                .put("security", SecurityApi.isOffered(permissions)));
    return Response.json(json.end().toString());
  }

  /** Formats an ID as Kafka's clients and tools show it. */
  private static String kafkaNotation(UUID id) {
    ByteBuffer bytes = ByteBuffer.allocate(16);
    bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  /** Returns the latest events after {@code id}, excluding events about hidden topics. */
  private List<Event> events(long id) {
    if (permissions.allowsAll()) {
      return events.after(id, MAX_EVENTS);
    }
    List<Event> shown =
        events.after(id, Events.MAX_EVENTS).stream()
            .filter(event -> event.topics().stream().allMatch(permissions::showsTopic))
            .toList();
    return shown.subList(Math.max(0, shown.size() - MAX_EVENTS), shown.size());
  }

  private boolean mayCreate() {
    return permissions.showsOnAny(AclOperation.CREATE, ResourceType.TOPIC)
        || permissions.showsOnCluster(AclOperation.CREATE);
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
    PartitionSummary.BrokerCounts counts = now.of(broker.node());
    json.begin()
        .put("id", broker.node().value())
        .put("address", broker.endpoint().toString())
        .put("rack", broker.rack().orElse(""))
        .put("live", broker.live())
        .put("heard", nodeView.reachable(broker.node()))
        .put("leads", counts.leads())
        .put("copies", counts.replicas())
        .put("behind", counts.behind())
        .end();
  }

  /**
   * Returns the leaders and replicas of the partitions. If there are few partitions, each is
   * listed. Otherwise the response has counts for one page of topics, and lists only the partitions
   * of {@code topic}.
   */
  Response map(Query query) {
    PartitionSummary now = summary();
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
            .put("page", detail ? topics.size() : TOPICS_PER_PAGE);
    json.array(
        "topics",
        into -> {
          for (TopicImage topic :
              detail ? topics : topics.stream().skip(from).limit(TOPICS_PER_PAGE).toList()) {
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
    return Response.json(json.end().toString());
  }

  private static void write(JsonWriter json, PartitionImage partition, ClusterImage image) {
    json.begin()
        .put("p", partition.id().index())
        .put("leader", partition.leader().map(NodeId::value).orElse(-1))
        .put("epoch", partition.epoch());
    writeNodes(json, "replicas", partition.replicas());
    writeNodes(json, "inSync", inSync(partition, image));
    writeNodes(json, "inStep", inSync(partition, image)); // legacy field name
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
      PartitionSummary.BrokerCounts of = sums.of(broker.node());
      json.begin()
          .put("broker", broker.node().value())
          .put("leads", of.leads())
          .put("copies", of.replicas())
          .put("behind", of.behind())
          .end();
    }
  }

  /**
   * Returns the first reassignments in progress and the first moves that the balancer has planned.
   */
  Response moves(Query query) {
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
    Optional<BalanceReport> report = reader.balance();
    List<BalanceReport.Move> planned =
        report.map(BalanceReport::plan).orElse(List.of()).stream()
            .filter(move -> permissions.showsTopic(move.topic()))
            .toList();
    json.put("balance", report.map(it -> it.enabled() ? "on" : "paused").orElse(""))
        .put("planned", planned.size());
    json.array(
        "carried",
        into -> report.ifPresent(it -> it.loads().forEach((id, load) -> write(into, id, load))));
    json.array(
        "plan",
        into -> planned.stream().limit(MAX_PLANNED_MOVES).forEach(move -> write(into, move)));
    return Response.json(json.end().toString());
  }

  private static void write(JsonWriter json, int broker, BalanceReport.Load load) {
    json.begin()
        .put("id", broker)
        .put("bytes", load.bytes())
        .put("rate", load.bytesPerSecond())
        .end();
  }

  private static void write(JsonWriter json, BalanceReport.Move move) {
    json.begin()
        .put("partition", move.name())
        .put("from", BalanceReport.Move.text(move.from()))
        .put("to", BalanceReport.Move.text(move.to()));
    json.array(
        "reasons",
        into ->
            move.reasons().forEach(it -> into.item(MoveTexts.ENGLISH.of(it.code(), it.values()))));
    json.array(
            "reasonsKo",
            into ->
                move.reasons()
                    .forEach(it -> into.item(MoveTexts.KOREAN.of(it.code(), it.values()))))
        .end();
  }

  /** Returns the replica sizes of the first partitions being reassigned, by broker. */
  private Map<NodeId, Sizes.Response> sizes(List<Move> moving) {
    List<TopicPartition> partitions =
        moving.stream().limit(MAX_MEASURED_MOVES).map(Move::id).toList();
    return partitions.isEmpty() ? Map.of() : PeerConsoles.all(nodeView, new Sizes(partitions));
  }

  private record Move(String topic, PartitionImage partition) {
    void write(JsonWriter json, Map<NodeId, Sizes.Response> sizes) {
      json.begin().put("topic", topic).put("partition", partition.id().index());
      writeNodes(json, "replicas", partition.replicas());
      writeNodes(json, "inSync", partition.inSync());
      writeNodes(json, "inStep", partition.inSync()); // legacy field name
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

  /** Returns the metrics history of every broker. Brokers that do not respond are omitted. */
  Response numbers(Query query) {
    var request = new MetricsHistory(query.number("since", 0, 0, Long.MAX_VALUE));
    var json = new JsonWriter().begin().put("everyMs", History.INTERVAL_MS);
    PeerConsoles.write(json, "history", nodeView, request);
    return Response.json(json.end().toString());
  }
}
