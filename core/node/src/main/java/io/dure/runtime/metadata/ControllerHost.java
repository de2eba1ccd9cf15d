package io.dure.runtime.metadata;

import io.dure.base.Check;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.config.Feature;
import io.dure.controller.Controller;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.Migration;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.PeerMessage;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controller core while this node leads the metadata quorum and its epoch is open.
 * Accessed only from the metadata loop.
 *
 * <p>The controller applies its decisions immediately, and responds to a command once all
 * previously appended records are committed. When leadership is lost, undecided commands receive a
 * not-controller response. A decision already in the log may still be committed, so its command is
 * completed only when the new leader has committed or truncated it. This prevents a client from
 * repeating a command that took effect.
 *
 * <p>The controller makes no decisions during a leadership transfer. Events are queued until the
 * transfer fails or leadership is lost.
 */
public final class ControllerHost {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerHost.class);

  /** The maximum number of pending commands. Further commands are rejected. */
  private static final int MAX_PENDING = 10_000;

  /** Not 0, because the loop must serve its connections before the controller continues. */
  private static final long RESUME_DELAY_MS = 1;

  /** The controller's view of the metadata log. */
  interface MetadataLog {
    /** Appends one atomic batch and returns the new log end offset (exclusive). */
    long append(List<MetadataRecord> records);

    long end();

    /**
     * Returns true if a leadership transfer is in progress, during which nothing may be appended.
     */
    boolean isTransferringLeadership();
  }

  private record Pending(Executor caller, Consumer<Optional<CommandResult>> done) {
    void respond(Optional<CommandResult> result) {
      Loop.reply(caller, done, result);
    }
  }

  /** A result to be sent when everything below {@code end} (exclusive) is committed. */
  private record DeferredResponse(long end, long id, CommandResult commandResult) {}

  /** Entries to be written when everything below {@code end} (exclusive) is committed. */
  private record DeferredAudit(long end, ControllerEffect.Audit entries) {}

  private final LoopContext context;
  private final MetadataLog log;
  private final Controller controller;

  private final IneffectiveSettingLog ineffectiveSettings;
  private final Map<Long, Pending> pending = new HashMap<>();
  private final ArrayDeque<DeferredResponse> deferred = new ArrayDeque<>();
  private final HashSet<UUID> rejectedProcesses = new HashSet<>();
  private final ArrayDeque<ControllerEvent> events = new ArrayDeque<>();
  private final ArrayDeque<DeferredAudit> audits = new ArrayDeque<>();
  private volatile BiConsumer<String, List<String>> audit = (_, _) -> {};
  private volatile BooleanSupplier hasEarlierPeer = () -> false;
  private boolean stepping;
  private boolean resumeScheduled;
  private boolean active;
  private long nextId;
  private long committed;

  ControllerHost(LoopContext context, MetadataLog log, ControllerSettings settings) {
    this.context = context;
    this.log = log;
    this.controller = new Controller(context.settings().self(), settings, context.memory());

    this.ineffectiveSettings = new IneffectiveSettingLog(context.clock(), controller::topicName);
  }

  /**
   * Sets the receiver of the cause and the entries of the controller's own changes. It must not
   * block. Callable from any thread.
   */
  public void setAudit(BiConsumer<String, List<String>> receiver) {
    audit = receiver;
  }

  /**
   * Sets the check for running peers of an earlier release. A node with such a peer stops instead
   * of migrating the cluster, which only the operator may finalize while it runs.
   */
  public void setEarlierPeerCheck(BooleanSupplier check) {
    hasEarlierPeer = check;
  }

  public boolean isActive() {
    return active;
  }

  void activate(int epoch, ClusterImage image, List<NodeId> voters, UUID newClusterId) {
    if (Migration.isRequired(image)) {
      if (hasEarlierPeer.getAsBoolean()) {
        String reason = Migration.rejection(image);
        context.fatal().stop(reason, new ConfigException(reason));
        return;
      }
      LOG.info(
          "raising dure.version from {} to {}, which enables all features of release 0.5.0; no"
              + " earlier release can run this cluster afterward",
          image.level(Feature.DURE_VERSION),
          Feature.LOWEST_DURE_VERSION);
    }
    active = true;
    committed = image.endOffset();
    LOG.info(
        "broker {} became the controller in epoch {}", context.settings().self().value(), epoch);
    on(
        new ControllerEvent.Activated(
            epoch, image, Set.copyOf(voters), newClusterId, context.clock().nowMs()));
  }

  void depose() {
    if (!active) {
      return;
    }
    active = false;
    LOG.info("broker {} is no longer the controller", context.settings().self().value());
    on(new ControllerEvent.Deposed());
    Set<Long> decided = deferred.stream().map(DeferredResponse::id).collect(Collectors.toSet());
    List.copyOf(pending.keySet()).stream()
        .filter(id -> !decided.contains(id))
        .forEach(id -> complete(id, Optional.empty()));
  }

  /**
   * Executes a command. {@code done} receives empty if this node is not the active controller, or
   * loses that role before the command is decided.
   */
  public void command(Command command, Executor caller, Consumer<Optional<CommandResult>> done) {
    if (!active || pending.size() >= MAX_PENDING) {
      Loop.reply(caller, done, Optional.empty());
      return;
    }
    long id = nextId++;
    pending.put(id, new Pending(caller, done));
    on(new ControllerEvent.CommandReceived(id, command, context.clock().plausibleWallMs()));
  }

  void onCommitted(long highWatermark) {
    committed = highWatermark;
    while (!audits.isEmpty() && audits.peek().end() <= highWatermark) {
      ControllerEffect.Audit entries = audits.remove().entries();
      audit.accept(entries.cause(), entries.changes());
    }
    while (!deferred.isEmpty() && deferred.peek().end() <= highWatermark) {
      DeferredResponse reply = deferred.remove();
      complete(reply.id(), Optional.of(reply.commandResult()));
    }
  }

  /** Called when the new leader has truncated the log to {@code end} (exclusive). */
  void onTruncated(long end) {
    audits.removeIf(it -> it.end() > end);
    while (!deferred.isEmpty() && deferred.getLast().end() > end) {
      complete(deferred.removeLast().id(), Optional.empty());
    }
  }

  private void complete(long id, Optional<CommandResult> result) {
    Pending waiting = pending.remove(id);
    if (waiting != null) {
      waiting.respond(result);
    }
  }

  /** Passes an event to the controller if it is active. */
  public void submit(ControllerEvent event) {
    if (active) {
      on(event);
    }
  }

  private void on(ControllerEvent event) {
    events.add(event);
    if (!stepping) {
      context.runOrStop("the controller", this::stepAll);
    }
  }

  private void stepAll() {
    stepping = true;
    while (!events.isEmpty() && !(active && log.isTransferringLeadership())) {
      for (ControllerEffect effect : controller.step(events.remove())) {
        run(effect);
      }
    }
    stepping = false;

    if (controller.hasBacklog() && events.isEmpty() && !resumeScheduled) {
      resumeScheduled = true;
      context.loop().schedule(RESUME_DELAY_MS, this::resume);
    }
  }

  private void resume() {
    resumeScheduled = false;
    submit(new ControllerEvent.Resumed());
  }

  private void run(ControllerEffect effect) {
    if (!active) {
      return;
    }
    switch (effect) {
      case ControllerEffect.Append e -> append(e);
      case ControllerEffect.Reply e -> reply(e);
      case ControllerEffect.Audit e -> {
        audits.add(new DeferredAudit(log.end(), e));
        onCommitted(committed);
      }
      case ControllerEffect.SendFence e -> context.sender().send(e.to(), fence(e));
      case ControllerEffect.Compute e -> compute(e);
      case ControllerEffect.BrokerSilent e ->
          LOG.info(
              "broker {} has been silent for {} ms, and is considered failed",
              e.node().value(),
              e.timeoutMs());
      case ControllerEffect.WaitsForReplicas e ->
          ElectionWaitLog.waiting(
              ElectionWaitLog.leadersOf(e.partitions()), e.missing(), e.remainingMs());
      case ControllerEffect.WaitExpired e ->
          ElectionWaitLog.expired(ElectionWaitLog.leadersOf(e.partitions()), e.missing());
      case ControllerEffect.RegistrationRejected e -> reject(e.node(), e.process(), e.reason());
    }
  }

  private void append(ControllerEffect.Append append) {
    // A wrong offset is a bug and stops the process. Merely deposing the controller would leave the
    // metadata leader, and therefore the cluster, without a controller.
    Check.that(
        append.baseOffset() == log.end(),
        "the controller is appending at offset %d, but its log ends at %d",
        append.baseOffset(),
        log.end());
    ineffectiveSettings.onAppended(append.records());
    log.append(append.records());
  }

  private void compute(ControllerEffect.Compute effect) {
    var result = new AtomicReference<ControllerEvent>();
    context
        .planning()
        .submit(
            () -> context.runOrStop("the planner", () -> result.set(effect.work().get())),
            context.loop(),
            () -> submit(Objects.requireNonNull(result.get())));
  }

  private void reply(ControllerEffect.Reply reply) {
    deferred.add(new DeferredResponse(log.end(), reply.id(), reply.commandResult()));
    if (log.end() <= committed) {
      onCommitted(committed);
    }
  }

  private static PeerMessage.Fence fence(ControllerEffect.SendFence effect) {
    return new PeerMessage.Fence(
        effect.controllerEpoch(),
        effect.fences().stream()
            .map(each -> new PeerMessage.FenceOf(each.partition(), each.epoch(), each.isPlanned()))
            .toList());
  }

  private void reject(NodeId node, UUID process, String reason) {
    if (rejectedProcesses.size() < 1_000 && rejectedProcesses.add(process)) {
      LOG.warn("rejected the registration of broker {} (process {}): {}", node, process, reason);
    }
  }
}
