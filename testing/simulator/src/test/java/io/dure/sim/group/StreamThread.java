package io.dure.sim.group;

import io.dure.base.Endpoint;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.MemberRef;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import io.dure.group.member.Sender;
import io.dure.group.streams.Endpoints;
import io.dure.group.streams.Status;
import io.dure.group.streams.StreamsHeartbeat;
import io.dure.group.streams.StreamsResponse;
import io.dure.group.streams.TaskKey;
import io.dure.group.streams.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A member of a streams group that behaves like Kafka's client. Only its join has the topology and
 * its details. It reconciles one assignment at a time while it continues to send heartbeats: it
 * revokes active tasks, later starts and closes the tasks of all roles, and then acknowledges at
 * once. It reports the last completed assignment if that has changed or a heartbeat has failed.
 */
final class StreamThread implements Client {
  static final int REBALANCE_MS = 12_000;

  private static final long REQUEST_TIMEOUT_MS = 1_000;
  private static final long RETRY_MS = 100;

  /** A broken connection is detected sooner than a missing response. */
  private static final long DISCONNECT_DETECTION_MS = 400;

  /** A member whose heartbeats are never later than this meets all deadlines. */
  private static final long TOLERATED_DELAY_MS = 4_000;

  private static final long NEVER = Long.MAX_VALUE;

  private enum Step {
    NONE,
    REVOKING,
    ASSIGNING
  }

  private final StreamsWorld world;
  private final String name;
  private final StreamsProcess process;
  private final Optional<String> instanceId;
  private final Topology topology;

  /** The longest time that a step of a reconciliation takes. */
  private final int maxStepMs;

  private String host = "/host";
  private int epoch;
  private int endpointsEpoch = -1;
  private Map<Endpoint, Endpoints.Served> endpoints = Map.of();

  private PartitionSet<TaskKey> target = PartitionSet.none();
  private PartitionSet<TaskKey> working = PartitionSet.none();
  private PartitionSet<TaskKey> completed = PartitionSet.none();
  private PartitionSet<TaskKey> running = PartitionSet.none();
  private Step step = Step.NONE;
  private long nextStepMs = NEVER;
  private boolean needsAcknowledgment;

  /** Counts the times at which it has closed active tasks. */
  private int revocations;

  private Optional<PartitionSet<TaskKey>> reported = Optional.empty();
  private long pendingTicket = -1;
  private long nextHeartbeatMs;
  private String lastHeartbeat = "";
  private String previousHeartbeat = "";

  private long frozenUntilMs;

  /** The time at which the first heartbeat after the last accepted one was due. */
  private long dueMs;

  private long excusedUntilMs;
  private boolean isZombie;
  private boolean hasFailed;
  private boolean mustShutDown;

  StreamThread(StreamsWorld world, String name, StreamsProcess process, int index) {
    this.world = world;
    this.name = name;
    this.process = process;
    this.instanceId = process.instanceId().map(it -> it + "-" + index);
    this.topology = world.topology();
    this.maxStepMs = world.rng().pick(List.of(50, 400, 900));
    this.nextHeartbeatMs = world.nowMs() + world.rng().between(0, 300);
    this.dueMs = nextHeartbeatMs;
  }

  @Override
  public String name() {
    return name;
  }

  StreamsProcess process() {
    return process;
  }

  /** Returns the tasks whose stores are open. */
  PartitionSet<TaskKey> running() {
    return running;
  }

  Map<Endpoint, Endpoints.Served> endpoints() {
    return endpoints;
  }

  /** Returns the thread as the sender of a commit for its active tasks. */
  Commits.Sender committer() {
    int before = revocations;
    return new Commits.Sender(
        name,
        new MemberRef(name, instanceId),
        epoch,
        process.isTransactional(),
        () -> revocations == before && !mayBeRemoved() && world.members().contains(this));
  }

  @Override
  public long nextActMs() {
    return Math.max(frozenUntilMs, Math.min(nextHeartbeatMs, nextStepMs));
  }

  @Override
  public void act() {
    if (nextStepMs <= world.nowMs()) {
      reconcile();
    }
    if (nextHeartbeatMs <= world.nowMs()) {
      if (pendingTicket >= 0) {
        reported = Optional.empty();
      }
      pendingTicket = sendHeartbeat(epoch);
      boolean isLost = world.wasConnectionLost(pendingTicket);
      nextHeartbeatMs = world.nowMs() + (isLost ? DISCONNECT_DETECTION_MS : REQUEST_TIMEOUT_MS);
    }
  }

  // ---- faults

  /** Stops the thread for a while. It keeps its tasks, and misses a pending response. */
  void freeze(long ms) {
    world.count("freezes");
    frozenUntilMs = world.nowMs() + ms;
    dueMs = Math.min(dueMs, world.nowMs());
  }

  /** Requests the shutdown of the application in all further heartbeats. */
  void fail() {
    hasFailed = true;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /** Returns whether a response has told it to shut down. */
  boolean mustShutDown() {
    return mustShutDown;
  }

  boolean isFrozen() {
    return world.nowMs() < frozenUntilMs;
  }

  /** Returns whether it has no tasks yet, or was recently so late that it may miss a deadline. */
  boolean mayBeRemoved() {
    return epoch == Sender.JOIN || isZombie || isLate() || world.nowMs() < excusedUntilMs;
  }

  private boolean isLate() {
    return world.nowMs() - dueMs > TOLERATED_DELAY_MS;
  }

  /** Notes that the coordinator has removed the member, which does not know it yet. */
  void onRemoved() {
    isZombie = true;
  }

  /** Returns whether it has been removed since it joined, so that others may have its tasks. */
  boolean isZombie() {
    return isZombie;
  }

  /** Closes all tasks and sends one request to leave. It rejoins with its ID if it lives on. */
  void leave(boolean temporarily) {
    abandonAll();
    boolean keepsTasks = temporarily && instanceId.isPresent();
    sendHeartbeat(keepsTasks ? MemberAssignment.LEAVE_STATIC_MEMBER_EPOCH : Sender.LEAVE);
    pendingTicket = -1;
    nextHeartbeatMs = world.nowMs() + world.rng().between(0, 3_000);
  }

  @Override
  public Optional<GroupCommand.ConnectionLost> deathNotice() {
    return Optional.of(new GroupCommand.ConnectionLost(StreamsWorld.GROUP, name, lastHeartbeat));
  }

  @Override
  public Optional<GroupCommand.ConnectionLost> lateNotice() {
    return Optional.of(new GroupCommand.ConnectionLost(StreamsWorld.GROUP, name, previousHeartbeat))
        .filter(_ -> reported.isPresent() && pendingTicket < 0 && !previousHeartbeat.isEmpty());
  }

  @Override
  public Optional<GroupCommand.ConnectionLost> disconnect(long ms) {
    if (pendingTicket >= 0 || epoch == Sender.JOIN) {
      return Optional.empty();
    }
    // The next connection may come from another address, as behind a gateway.
    host = "/host" + world.rng().below(2);
    reported = Optional.empty();
    nextHeartbeatMs = Math.max(nextHeartbeatMs, world.nowMs() + ms);
    return deathNotice();
  }

  // ---- assignments

  private void maybeStartReconciliation() {
    if (step == Step.NONE && !target.equals(completed)) {
      working = target;
      begin(Step.REVOKING);
    }
  }

  private void begin(Step next) {
    step = next;
    nextStepMs = next == Step.NONE ? NEVER : world.nowMs() + world.rng().between(0, maxStepMs);
  }

  private void reconcile() {
    if (step == Step.REVOKING) {
      PartitionSet<TaskKey> revoked = StreamsWorld.active(running).minus(working);
      revocations += revoked.isEmpty() ? 0 : 1;
      running = running.minus(revoked);
      begin(Step.ASSIGNING);
      return;
    }
    running = working;
    completed = working;
    world.onTasksStarted(this);
    begin(Step.NONE);
    needsAcknowledgment = true;
    if (pendingTicket < 0) {
      nextHeartbeatMs = world.nowMs();
      dueMs = Math.min(dueMs, nextHeartbeatMs);
    }
  }

  private void abandonAll() {
    revocations++;
    target = PartitionSet.none();
    completed = PartitionSet.none();
    running = PartitionSet.none();
    reported = Optional.empty();
    needsAcknowledgment = false;
    begin(Step.NONE);
    epoch = Sender.JOIN;
  }

  // ---- heartbeats

  private long sendHeartbeat(int withEpoch) {
    boolean joins = withEpoch == Sender.JOIN;
    Optional<PartitionSet<TaskKey>> owned =
        Optional.of(completed).filter(it -> joins || !reported.equals(Optional.of(it)));
    if (!joins) {
      reported = Optional.of(completed);
    }
    needsAcknowledgment = false;
    maybeStartReconciliation();
    previousHeartbeat = lastHeartbeat;
    lastHeartbeat = "beat" + world.nextUniqueId();
    Optional<StreamsProcess> details = Optional.of(process).filter(_ -> joins);
    var heartbeat =
        new StreamsHeartbeat(
            StreamsWorld.GROUP,
            name,
            withEpoch,
            lastHeartbeat,
            instanceId,
            Optional.empty(),
            "client",
            host,
            joins ? REBALANCE_MS : -1,
            details.map(_ -> topology),
            owned.map(StreamThread::listed),
            details.map(StreamsProcess::id),
            details.flatMap(StreamsProcess::endpoint),
            details.map(it -> Map.of(StreamsProcess.ZONE, it.zone())),
            details.map(world::localStateOf),
            Optional.empty(),
            endpointsEpoch,
            hasFailed);
    return world.send(this, new GroupCommand.OfStreams(heartbeat, world.image()));
  }

  private static Map<TaskKey, List<Integer>> listed(PartitionSet<TaskKey> tasks) {
    var all = new TreeMap<TaskKey, List<Integer>>();
    tasks.keys().forEach(key -> all.put(key, tasks.partitionsOf(key)));
    return all;
  }

  @Override
  public void onResponse(long ticket, GroupResponse response) {
    if (ticket != pendingTicket || isFrozen()) {
      return;
    }
    pendingTicket = -1;
    switch (((GroupResponse.OfStreams) response).response()) {
      case StreamsResponse.Accepted accepted -> onAccepted(accepted);
      case StreamsResponse.Rejected rejected -> onRejected(rejected);
      case StreamsResponse.Left _ ->
          world.check(false, name + " received an unexpected leave response");
    }
  }

  @Override
  public void onConnectionFailed(long ticket) {
    // The thread detects the failure through its request timeout.
  }

  private void onAccepted(StreamsResponse.Accepted response) {
    world.check(
        response.memberEpoch() >= Math.max(epoch, 1),
        () -> name + "'s epoch changed from " + epoch + " to " + response.memberEpoch());
    world.check(
        epoch != Sender.JOIN || response.assignment().isPresent(),
        () -> name + " has joined without an assignment");
    if (isLate()) {
      excusedUntilMs = world.nowMs() + REBALANCE_MS;
    }
    if (epoch == Sender.JOIN) {
      isZombie = !world.isMember(name);
    }
    world.check(
        epoch != Sender.JOIN || world.hasTopology(topology),
        () -> name + " has joined a group with another topology");
    mustShutDown |=
        response.statuses().stream().anyMatch(it -> it.code() == Status.Code.SHUTDOWN_APPLICATION);
    epoch = response.memberEpoch();
    endpointsEpoch = response.endpointsEpoch();
    response.endpoints().ifPresent(it -> endpoints = it);
    world.createLater(response.missingTopics());
    nextHeartbeatMs = world.nowMs() + (needsAcknowledgment ? 0 : response.heartbeatIntervalMs());
    dueMs = nextHeartbeatMs;
    target = response.assignment().orElse(target);
    maybeStartReconciliation();
  }

  /** Handles an error. Where the client would fail, the thread retries, as after a restart. */
  private void onRejected(StreamsResponse.Rejected response) {
    reported = Optional.empty();
    nextHeartbeatMs = world.nowMs() + RETRY_MS;
    switch (response.error()) {
      case NOT_COORDINATOR -> {}
      case COORDINATOR_LOAD_IN_PROGRESS, INVALID_REQUEST -> {
        world.check(
            epoch == Sender.JOIN && response.reason().startsWith("The topology differs"),
            () -> name + " was rejected: " + response);
        nextHeartbeatMs = world.nowMs() + REQUEST_TIMEOUT_MS;
      }
      case UNRELEASED_INSTANCE_ID -> nextHeartbeatMs = world.nowMs() + REQUEST_TIMEOUT_MS;
      case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, FENCED_INSTANCE_ID -> {
        world.check(
            isZombie, () -> name + " was fenced although it follows the protocol: " + response);
        world.count("fenced members");
        abandonAll();
      }
      default -> world.check(false, name + " was rejected: " + response);
    }
  }
}
