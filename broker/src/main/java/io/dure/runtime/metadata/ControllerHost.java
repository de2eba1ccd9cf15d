package io.dure.runtime.metadata;

import io.dure.base.Check;
import io.dure.base.MemoryShare;
import io.dure.base.NodeId;
import io.dure.controller.Controller;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.ShareReporter;
import io.dure.runtime.peer.PeerMessage;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controller core while this node leads the metadata quorum and its epoch is open.
 * Accessed only from the metadata loop.
 *
 * <p>The controller applies its decisions at once, and answers a command when everything appended
 * before is committed. When the leadership ends, commands that are not decided yet get the answer
 * that this node is not the controller. A decision in the log may still become committed. Its
 * command is answered when the new leader has committed or truncated it, so that no client repeats
 * what has happened.
 *
 * <p>During a leadership transfer the controller decides nothing. Events wait until the transfer
 * has failed or the leadership has ended.
 */
public final class ControllerHost {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerHost.class);

  private static final String MEMORY_ADVICE =
      "New topics, partitions, configurations, ACLs, users or quotas are rejected with"
          + " POLICY_VIOLATION. Delete unused ones, or give all brokers a larger heap.";

  /** Bound of the commands that are not answered yet. More are refused. */
  private static final int MAX_PENDING = 10_000;

  /** The metadata log as the controller uses it. */
  interface MetadataLog {
    /** Appends one atomic batch and returns the new end (exclusive) of the log. */
    long append(List<MetadataRecord> records);

    long end();

    /** Whether a leadership transfer is under way, so that nothing may be appended. */
    boolean isTransferringLeadership();
  }

  private record Pending(Executor caller, Consumer<Optional<CommandResult>> done) {
    void answer(Optional<CommandResult> answer) {
      Loop.reply(caller, done, answer);
    }
  }

  /** A result to be sent when everything below {@code end} (exclusive) is committed. */
  private record Held(long end, long id, CommandResult commandResult) {}

  private final LoopContext context;
  private final MetadataLog log;
  private final Controller controller;
  private final ShareReporter memory;
  private final Map<Long, Pending> pending = new HashMap<>();
  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private final HashSet<UUID> refusedProcesses = new HashSet<>();
  private final ArrayDeque<ControllerEvent> events = new ArrayDeque<>();
  private boolean stepping;
  private boolean active;
  private long nextId;
  private long committed;

  ControllerHost(LoopContext context, MetadataLog log, ControllerSettings settings) {
    this.context = context;
    this.log = log;
    this.controller =
        new Controller(context.settings().self(), settings, context.memory().budget());
    this.memory =
        new ShareReporter(context.memory(), MemoryShare.METADATA, context.clock(), MEMORY_ADVICE);
  }

  public boolean isActive() {
    return active;
  }

  void activate(int epoch, ClusterImage image, List<NodeId> voters, UUID newClusterId) {
    active = true;
    committed = image.endOffset();
    LOG.info("node {} is the controller of epoch {}", context.settings().self(), epoch);
    on(
        new ControllerEvent.Activated(
            epoch, image, Set.copyOf(voters), newClusterId, context.clock().nowMs()));
  }

  void depose() {
    if (!active) {
      return;
    }
    active = false;
    LOG.info("node {} is not the controller any more", context.settings().self());
    on(new ControllerEvent.Deposed());
    Set<Long> decided = held.stream().map(Held::id).collect(Collectors.toSet());
    List.copyOf(pending.keySet()).stream()
        .filter(id -> !decided.contains(id))
        .forEach(id -> complete(id, Optional.empty()));
  }

  /**
   * Carries out a command. {@code done} gets nothing if this node is not the active controller, or
   * no longer is before the command is decided.
   */
  public void command(Command command, Executor caller, Consumer<Optional<CommandResult>> done) {
    if (!active || pending.size() >= MAX_PENDING) {
      Loop.reply(caller, done, Optional.empty());
      return;
    }
    long id = nextId++;
    pending.put(id, new Pending(caller, done));
    on(new ControllerEvent.Commanded(id, command));
  }

  void onCommitted(long highWatermark) {
    committed = highWatermark;
    while (!held.isEmpty() && held.peek().end() <= highWatermark) {
      Held reply = held.remove();
      complete(reply.id(), Optional.of(reply.commandResult()));
    }
  }

  /** The new leader has truncated the log to {@code end} (exclusive). */
  void onCut(long end) {
    while (!held.isEmpty() && held.getLast().end() > end) {
      complete(held.removeLast().id(), Optional.empty());
    }
  }

  private void complete(long id, Optional<CommandResult> answer) {
    Pending waiting = pending.remove(id);
    if (waiting != null) {
      waiting.answer(answer);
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
    memory.countRejections(controller.takeMemoryRejections(), "the controller");
  }

  private void run(ControllerEffect effect) {
    if (!active) {
      return;
    }
    switch (effect) {
      case ControllerEffect.Append e -> append(e);
      case ControllerEffect.Reply e -> reply(e);
      case ControllerEffect.SendFence e -> context.sender().send(e.to(), fence(e));
      case ControllerEffect.WaitsForReplicas e ->
          ElectionWaitLog.waiting(
              ElectionWaitLog.leadersOf(e.partitions()), e.missing(), e.remainingMs());
      case ControllerEffect.WaitExpired e ->
          ElectionWaitLog.expired(ElectionWaitLog.leadersOf(e.partitions()), e.missing());
      case ControllerEffect.RegistrationRefused e -> refuse(e.node(), e.process(), e.reason());
    }
  }

  private void append(ControllerEffect.Append append) {
    // A wrong offset is a bug that stops the process. Only deposing the controller would leave a
    // metadata leader without a controller, and so the cluster.
    Check.that(
        append.baseOffset() == log.end(),
        "the controller decided for offset %d, but its log ends at %d",
        append.baseOffset(),
        log.end());
    log.append(append.records());
  }

  private void reply(ControllerEffect.Reply reply) {
    held.add(new Held(log.end(), reply.id(), reply.commandResult()));
    if (log.end() <= committed) {
      onCommitted(committed);
    }
  }

  private static PeerMessage.Fence fence(ControllerEffect.SendFence effect) {
    return new PeerMessage.Fence(
        effect.controllerEpoch(),
        effect.fences().stream()
            .map(each -> new PeerMessage.FenceOf(each.partition(), each.epoch()))
            .toList());
  }

  private void refuse(NodeId node, UUID process, String reason) {
    if (refusedProcesses.size() < 1_000 && refusedProcesses.add(process)) {
      LOG.warn("registration of node {} (process {}) refused: {}", node, process, reason);
    }
  }
}
