package io.dure.console;

import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.Latencies;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.TopicKeys;
import io.dure.console.node.History;
import io.dure.console.node.LocalNode;
import io.dure.console.node.NodeMetrics;
import io.dure.console.node.UserClients;
import io.dure.console.records.LocalRecordReader;
import io.dure.console.records.NodeRecords;
import io.dure.console.records.UserDecoders;
import io.dure.http.login.ConsoleUser;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryUse;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MetadataRecord.BrokerFenced;
import io.dure.metadata.MetadataRecord.BrokerRegistered;
import io.dure.metadata.MetadataRecord.BrokerUnfenced;
import io.dure.metadata.MetadataRecord.InSyncChanged;
import io.dure.metadata.MetadataRecord.LeaderAppointed;
import io.dure.metadata.MetadataRecord.PartitionCreated;
import io.dure.metadata.MetadataRecord.TopicCreated;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.model.BackupStatus;
import io.dure.model.BalanceOutlook;
import io.dure.model.ClientTotals;
import io.dure.model.Degraded;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorSource;
import io.dure.model.QueueProblem;
import io.dure.model.Traffic;
import io.dure.operations.ClusterClient;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.GroupReader.Member;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupRequest;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.CompactionBacklog;
import io.dure.rpc.ConsoleRequest;
import io.dure.rpc.ConsoleRequest.Backlog;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.CorruptRange;
import io.dure.rpc.Denial;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.NodeStatus;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Range;
import io.dure.rpc.QueueReport;
import io.dure.rpc.RegistryStatus;
import io.dure.rpc.RequestCodec;
import io.dure.rpc.SampleMirrors;
import io.dure.rpc.TeamReport;
import io.dure.rpc.TopicProducer;
import io.dure.rpc.TypedRequest;
import io.dure.schema.SchemaDecoder;
import io.dure.security.Authorizer;
import io.dure.wire.WireError;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A fake node for console tests, with a manually built image and fixed responses. */
public final class FakeNode implements LocalNode, UserClients, NodeRecords, LocalRecordReader {
  public List<TeamReport> teams = List.of();
  public final MemoryBudget budget = new MemoryBudget(200 << 20);
  static final NodeId SELF = new NodeId(1);

  public volatile ClusterImage image = ClusterImage.EMPTY;
  public volatile Map<Integer, Long> silentPeersMs = Map.of();
  public volatile List<String> waitsFor = List.of();
  public volatile int unsyncedReplicas;
  public volatile Runnable onDiskRead = () -> {};
  public volatile long usableBytes = 600;
  public volatile long wallMs = 1_000_000;
  public volatile Optional<Long> certificateEndsMs = Optional.empty();
  public final List<String> operations = new CopyOnWriteArrayList<>();
  public volatile List<Committed> committed = List.of(new Committed("orders", 0, 90));
  public volatile WireError listingError = WireError.NONE;
  public volatile List<Group> groups =
      List.of(new Group("billing", "classic", "Stable", "consumer", SELF));
  public volatile List<Member> members =
      List.of(new Member("m-1", "app", "/127.0.0.1", Map.of("orders", List.of(4, 0, 1, 2))));
  public final FakeAdmin admin = new FakeAdmin(this);
  public volatile List<QueueReport.Partition> queue = List.of();

  /** The bytes counted against the consume quota, by principal. */
  public final Map<String, Long> consumed = new ConcurrentHashMap<>();

  public volatile long consumeWaitMs;
  public volatile List<LocalReplica> replicas = List.of();
  public volatile Map<TopicId, Traffic> traffic = Map.of();
  public volatile Security security =
      new Security(false, Optional.of(new Authorizer(Set.of("User:root"), false)), true);
  public volatile MirrorReport mirror =
      SampleMirrors.mirror(
          SampleMirrors.HEALTHY, SampleMirrors.orders(SampleMirrors.lagging(0, 5, 100)));

  /** The response to {@code DescribeBackup}, if the broker responds. */
  public volatile Optional<BackupStatus> backup = Optional.empty();

  public volatile ListClients.Response clients =
      new ListClients.Response(List.of(), false, List.of(), false, 0);
  public volatile int plannedMoves = 1;
  public BalanceOutlook outlook = new BalanceOutlook(Map.of(), List.of(), 0, Optional.empty());
  public volatile List<Denial> denials = List.of();

  /**
   * Records by partition and offset. Other partitions report offsets 0 to 99 and cannot be read.
   */
  public final Map<PartitionId, TreeMap<Long, Entry>> stored = new ConcurrentHashMap<>();

  /** The other nodes that respond to requests. */
  public volatile Set<NodeId> responsiveNodes = Set.of();

  /** Selects the requests that receive no response. */
  public volatile Predicate<TypedRequest<?>> isLost = _ -> false;

  public volatile Optional<NodeId> controller = Optional.of(SELF);
  public volatile Set<NodeId> unreachable = Set.of();
  public volatile List<NodeId> voters = List.of(SELF);
  public volatile List<QueueProblem> queueProblems = List.of();
  public volatile Map<NodeId, CompactionBacklog> compaction = Map.of();
  public volatile Map<NodeId, List<String>> failedReplicas = Map.of();
  public volatile Map<NodeId, List<CorruptRange>> corruptRanges = Map.of();
  public volatile Optional<RegistryStatus> registry = Optional.empty();
  public volatile Map<NodeId, List<Degraded>> degraded = Map.of();
  public volatile Map<NodeId, Integer> keptDirectories = Map.of();
  public volatile Map<NodeId, Long> clocksAheadMs = Map.of();

  /** The time that passes after a node has determined its status. */
  public volatile long statusDelayMs;

  /** The console of this node, or empty if it has no pages. */
  public volatile Optional<Console> ownConsole = Optional.empty();

  /** The console of the other nodes, or empty if they share this node's state. */
  public volatile Optional<Console> otherConsole = Optional.empty();

  private final ConsoleRpcHandler consoleRpcHandler =
      new ConsoleRpcHandler(
          this, this, new UserDecoders(SchemaDecoder.NONE, this, this::image), new History(this));
  private long offset;

  private final Supplier<ClusterImage> shown;

  public FakeNode() {
    shown = () -> image;
  }

  /** Creates a node that shows the metadata of another fixture. */
  public FakeNode(Supplier<ClusterImage> shown) {
    this.shown = shown;
  }

  public static PartitionId partition(String topic, int index) {
    return new PartitionId(topicId(topic), index);
  }

  public static TopicId topicId(String topic) {
    return new TopicId(UUID.nameUUIDFromBytes(topic.getBytes(StandardCharsets.UTF_8)));
  }

  /** Advances the wall clock. */
  public synchronized void advance(long ms) {
    wallMs += ms;
  }

  public ClusterImage apply(MetadataRecord... records) {
    offset += records.length;
    image = image.apply(List.of(records), offset);
    return image;
  }

  /** Registers brokers 1 to {@code count}. */
  public ClusterImage brokers(int count) {
    for (int id = 1; id <= count; id++) {
      broker(id);
    }
    return image;
  }

  public ClusterImage broker(int id) {
    return apply(
        new BrokerRegistered(
            new NodeId(id),
            new UUID(0, id),
            new Incarnation(id),
            new Endpoint("127.0.0.1", 9090 + id),
            Optional.empty(),
            List.of(),
            false,
            false));
  }

  public ClusterImage fence(int id) {
    return apply(new BrokerFenced(new NodeId(id), new Incarnation(id)));
  }

  public ClusterImage unfence(int id) {
    return apply(new BrokerUnfenced(new NodeId(id), new Incarnation(id)));
  }

  /**
   * Creates a topic whose replicas are spread over the brokers and all in sync. The first replica
   * of each partition is its leader.
   */
  public ClusterImage topic(String name, int partitions, int brokers) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new TopicCreated(topicId(name), name, name.startsWith("__")));
    for (int i = 0; i < partitions; i++) {
      List<NodeId> replicas = new ArrayList<>();
      for (int r = 0; r < Math.min(3, brokers); r++) {
        replicas.add(new NodeId((i + r) % brokers + 1));
      }
      records.add(new PartitionCreated(partition(name, i), replicas));
      records.add(appointed(name, i, 0, replicas.getFirst().value()));
      records.add(new InSyncChanged(partition(name, i), 0, Set.copyOf(replicas)));
    }
    return apply(records.toArray(MetadataRecord[]::new));
  }

  /** Makes a topic part of the mirror {@code old}, whose report is {@link #mirror}. */
  public ClusterImage mirror(String topic, MirrorPhase phase) {
    var id = new UUID(5, 5);
    var source = new MirrorSource(mirror.bootstrap(), Map.of());
    return apply(
        new MetadataRecord.MirrorChanged(
            new MirrorImage(
                mirror.name(),
                id,
                mirror.sourceClusterId(),
                source,
                mirror.options(),
                false,
                0,
                Optional.empty(),
                false,
                List.of())),
        new MetadataRecord.MirroredTopicChanged(
            new MirroredTopic(topicId(topic), topic, id, TopicId.ZERO, phase)));
  }

  public LeaderAppointed appointed(String topic, int index, int epoch, int leader) {
    return new LeaderAppointed(
        partition(topic, index), epoch, new NodeId(leader), new Incarnation(leader));
  }

  @Override
  public List<TeamReport> teams() {
    return teams;
  }

  @Override
  public Traffic teamTraffic(String team) {
    return Traffic.NONE;
  }

  @Override
  public Security security() {
    return security;
  }

  // ---- NodeView

  @Override
  public NodeId self() {
    return SELF;
  }

  @Override
  public ClusterImage image() {
    return shown.get();
  }

  @Override
  public Optional<RegistryStatus> registry() {
    return registry;
  }

  @Override
  public boolean isWithdrawn() {
    return false;
  }

  @Override
  public List<String> waitsFor() {
    return waitsFor;
  }

  @Override
  public int unsyncedReplicas() {
    return unsyncedReplicas;
  }

  @Override
  public Optional<Quorum> quorum() {
    return Optional.of(
        new Quorum(controller, 4, controller.isPresent(), image.endOffset(), voters, List.of()));
  }

  @Override
  public boolean reachable(NodeId node) {
    return !unreachable.contains(node);
  }

  @Override
  public boolean acknowledgesUnflushed(TopicImage topic) {
    return TopicSettings.effective(topic, image, SELF, Map.of())
        .acknowledgesUnflushed(topic.internal());
  }

  @Override
  public boolean isCompacted(TopicImage topic) {
    return TopicSettings.of(topic).get(TopicKeys.CLEANUP_POLICY).contains("compact");
  }

  @Override
  public List<MemoryUse> memory() {
    return List.of(new MemoryUse(Budget.PRODUCERS, 1_000, 400, 0, 2, Optional.empty()));
  }

  @Override
  public NodeMetrics metrics() {
    var latencies = new Latencies();
    latencies.record(3_000_000);
    return new NodeMetrics(
        Map.of("produce", latencies),
        10,
        20,
        1,
        0,
        0,
        2,
        100,
        1_000,
        0,
        500,
        new NodeMetrics.Scrub(4_096, 2, 1),
        new CompactionBacklog(3, 8_192, 90_000, 1, 1, List.of()),
        latencies,
        latencies,
        0,
        0,
        0,
        0,
        0,
        0,
        0);
  }

  @Override
  public List<LocalReplica> replicas() {
    return replicas;
  }

  @Override
  public Map<TopicId, Traffic> traffic() {
    return traffic;
  }

  @Override
  public List<Client> clients(String filter, int most) {
    var one =
        new Client(
            "instance-1",
            "payments <7>",
            "apache-kafka-java 4.4.0",
            "127.0.0.1:40000",
            700,
            5_000,
            Map.of("transactional_id", "pay"),
            Map.of("produceMs", 2.5));
    return one.clientId().contains(filter) ? List.of(one) : List.of();
  }

  @Override
  public List<Denial> denials() {
    return denials;
  }

  @Override
  public long countConsumed(String principal, long bytes) {
    consumed.merge(principal, bytes, Long::sum);
    return consumeWaitMs;
  }

  @Override
  public Map<String, ClientTotals> totalsByUser() {
    return Map.of(
        "billing",
        new ClientTotals(1, 2, 3, 4, 5),
        "a\"\n\u001b",
        ClientTotals.NONE,
        "",
        ClientTotals.NONE);
  }

  @Override
  public Map<String, Long> connectionsBySoftware() {
    return Map.of("librdkafka 2.14.1", 2L);
  }

  @Override
  public List<Throttled> throttled() {
    return List.of(new Throttled("producer_byte_rate", "user billing", 2.5));
  }

  @Override
  public List<String> failures() {
    return List.of();
  }

  @Override
  public Disk disk() {
    onDiskRead.run();
    return new Disk("/data", 1_000, 600, false);
  }

  /** Encodes and decodes each request and response, as happens between nodes. */
  @Override
  @SuppressWarnings("unchecked") // Decoding returns the type that was encoded.
  public <R> Optional<R> request(NodeId node, TypedRequest<R> request) {
    if ((!node.equals(SELF) && !responsiveNodes.contains(node)) || isLost.test(request)) {
      return Optional.empty();
    }
    if (request instanceof ListClients) {
      return Optional.of((R) new ListClients.Response(List.of(), false, List.of(), false, 0));
    }
    if (request instanceof AdminRequest.ListTopicProducers) {
      var producer = new TopicProducer("app", "User:ann", "10.0.0.7", 9, 1.5, 300, wallMs, 0, "");
      return Optional.of(
          (R) new AdminRequest.ListTopicProducers.Response(List.of(producer), false));
    }
    if (request instanceof BackupAdminRequest.DescribeBackup) {
      return backup.map(it -> (R) it);
    }
    if (request instanceof AdminRequest.DescribeBalance) {
      return Optional.of(
          (R) new BalanceReport(true, Map.of(), Map.of(), List.of(), List.of(), outlook));
    }
    if (request instanceof BackupRequest.MeasureTiers) {
      return Optional.of((R) new BackupAdminRequest.DescribeTiers.Response(Map.of()));
    }
    if (request instanceof DescribeNode) {
      NodeStatus status = status(node);
      advance(statusDelayMs);
      return Optional.of((R) status);
    }
    if (request instanceof MirrorAdminRequest.DescribeMirrors(Optional<String> name)) {
      boolean matches = name.stream().allMatch(mirror.name()::equals);
      return Optional.of(
          (R)
              new MirrorAdminRequest.DescribeMirrors.Response(
                  matches ? List.of(mirror) : List.of()));
    }
    var received = (ConsoleRequest<R>) RequestCodec.decode(RequestCodec.encode(request));
    return (node.equals(SELF) ? ownConsole : otherConsole)
        .map(console -> console.handle(received))
        .orElseGet(() -> consoleRpcHandler.handle(received))
        .map(it -> RequestCodec.decodeResponse(request, RequestCodec.encodeResponse(request, it)));
  }

  private NodeStatus status(NodeId node) {
    return new NodeStatus(
        silentPeersMs,
        List.of(),
        List.of(),
        memory().stream().map(NodeStatus.Share::of).toList(),
        Optional.of(wallMs + clocksAheadMs.getOrDefault(node, 0L)),
        Optional.of(new NodeStatus.Disk("/data", 1_000, usableBytes, false)),
        failedReplicas.getOrDefault(node, List.of()),
        Optional.empty(),
        certificateEndsMs.map(endsMs -> endsMs - wallMs),
        queueProblems,
        "0.2.0",
        List.of(),
        Optional.ofNullable(compaction.get(node)),
        corruptRanges.getOrDefault(node, List.of()),
        keptDirectories.getOrDefault(node, 0),
        Optional.empty(),
        registry.filter(_ -> node.equals(self())),
        degraded.getOrDefault(node, List.of()),
        Optional.empty());
  }

  @Override
  public List<Degraded> degraded() {
    return degraded.getOrDefault(self(), List.of());
  }

  @Override
  public Links links() {
    return new Links(List.of(new Link(2, false, true)), 3);
  }

  @Override
  public Optional<Long> certificateExpiryMs() {
    return certificateEndsMs;
  }

  @Override
  public long wallMs() {
    return wallMs;
  }

  @Override
  public ClusterClient clientOf(Optional<ConsoleUser> user) {
    return admin;
  }

  // ---- NodeRecords

  @Override
  public LocalRecordReader reader() {
    return this;
  }

  @Override
  public SchemaDecoder decoder() {
    return SchemaDecoder.NONE;
  }

  // ---- LocalRecordReader

  @Override
  public Optional<Ends> ends(PartitionId partition) {
    return Optional.of(
        Optional.ofNullable(stored.get(partition))
            .map(records ->
                records.isEmpty()
                    ? new Ends(0, 0)
                    : new Ends(records.firstKey(), records.lastKey() + 1))
            .orElse(new Ends(0, 100)));
  }

  @Override
  public Optional<Long> first(PartitionId partition, From from) {
    return ends(partition)
        .map(ends ->
            switch (from) {
              case From.Offset at -> Math.clamp(at.offset(), ends.start(), ends.end());
              case From.Time time ->
                  stored.getOrDefault(partition, new TreeMap<>()).values().stream()
                      .filter(each -> each.timestampMs() >= time.timestampMs())
                      .findFirst()
                      .map(Entry::offset)
                      .orElse(ends.end());
              case From.Earliest _ -> ends.start();
              case From.Latest _ -> ends.end();
            });
  }

  /** Reads batches of ten offsets, because a real log also reads whole batches. */
  @Override
  public MemoryBudget budget() {
    return budget;
  }

  @Override
  public ReadResult readLocal(
      PartitionId partition, Range range, boolean fromEnd, int most, Consumer<Entry> reader) {
    TreeMap<Long, Entry> records = stored.get(partition);
    if (records == null) {
      return new ReadResult.NotLeader();
    }
    Range seen =
        fromEnd
            ? new Range(Math.max(range.from(), (range.to() - 1) / 10 * 10), range.to())
            : new Range(range.from(), Math.min(range.to(), range.from() / 10 * 10 + 10));
    records.subMap(seen.from(), seen.to()).values().forEach(reader);
    return new ReadResult.Success(seen, 1_000, true);
  }

  @Override
  public Optional<Backlog> backlog(PartitionId partition, long from) {
    return Optional.of(new Backlog(100, wallMs - 30_000, admin.start));
  }
}
