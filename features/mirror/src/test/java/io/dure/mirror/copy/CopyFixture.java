package io.dure.mirror.copy;

import io.dure.base.DiskFile;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.RateLimit;
import io.dure.base.TopicId;
import io.dure.broker.BrokerParts;
import io.dure.broker.ControllerRequestHandler;
import io.dure.broker.FakeLoop;
import io.dure.broker.FakeRng;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Ids;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.log.format.BatchFormat;
import io.dure.log.segment.LogSlice;
import io.dure.log.settings.CompactionSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.mirror.core.Batches;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.ScriptedLink;
import io.dure.mirror.source.Sources;
import io.dure.mirror.verify.Verifier;
import io.dure.model.MirrorOptions;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.TypedRequest;
import io.dure.rpc.Verification;
import io.dure.runtime.partition.api.CopiedLogs;
import io.dure.runtime.partition.api.CopiedLogs.Compactable;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.wire.WireError;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * One node that copies the topics a and b, of one partition each, from a scripted source. The
 * controller and the copiers are real, and the logs commit at once.
 */
final class CopyFixture implements CopiedLogs {
  private static final UUID MIRROR = new UUID(5, 5);

  /** A log of either cluster. */
  static final class Log {
    final List<ByteBuffer> batches = new ArrayList<>();
    long start;
    long end;
    long compactableEnd;
    long compactedEnd;

    /** The offset before which the records are in tiered storage. */
    long localStart;

    /** Whether the remote records cannot be read yet. */
    boolean isLoading;

    /** Whether a source responds to a fetch of its remote records with an error. */
    boolean hasFailedStore;

    void add(ByteBuffer... more) {
      for (ByteBuffer batch : more) {
        batches.add(batch);
        end = BatchFormat.endOffset(batch, 0);
      }
    }

    void write(String... records) {
      for (String record : records) {
        add(Batches.data(end, 7, record));
      }
    }

    void truncate(long offset) {
      batches.removeIf(it -> BatchFormat.baseOffset(it, 0) >= offset);
      end = offset;
    }

    List<ByteBuffer> from(long offset) {
      return batches.stream().filter(it -> BatchFormat.endOffset(it, 0) > offset).toList();
    }
  }

  final FakeLoop loop = new FakeLoop();
  final ScriptedLink link = new ScriptedLink(loop);
  final TestCluster controller = TestCluster.of(1);
  final Map<String, Log> source = Map.of("a", new Log(), "b", new Log());
  final Map<String, Log> copies = Map.of("a", new Log(), "b", new Log());
  boolean throttled;
  boolean isDiskFull;

  /** The offset of the only group of the source for topic a. */
  Optional<Long> groupOffset = Optional.empty();

  boolean hasPendingOffset;
  Optional<ClusterImage> staleImage = Optional.empty();

  /** The settings of all topics on the source. Those of the copies are always the initial ones. */
  final Map<String, String> settings =
      new HashMap<>(
          Map.of(
              "cleanup.policy",
              "compact",
              "min.compaction.lag.ms",
              "0",
              "delete.retention.ms",
              "5"));

  /** Runs after the source has answered DescribeConfigs. */
  Runnable afterSettings = () -> {};

  private final RequestHandlers handlers = new RequestHandlers();
  private final Map<String, FetchRequestData.FetchPartition> session = new LinkedHashMap<>();

  /**
   * The offsets that the session last reported. As in Kafka, a new position does not reset them.
   */
  private final Map<String, List<Long>> reported = new LinkedHashMap<>();

  private Copiers copiers;

  CopyFixture() {
    new ControllerRequestHandler(
            (command, done) -> done.accept(Optional.of(execute(command))), new FakeRng())
        .registerWith(handlers);
    link.maxVersions.put(ApiKeys.FETCH, 12);
    link.on(ApiKeys.FETCH, sent -> fetch((FetchRequestData) sent.body()));
    link.on(ApiKeys.LIST_OFFSETS, sent -> offsets((ListOffsetsRequestData) sent.body()));
    link.maxVersions.putAll(Map.of(ApiKeys.FIND_COORDINATOR, 3, ApiKeys.OFFSET_FETCH, 7));
    link.on(
        ApiKeys.LIST_GROUPS,
        _ ->
            new ListGroupsResponseData()
                .setGroups(
                    List.of(
                        new ListGroupsResponseData.ListedGroup()
                            .setGroupId("app")
                            .setProtocolType("consumer")
                            .setGroupState("Empty")
                            .setGroupType("classic"))));
    link.on(
        ApiKeys.FIND_COORDINATOR,
        _ -> new FindCoordinatorResponseData().setNodeId(1).setHost("127.0.0.1").setPort(1));
    link.on(ApiKeys.OFFSET_FETCH, sent -> groupOffsets((OffsetFetchRequestData) sent.body()));
    link.on(ApiKeys.DESCRIBE_CONFIGS, _ -> describeSettings());
    copiers = new Copiers(services());
    change(
        new MirrorChange.Create(
            MIRROR, "old", "source", ScriptedLink.ADDRESS, MirrorOptions.DEFAULTS));
    for (String name : List.of("a", "b")) {
      var topic =
          new MirrorChange.FollowedTopic(
              new TopicId(new UUID(3, name.hashCode())),
              name,
              Ids.topic(link.topic(name, 1).topicId()),
              1,
              Map.of("retention.ms", "-1", "cleanup.policy", "delete"));
      change(new MirrorChange.FollowTopics(MIRROR, mirror().step(), List.of(topic)));
    }
  }

  /** Makes a copy tiered, with all of its present records in the store. */
  void offload(String name) {
    controller.configure(
        new MetadataRecord.TopicConfigured(
            id(name).topic(), "remote.storage.enable", Optional.of("true")));
    copies.get(name).localStart = copies.get(name).end;
    copiers.onImage();
  }

  /** Gives the copy of a topic another cleanup policy, as the mirror's coordinator does. */
  void followPolicy(String name, String policy) {
    var topic =
        new MirrorChange.FollowedTopic(
            controller.image.topic(name).orElseThrow().id(),
            name,
            Ids.topic(link.metadata.topics().find(name).topicId()),
            1,
            Map.of("retention.ms", "-1", "cleanup.policy", policy));
    change(new MirrorChange.FollowTopics(MIRROR, mirror().step(), List.of(topic)));
    settle();
  }

  private MirrorServices services() {
    BrokerRequests requests =
        fake(BrokerRequests.class, Map.of("requestController", this::request));
    Cluster cluster =
        fake(
            Cluster.class,
            Map.of(
                "self", _ -> new NodeId(1),
                "image", _ -> staleImage.orElse(controller.image).forClients(),
                "nowMs", _ -> loop.nowMs(),
                "wallMs", _ -> 1_700_000_000_000L + loop.nowMs(),
                "requests", _ -> requests));
    return new MirrorServices(
        cluster,
        fake(
            Partitions.class,
            Map.of(
                "copiedLogs",
                _ -> this,
                "deleteRecords",
                this::trim,
                "loopOf",
                _ -> loop,
                "leaderLog",
                this::leaderLog)),
        new Sources((_, _) -> link, loop, MirrorTiming.DEFAULTS),
        BrokerParts.SETTINGS,
        Map.of(),
        Optional.empty(),
        MemoryBudgets.ofHeap(128 << 20),
        MirrorTiming.DEFAULTS,
        new FakeRng(),
        loop);
  }

  private Object leaderLog(Object[] arguments) {
    Log log = copy((PartitionId) arguments[0]);
    return Optional.of(
        fake(
            LeaderLog.class,
            Map.of(
                "startOffset",
                _ -> log.start,
                "highWatermark",
                _ -> log.end,
                "visibleEnd",
                _ -> log.end,
                "read",
                it -> read(log, (Long) it[0]),
                "whenLoaded",
                _ -> true)));
  }

  private static ReadOutcome.InLog read(Log log, long offset) {
    if (log.isLoading && offset < log.localStart) {
      return new ReadOutcome.Loading(offset, true, log.end, log.start, log.end);
    }
    ByteBuffer bytes = Batches.join(log.from(offset).toArray(ByteBuffer[]::new));
    DiskFile file =
        fake(
            DiskFile.class,
            Map.of("read", it -> ((ByteBuffer) it[1]).put(bytes.duplicate()).position()));
    var slice = new LogSlice(file, 0, bytes.remaining(), offset, log.end);
    return new ReadOutcome.Found(slice, log.end, log.start, log.end, List.of());
  }

  /** Returns the first part of a comparison of a topic whose copy is empty. */
  Verification verifyEmpty(String topic) {
    List<Verification> parts = new ArrayList<>();
    new Verifier(services(), _ -> new RateLimit(1))
        .verify(new MirrorRequest.Verify(id(topic), MIRROR, 0, false), parts::add);
    settle();
    return parts.getFirst();
  }

  /** Runs a comparison to its end, and returns its result. */
  Verification verify(String topic, Runnable afterPart) {
    var verifier = new Verifier(services(), _ -> new RateLimit(1 << 30));
    List<Verification> parts = new ArrayList<>();
    while (parts.isEmpty() || parts.getLast().state() == Verification.State.RUNNING) {
      int part = parts.size();
      verifier.verify(new MirrorRequest.Verify(id(topic), MIRROR, part, false), parts::add);
      while (parts.size() == part) {
        loop.advance(10);
      }
      afterPart.run();
    }
    return parts.getLast();
  }

  /** Records another epoch for the copy's last batch, of which this broker does not learn. */
  void changeEpochUnnoticed(String topic) {
    staleImage = Optional.of(controller.image);
    var next = state(topic).with(new MirroredPartition.SourceEpochs(1, 0, 99));
    int epoch = controller.image.partition(id(topic)).orElseThrow().epoch();
    request(
        new Object[] {
          new MirrorRequest.UpdatePartitions(
              List.of(new MirrorChange.PartitionUpdate(id(topic), epoch, next))),
          null,
          null,
          (Consumer<Object>) _ -> {}
        });
    settle();
  }

  /** Implements the few methods of a large interface that the copiers use. */
  private static <T> T fake(Class<T> type, Map<String, Function<Object[], Object>> methods) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> methods.get(method.getName()).apply(arguments)));
  }

  @SuppressWarnings("unchecked")
  private Object request(Object[] arguments) {
    var done = (Consumer<Object>) arguments[3];
    handlers.handle((TypedRequest<?>) arguments[0], it -> loop.execute(() -> done.accept(it)));
    return true;
  }

  @SuppressWarnings("unchecked")
  private Object trim(Object[] arguments) {
    long start = (Long) arguments[1];
    copy((PartitionId) arguments[0]).start = start;
    loop.execute(() -> ((Consumer<Object>) arguments[4]).accept(new DeleteOutcome.Deleted(start)));
    return true;
  }

  private CommandResult execute(Command command) {
    CommandResult result = controller.execute(command);
    controller.respondToAllFences();
    loop.execute(copiers::onImage);
    return result;
  }

  private void change(MirrorChange change) {
    execute(new Command.ChangeMirror(change, false));
  }

  private MirrorImage mirror() {
    return controller.image.mirrors().mirror(MIRROR).orElseThrow();
  }

  void stopOnDeleted() {
    var options = new MirrorOptions(List.of(), List.of(), List.of(), true, 1 << 20, false, true);
    change(
        new MirrorChange.Alter(
            MIRROR, Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(options)));
  }

  void setPaused(boolean paused) {
    change(
        new MirrorChange.Alter(
            MIRROR, Optional.empty(), Optional.empty(), Optional.of(paused), Optional.empty()));
    loop.advance(1_000);
  }

  /** Changes the source while the mirror is paused, and lets the mirror continue for a while. */
  void whilePaused(Runnable change) {
    setPaused(true);
    change.run();
    setPaused(false);
    settle();
  }

  /** Changes the source while the node is down. The new copiers know only the logs. */
  void whileDown(Runnable change) {
    setPaused(true);
    change.run();
    copiers = new Copiers(services());
    setPaused(false);
    settle();
  }

  void settle() {
    loop.advance(12_000);
  }

  PartitionId id(String topic) {
    return controller.partition(topic, 0).id();
  }

  CopyProgress progress(String topic) {
    return copiers.progress(MIRROR).get(id(topic));
  }

  MirroredPartition state(String topic) {
    return controller.image.mirrors().partition(id(topic));
  }

  // ---- the source ----

  private FetchResponseData fetch(FetchRequestData request) {
    var positions = request.sessionEpoch() < 0 ? new LinkedHashMap<>(session) : session;
    if (request.sessionEpoch() <= 0) {
      positions.clear();
    }
    request.forgottenTopicsData().forEach(it -> positions.remove(it.topic()));
    var known = request.sessionEpoch() < 0 ? new LinkedHashMap<String, List<Long>>() : reported;
    known.keySet().retainAll(positions.keySet());
    request.topics().forEach(it -> positions.put(it.topic(), it.partitions().getFirst()));
    var response = new FetchResponseData().setSessionId(1);
    if (throttled) {
      return response.setThrottleTimeMs(100);
    }
    positions.forEach((name, at) -> {
      Log log = source.get(name);
      var data =
          new FetchResponseData.PartitionData()
              .setLogStartOffset(log.start)
              .setHighWatermark(log.end);
      List<ByteBuffer> batches = log.isLoading ? List.of() : log.from(at.fetchOffset());
      List<Long> range = List.of(log.start, log.end);
      boolean unchanged = range.equals(known.put(name, range));
      if (at.fetchOffset() < log.start || at.fetchOffset() > log.end) {
        data.setErrorCode(WireError.OFFSET_OUT_OF_RANGE.code());
      } else if (log.hasFailedStore && at.fetchOffset() < log.localStart) {
        data.setErrorCode(WireError.KAFKA_STORAGE_ERROR.code());
      } else if (batches.isEmpty() && unchanged) {
        return;
      } else {
        data.setRecords(
            MemoryRecords.readableRecords(Batches.join(batches.toArray(ByteBuffer[]::new))));
      }
      response
          .responses()
          .add(
              new FetchResponseData.FetchableTopicResponse()
                  .setTopic(name)
                  .setPartitions(List.of(data)));
    });
    return response;
  }

  private ListOffsetsResponseData offsets(ListOffsetsRequestData request) {
    var response = new ListOffsetsResponseData();
    for (var topic : request.topics()) {
      Log log = source.get(topic.name());
      var partition =
          new ListOffsetsResponseData.ListOffsetsPartitionResponse()
              .setOffset(topic.partitions().getFirst().timestamp() == -2 ? log.start : log.end);
      response
          .topics()
          .add(
              new ListOffsetsResponseData.ListOffsetsTopicResponse()
                  .setName(topic.name())
                  .setPartitions(List.of(partition)));
    }
    return response;
  }

  private OffsetFetchResponseData groupOffsets(OffsetFetchRequestData request) {
    boolean unstable = hasPendingOffset && request.requireStable();
    var topic = new OffsetFetchResponseData.OffsetFetchResponseTopic().setName("a");
    groupOffset.ifPresent(it ->
        topic
            .partitions()
            .add(
                new OffsetFetchResponseData.OffsetFetchResponsePartition()
                    .setCommittedOffset(unstable ? -1 : it)
                    .setErrorCode(unstable ? WireError.UNSTABLE_OFFSET_COMMIT.code() : 0)));
    return new OffsetFetchResponseData().setTopics(List.of(topic));
  }

  private DescribeConfigsResponseData describeSettings() {
    var response = new DescribeConfigsResponseData();
    for (String topic : source.keySet()) {
      var result =
          new DescribeConfigsResponseData.DescribeConfigsResult()
              .setResourceType((byte) 2)
              .setResourceName(topic);
      settings.forEach((key, value) ->
          result
              .configs()
              .add(
                  new DescribeConfigsResponseData.DescribeConfigsResourceResult()
                      .setName(key)
                      .setValue(value)));
      response.results().add(result);
    }
    afterSettings.run();
    return response;
  }

  // ---- the copies ----

  @Override
  public void compactable(
      PartitionId partition, Executor caller, Consumer<Optional<Compactable>> done) {
    var records = new Compactable(copy(partition).end, new CompactionSettings(true, 0.5, 0, 9, 5));
    caller.execute(() -> done.accept(Optional.of(records)));
  }

  @Override
  public void allowCompaction(PartitionId partition, Compactable records) {
    copy(partition).compactableEnd = records.end();
  }

  private Log copy(PartitionId partition) {
    return copies.get(controller.image.topic(partition.topic()).orElseThrow().name());
  }

  @Override
  public void describe(
      PartitionId partition, int epoch, Executor caller, Consumer<Optional<Tail>> done) {
    Log log = copy(partition);
    var tail =
        new Tail(
            log.start,
            log.end,
            log.end,
            log.compactedEnd,
            List.of(),
            log.from(log.end - 1).stream().findFirst().filter(_ -> log.end > log.localStart));
    caller.execute(() -> done.accept(Optional.of(tail)));
  }

  @Override
  public void append(
      PartitionId partition,
      int epoch,
      ByteBuffer batches,
      long start,
      Executor caller,
      Consumer<Optional<String>> written,
      Consumer<Boolean> committed) {
    if (isDiskFull) {
      caller.execute(() -> written.accept(Optional.of("the disk is full")));
      return;
    }
    Log log = copy(partition);
    for (int at = batches.position(); at < batches.limit(); ) {
      int size = (int) BatchFormat.sizeBytes(batches, at);
      log.add(batches.slice(at, size));
      at += size;
    }
    log.start = start >= log.localStart ? start : log.start;
    caller.execute(() -> written.accept(Optional.empty()));
    caller.execute(() -> committed.accept(true));
  }
}
