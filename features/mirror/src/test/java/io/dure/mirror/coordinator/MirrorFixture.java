package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.BrokerParts;
import io.dure.broker.ControllerRequestHandler;
import io.dure.broker.FakeLoop;
import io.dure.broker.FakeRng;
import io.dure.broker.group.CopyOffsetsHandler;
import io.dure.broker.request.Cluster;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.group.GroupShard;
import io.dure.group.OffsetKey;
import io.dure.group.OffsetReaders;
import io.dure.group.StoredOffset;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.CopySeal;
import io.dure.model.CopyStop;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorSource;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.SyncStatus;
import io.dure.rpc.TypedRequest;
import io.dure.rpc.Verification;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.runtime.team.TeamStorage;
import io.dure.security.Authorizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One node with a mirror of a {@link FakeSource}. The controller, the group shard and the mirror's
 * coordinator are real. The partition leaders are fakes that copy at once unless they are behind.
 */
final class MirrorFixture implements Cluster, BrokerRequests {
  static final MirrorTiming TIMING = MirrorTiming.DEFAULTS;
  private static final UUID MIRROR = new UUID(5, 5);
  private static final NodeId SELF = new NodeId(1);

  final FakeLoop loop = new FakeLoop();
  final FakeSource source = new FakeSource(loop);
  final TestCluster controller = TestCluster.of(1);
  final GroupShard groups = new GroupShard(GroupSettings.DEFAULTS, SELF, MemoryBudget.unlimited());
  final List<TypedRequest<?>> sent = new ArrayList<>();

  /** The ends of the copies that are behind the source. */
  final Map<SourcePartition, Long> behind = new HashMap<>();

  /** The first offsets of the transactions that are open in the copies. */
  final Map<SourcePartition, Long> openSince = new HashMap<>();

  /** Is called for each request before its delivery, and returns whether it is lost. */
  Predicate<TypedRequest<?>> loses = _ -> false;

  Verification.State verification = Verification.State.EQUAL;
  boolean isController = true;
  boolean leadersSeal = true;
  int offsetWrites;

  private final RequestHandlers handlers = new RequestHandlers();
  private final MirrorCoordinators coordinators;

  MirrorFixture() {
    this(MirrorOptions.DEFAULTS, true);
  }

  MirrorFixture(MirrorOptions options, boolean hasAuthorizer) {
    this(options, Optional.of(new Authorizer(Set.of(), true)).filter(_ -> hasAuthorizer));
  }

  MirrorFixture(MirrorOptions options, Optional<Authorizer> authorizer) {
    var rng = new FakeRng();
    coordinators =
        new MirrorCoordinators(
            new MirrorServices(
                this,
                null,
                null,
                BrokerParts.SETTINGS,
                Map.of(),
                authorizer,
                MemoryBudgets.ofHeap(128 << 20),
                TIMING,
                rng,
                loop),
            _ -> source);
    groups.resume(image(), now());
    new ControllerRequestHandler((command, done) -> done.accept(Optional.of(execute(command))), rng)
        .registerWith(handlers);
    coordinators.registerWith(handlers);
    handlers.register(
        MirrorRequest.DescribeCopies.class, (_, done) -> done.accept(Optional.of(progress())));
    handlers.register(
        MirrorRequest.Verify.class,
        (it, done) ->
            done.accept(
                Optional.of(
                    new Verification(
                        it.part() == 0 ? Verification.State.RUNNING : verification,
                        0,
                        0,
                        0,
                        0,
                        0,
                        "offset 3"))));
    handlers.register(
        MirrorRequest.CopyOffsets.class,
        (it, done) ->
            done.accept(
                CopyOffsetsHandler.command(it, image())
                    .map(this::<GroupResponse.Copied>call)
                    .map(copied ->
                        new PeerRequest.Outcome(copied.error().code(), copied.message()))));
    handlers.register(
        MirrorRequest.CopyStartOffsets.class,
        (it, done) ->
            done.accept(
                CopyOffsetsHandler.command(it, image()).map(each -> call(each).response())));
    handlers.register(
        MirrorRequest.ListLocalOffsets.class,
        (it, done) ->
            done.accept(
                CopyOffsetsHandler.command(it, image())
                    .map(each ->
                        new MirrorRequest.ListLocalOffsets.Response(
                            it.shard() == 0 ? call(each).groups() : List.of()))));
    handlers.register(
        MirrorRequest.DeleteCopies.class,
        (it, done) -> {
          if (it.isShare()) {
            CopyOffsetsHandler.stateDeletion(it, image()).ifPresent(this::call);
          } else {
            CopyOffsetsHandler.command(it.copy(), image())
                .map(GroupCommand.DeleteCopies::new)
                .ifPresent(this::call);
          }
          done.accept(Optional.empty());
        });
    handlers.register(
        MirrorRequest.DescribeGroup.class,
        (it, done) -> {
          var used = call(new GroupCommand.DescribeUse(it.groupId(), it.isShare(), image()));
          done.accept(Optional.of(new MirrorRequest.DescribeGroup.Response(used.use())));
        });
    change(
        new MirrorChange.Create(
            MIRROR, "old", "source", new MirrorSource("127.0.0.1:1", Map.of()), options));
  }

  private Moment now() {
    return new Moment(nowMs(), wallMs());
  }

  @SuppressWarnings("unchecked")
  <A extends GroupResponse> A call(GroupCommand<A> command) {
    var decision = groups.decide(1, command, now());
    offsetWrites += decision.records().size();
    return (A) decision.replies().getFirst().response();
  }

  private CommandResult execute(Command command) {
    CommandResult result = controller.execute(command);
    controller.respondToAllFences();
    loop.execute(coordinators::onImage);
    loop.schedule(10, this::seal);
    return result;
  }

  void change(MirrorChange change) {
    assertThat(execute(new Command.ChangeMirror(change, false)))
        .isInstanceOf(CommandResult.MirrorChanged.class);
  }

  MirrorImage mirror() {
    return image().mirrors().mirror(MIRROR).orElseThrow();
  }

  void promote(String... topics) {
    begin(false, false, topics);
  }

  void begin(boolean failover, boolean allowActiveGroups, String... topics) {
    List<TopicId> ids = Arrays.stream(topics).map(it -> controller.topic(it).id()).toList();
    change(
        new MirrorChange.BeginSwitch(
            MIRROR,
            mirror().step(),
            failover,
            Optional.of(ids).filter(it -> !it.isEmpty()),
            allowActiveGroups,
            List.of()));
  }

  void setPaused(boolean paused) {
    change(
        new MirrorChange.Alter(
            MIRROR, Optional.empty(), Optional.empty(), Optional.of(paused), Optional.empty()));
  }

  private long end(MirrorTopics.Partition partition) {
    return behind.getOrDefault(
        partition.source(), source.ranges.get(partition.source()).highWatermark());
  }

  private MirrorRequest.DescribeCopies.Response progress() {
    Map<PartitionId, CopyProgress> progress = new HashMap<>();
    Optional<Long> none = Optional.empty();
    for (MirrorTopics.Partition it : MirrorTopics.of(image(), mirror()).partitions()) {
      var sourceEnd = Optional.of(source.ranges.get(it.source()).highWatermark());
      progress.put(
          it.id(),
          new CopyProgress(
              0,
              end(it),
              sourceEnd,
              none,
              none,
              none,
              Optional.empty(),
              0,
              0,
              List.of(),
              openSince.getOrDefault(it.source(), end(it))));
    }
    return new MirrorRequest.DescribeCopies.Response(progress);
  }

  void seal() {
    for (MirrorImage mirror : image().mirrors().all()) {
      if (leadersSeal && mirror.activeSwitch().filter(it -> !it.phase().isCopying()).isPresent()) {
        for (MirrorTopics.Partition it : MirrorTopics.of(image(), mirror).switchingPartitions()) {
          if (it.state().sealIn(mirror.step()).isEmpty()) {
            update(
                it.id(),
                it.state()
                    .with(
                        new CopySeal(
                            mirror.step(), 0, end(it), Optional.empty(), -1, List.of(), 0, true)));
          }
        }
      }
    }
  }

  void stop(String topic, CopyStop.Cause cause) {
    PartitionId id = controller.partition(topic, 0).id();
    update(id, image().mirrors().partition(id).with(new CopyStop(cause, 3, "detail")));
  }

  private void update(PartitionId id, MirroredPartition state) {
    int epoch = image().partition(id).orElseThrow().epoch();
    controller.execute(
        new Command.UpdateMirroredPartitions(
            List.of(new MirrorChange.PartitionUpdate(id, epoch, state))));
  }

  /** Runs the action once, when the first request of the type is about to be delivered. */
  void before(Class<?> type, Runnable action) {
    loses =
        request -> {
          if (type.isInstance(request)) {
            loses = _ -> false;
            action.run();
          }
          return false;
        };
  }

  /** Runs the action once, when the final check has read the groups and stores their offsets. */
  void duringFinalCopy(Runnable action) {
    loses =
        request -> {
          if (request instanceof MirrorRequest.CopyOffsets
              && !mirror().activeSwitch().orElseThrow().phase().isCopying()) {
            loses = _ -> false;
            action.run();
          }
          return false;
        };
  }

  /** Delivers a request again, or late. */
  void deliver(TypedRequest<?> request) {
    handlers.handle(request, _ -> {});
  }

  MirrorPhase phase(String topic) {
    return image().mirrors().topic(controller.topic(topic).id()).orElseThrow().phase();
  }

  Optional<StoredOffset> offset(String group, String topic) {
    return call(new GroupCommand.FetchOffsets(
            group, OffsetReaders.NON_MEMBER, List.of(OffsetKey.of(controller.topic(topic), 0))))
        .offsets()
        .getFirst()
        .offset();
  }

  Optional<SyncStatus> describe() {
    List<Optional<SyncStatus>> responses = new ArrayList<>();
    handlers.handle(new MirrorRequest.DescribeSync(MIRROR), responses::add);
    loop.turn();
    return responses.getFirst();
  }

  SyncStatus status() {
    return describe().orElseThrow();
  }

  @Override
  public <R> void request(
      NodeId to,
      TypedRequest<R> request,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<R>> done,
      Runnable lost) {
    sent.add(request);
    loop.schedule(
        1,
        () -> {
          if (loses.test(request)) {
            lost.run();
          } else {
            handlers.handle(request, response -> caller.execute(() -> done.accept(response)));
          }
        });
  }

  @Override
  public <R> void requestController(
      TypedRequest<R> request, long deadlineMs, Executor caller, Consumer<Optional<R>> done) {
    request(SELF, request, deadlineMs, caller, done);
  }

  @Override
  public NodeId self() {
    return SELF;
  }

  @Override
  public ClusterImage image() {
    return controller.image.forClients();
  }

  @Override
  public void awaitLatestMetadata(Executor caller, Consumer<Boolean> done) {
    caller.execute(() -> done.accept(true));
  }

  @Override
  public boolean isCurrent() {
    return true;
  }

  @Override
  public boolean hasCaughtUp() {
    return true;
  }

  @Override
  public Optional<Leadership> leaderForClients(PartitionId partition) {
    return Optional.empty();
  }

  @Override
  public Optional<Endpoint> addressOf(BrokerImage broker, Endpoint arrivedAt) {
    return Optional.empty();
  }

  @Override
  public Optional<NodeId> controller() {
    return Optional.of(SELF).filter(_ -> isController);
  }

  @Override
  public OptionalLong unresponsiveSinceMs() {
    return OptionalLong.empty();
  }

  @Override
  public Set<NodeId> peersLostWithin(long ms) {
    return Set.of();
  }

  @Override
  public Optional<TeamStorage.Reading> teamUsage(String team) {
    return Optional.empty();
  }

  @Override
  public long nowMs() {
    return loop.nowMs();
  }

  @Override
  public long wallMs() {
    return 1_700_000_000_000L + nowMs();
  }

  @Override
  public BrokerRequests requests() {
    return this;
  }
}
