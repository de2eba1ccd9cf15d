package io.dure.console.api;

import io.dure.base.ClusterIds;
import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.console.access.UserPermissions;
import io.dure.console.node.BrokerMode;
import io.dure.console.node.Event;
import io.dure.console.node.Events;
import io.dure.console.node.History;
import io.dure.console.node.PartitionSummary;
import io.dure.console.security.SecurityApi;
import io.dure.doctor.BalanceCheck;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.BalanceOutlook;
import io.dure.operations.ClusterReader;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.ConsoleRequest.MetricsHistory;
import io.dure.rpc.ConsoleRequest.Sizes;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import io.dure.text.JsonWriter.Inline;
import io.dure.text.MoveTexts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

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

  private final NodeView nodeView;
  private final VisibleTopics visible;
  private final ClusterReader reader;
  private final Events events;
  private final UserPermissions permissions;
  private final boolean mayWrite;
  private PartitionSummary partitionSummary = PartitionSummary.of(ClusterImage.EMPTY);

  ClusterApi(
      NodeView nodeView,
      VisibleTopics visible,
      ClusterReader reader,
      Events events,
      UserPermissions permissions,
      boolean mayWrite) {
    this.nodeView = nodeView;
    this.visible = visible;
    this.reader = reader;
    this.events = events;
    this.permissions = permissions;
    this.mayWrite = mayWrite;
  }

  /** Returns the counts for the current image. They are computed once per image. */
  private synchronized PartitionSummary summary() {
    ClusterImage image = visible.forTotals();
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
    // This queries all event loops, so do it only while there is nothing else to show.
    List<String> waitsFor = image.brokers().isEmpty() ? nodeView.waitsFor() : List.of();
    long after = query.number("after", 0, 0, Long.MAX_VALUE);
    boolean seesCluster = permissions.showsCluster();
    record Quorum(int leader, int epoch, List<Integer> voters) {}
    record May(
        boolean cluster,
        boolean create,
        boolean denials,
        boolean mirrors,
        boolean security,
        boolean configure,
        boolean audit) {}
    var may =
        new May(
            seesCluster,
            mayWrite && mayCreate(),
            seesCluster && !permissions.allowsAll(),
            seesCluster && !image.mirrors().all().isEmpty(),
            SecurityApi.isOffered(permissions),
            mayWrite && permissions.showsOnCluster(AclOperation.ALTER_CONFIGS),
            permissions.showsOnCluster(AclOperation.ALTER));
    return Response.json(
        new JsonWriter()
            .begin()
            .put("node", nodeView.self().value())
            .put("now", nodeView.wallMs())
            .put("write", mayWrite)
            .put("image", image.endOffset())
            .put("cluster", image.clusterId().map(Object::toString).orElse(""))
            .put("clusterId", image.clusterId().map(ClusterIds::text).orElse(""))
            .put("topics", now.topics())
            .put("visibleTopics", nodeView.image().topics().size())
            .put("partial", visible.omittedFrom("visibleTopics").partial())
            .put("partitions", now.partitions())
            .put("offline", now.offline())
            .put("behind", now.behind())
            .put("moving", now.moving())
            .put("waitsFor", waitsFor)
            .put(
                "quorum",
                quorum.map(it -> new Quorum(id(it.leader()), it.epoch(), ids(it.voters()))))
            .put("brokers", image.brokers().stream().map(it -> broker(it, now)).toList())
            .put(
                "events",
                seesCluster ? events(after).stream().map(EventRow::new).toList() : List.of())
            .put("user", permissions.user().name())
            .put("team", permissions.teamIn(nodeView))
            .put("session", permissions.user().hasSession())
            .put("may", may)
            .end()
            .toString());
  }

  private record EventRow(long id, long at, Event.Kind kind, Map<String, String> facts) {
    EventRow(Event event) {
      this(event.id(), event.atMs(), event.kind(), event.facts());
    }
  }

  /** Returns the latest events after {@code id}, excluding events about hidden topics. */
  private List<Event> events(long id) {
    return events.after(id, Events.MAX_EVENTS).stream()
        .filter(event -> event.topics().stream().allMatch(permissions::showsTopic))
        .toList();
  }

  private boolean mayCreate() {
    return permissions.showsOnAny(AclOperation.CREATE, ResourceType.TOPIC)
        || permissions.showsOnCluster(AclOperation.CREATE);
  }

  private record Counts(int leads, int copies, int behind) {
    static Counts of(PartitionSummary summary, NodeId broker) {
      PartitionSummary.BrokerCounts counts = summary.of(broker);
      return new Counts(counts.leads(), counts.replicas(), counts.behind());
    }
  }

  private record Broker(
      int id,
      String address,
      String rack,
      boolean live,
      boolean heard,
      String mode,
      @Inline Counts counts,
      Optional<Map<String, String>> partial) {}

  private Broker broker(BrokerImage broker, PartitionSummary now) {
    NodeId node = broker.node();
    Omissions omissions =
        permissions.showsCluster()
            ? new Omissions()
            : visible.omittedFrom("leads", "copies", "behind");
    return new Broker(
        node.value(),
        broker.endpoint().toString(),
        broker.rack().orElse(""),
        broker.live(),
        nodeView.reachable(node),
        BrokerMode.of(now.image(), node).text(),
        Counts.of(now, node),
        omissions.partial());
  }

  /**
   * Returns the leaders and replicas of the partitions. If there are few partitions, each is
   * listed. Otherwise the response has counts for one page of topics, and lists only the partitions
   * of {@code topic}. {@code detailTopics} limits the topics of an individual listing.
   */
  Response map(Query query) {
    ClusterImage image = nodeView.image();
    boolean internal = query.flag("internal");
    String filter = query.value("filter").orElse("");
    List<TopicImage> topics =
        image.topics().stream()
            .filter(topic -> (internal || !topic.internal()) && topic.name().contains(filter))
            .toList();
    if (query.flag("problemsFirst")) {
      topics = problemsFirst(topics, image);
    }
    int partitions = topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
    Optional<String> chosen = query.value("topic");
    boolean detail =
        partitions <= MAX_DETAIL
            && topics.size() <= query.number("detailTopics", MAX_DETAIL, 0, MAX_DETAIL);
    Paging requested = Paging.of(query, "from", topics, TOPICS_PER_PAGE);
    Paging paging = detail ? new Paging(topics.size(), 0, topics.size()) : requested;
    List<Record> rows =
        paging.map(
            topics,
            it ->
                detail || chosen.equals(Optional.of(it.name()))
                    ? partitions(it, image)
                    : sums(it, image));
    record Result(
        long image,
        boolean detail,
        int partitions,
        @Inline Paging paging,
        List<Record> topics,
        Optional<Map<String, String>> partial) {}
    Omissions omissions = visible.omittedFrom("partitions", "total");
    return Response.of(
        new Result(image.endOffset(), detail, partitions, paging, rows, omissions.partial()));
  }

  /** Orders the topics with offline partitions first, then the under-replicated ones. */
  private static List<TopicImage> problemsFirst(List<TopicImage> topics, ClusterImage image) {
    Map<Integer, List<TopicImage>> byRank = new TreeMap<>();
    for (TopicImage topic : topics) {
      PartitionSummary counts = PartitionSummary.of(image, List.of(topic));
      int rank = counts.offline() > 0 ? 0 : counts.behind() > 0 ? 1 : 2;
      byRank.computeIfAbsent(rank, _ -> new ArrayList<>()).add(topic);
    }
    return byRank.values().stream().flatMap(List::stream).toList();
  }

  private static Record partitions(TopicImage topic, ClusterImage image) {
    record Partition(int p, int leader, int epoch, @Inline Replicas replicas) {}
    record Topic(String name, int count, List<Partition> partitions) {}
    return new Topic(
        topic.name(),
        topic.partitions().size(),
        topic.partitions().stream()
            .limit(MAX_DETAIL)
            .map(it ->
                new Partition(
                    it.id().index(),
                    id(it.leader()),
                    it.epoch(),
                    Replicas.of(it, inSync(it, image), it.isChanging())))
            .toList());
  }

  private static Record sums(TopicImage topic, ClusterImage image) {
    record Sum(int broker, @Inline Counts counts) {}
    record Topic(String name, int count, List<Sum> sums) {}
    PartitionSummary summary = PartitionSummary.of(image, List.of(topic));
    return new Topic(
        topic.name(),
        topic.partitions().size(),
        image.brokers().stream()
            .map(it -> new Sum(it.node().value(), Counts.of(summary, it.node())))
            .toList());
  }

  record Replicas(
      List<Integer> replicas,
      List<Integer> inSync,
      Optional<List<Integer>> adding,
      Optional<List<Integer>> removing) {
    static Replicas of(PartitionImage partition, Collection<NodeId> inSync, boolean withMove) {
      Optional<PartitionImage> move = Optional.of(partition).filter(_ -> withMove);
      return new Replicas(
          ids(partition.replicas()),
          inSync.stream().map(NodeId::value).sorted().toList(),
          move.map(it -> ids(it.adding())),
          move.map(it -> ids(it.removing())));
    }
  }

  static List<NodeId> inSync(PartitionImage partition, ClusterImage image) {
    return partition.inSync().stream()
        .filter(node -> Events.isInSync(node, partition, image))
        .sorted()
        .toList();
  }

  static List<Integer> ids(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }

  static int id(Optional<NodeId> leader) {
    return leader.map(NodeId::value).orElse(-1);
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
    Optional<BalanceReport> report = reader.balance();
    List<BalanceReport.Move> planned =
        report.map(BalanceReport::plan).orElse(List.of()).stream()
            .filter(move -> permissions.showsTopic(move.topic()))
            .toList();
    Optional<BalanceOutlook> outlook = report.map(BalanceReport::outlook);
    record Load(int id, long bytes, long rate) {}
    List<Load> loads = new ArrayList<>();
    report
        .map(BalanceReport::loads)
        .orElse(Map.of())
        .forEach((id, it) -> loads.add(new Load(id, it.bytes(), it.bytesPerSecond())));
    return Response.json(
        new JsonWriter()
            .begin()
            .put("image", nodeView.image().endOffset())
            .put("moves", moving.stream().map(move -> move.progress(sizes)).toList())
            .put("balance", report.map(it -> it.enabled() ? "on" : "paused").orElse(""))
            .put("planned", planned.size())
            .put("partial", visible.omittedFrom("planned").partial())
            .put("remaining", report.map(BalanceReport::remaining))
            .put("carried", loads)
            .put(
                "outlook",
                outlook.stream()
                    .flatMap(it -> it.brokers().entrySet().stream())
                    .map(it -> BrokerOutlook.of(it.getKey(), it.getValue()))
                    .toList())
            .put("startsInMs", outlook.map(BalanceOutlook::startsInMs).orElse(0L))
            .put("findings", FindingsApi.texts(BalanceCheck.of(outlook, permissions::showsTopic)))
            .put("plan", planned.stream().limit(MAX_PLANNED_MOVES).map(Planned::of).toList())
            .end()
            .toString());
  }

  private record Planned(
      String partition, String from, String to, List<String> reasons, List<String> reasonsKo) {
    static Planned of(BalanceReport.Move move) {
      return new Planned(
          move.name(),
          BalanceReport.Move.text(move.from()),
          BalanceReport.Move.text(move.to()),
          move.reasons().stream().map(it -> MoveTexts.ENGLISH.of(it.code(), it.values())).toList(),
          move.reasons().stream().map(it -> MoveTexts.KOREAN.of(it.code(), it.values())).toList());
    }
  }

  /** Returns the replica sizes of the first partitions being reassigned, by broker. */
  private Map<NodeId, Sizes.Response> sizes(List<Move> moving) {
    List<TopicPartition> partitions =
        moving.stream().limit(MAX_MEASURED_MOVES).map(Move::id).toList();
    return partitions.isEmpty() ? Map.of() : PeerConsoles.all(nodeView, new Sizes(partitions));
  }

  private record Move(String topic, PartitionImage partition) {
    Record progress(Map<NodeId, Sizes.Response> sizes) {
      record Progress(
          @Inline TopicPartition id, @Inline Replicas replicas, long bytes, long copied) {}
      long whole = partition.leader().map(leader -> size(leader, sizes)).orElse(0L);
      long copied =
          partition.adding().stream().mapToLong(node -> size(node, sizes)).min().orElse(whole);
      Replicas replicas = Replicas.of(partition, partition.inSync(), true);
      return new Progress(id(), replicas, whole, Math.min(whole, copied));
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

  private record BrokerOutlook(
      int id,
      Optional<Long> diskPercent,
      Optional<Long> plannedDiskPercent,
      Optional<BalanceOutlook.Rates> rates,
      Optional<BalanceOutlook.Rates> plannedRates) {
    static BrokerOutlook of(int id, BalanceOutlook.Broker it) {
      return new BrokerOutlook(
          id, it.diskPercent(), it.plannedDiskPercent(), it.rates(), it.plannedRates());
    }
  }
}
