package io.dure.controller.membership;

import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.FeatureLevel;
import io.dure.metadata.FeatureMismatch;
import io.dure.metadata.MetadataRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Registers broker processes: each gets an incarnation of its own, and a node id belongs to one
 * live process.
 */
public final class BrokerRegistrations {
  private static final int MAX_OVER = 1_000;

  private final ControllerContext context;
  private final BrokerLiveness liveness;

  private static final long NOT_ASKED = -1;

  /**
   * Replaced processes, with the time of their first registration request since. A late request may
   * itself have caused the replacement, so a process that keeps asking while no other is heard
   * under its id is registered again.
   */
  private final LinkedHashMap<UUID, Long> over = new LinkedHashMap<>();

  public BrokerRegistrations(ControllerContext context, BrokerLiveness liveness) {
    this.context = context;
    this.liveness = liveness;
  }

  /**
   * Handles a registration request, and returns the broker if a new process was registered for it.
   */
  public Optional<NodeId> onRegistrationRequested(ControllerEvent.RegistrationRequested request) {
    NodeId node = request.node();
    Optional<BrokerImage> known = context.image().broker(node);
    if (known.isPresent() && known.get().process().equals(request.process())) {
      // A repeated request. It may be late, so it does not show that the process is alive.
      return Optional.empty();
    }
    Optional<FeatureMismatch> misfit =
        FeatureMismatch.between(context.image().features(), request.features());
    if (misfit.isPresent()) {
      context.refuseRegistration(
          node, request.process(), misfit.get().told(node, request.endpoint()));
      return Optional.empty();
    }
    // This process is the only one with the id of this node, so any other registered under it has
    // ended.
    boolean taken = !node.equals(context.self()) && liveness.isHeard(node);
    if (isOver(request.process(), taken)) {
      context.refuseRegistration(
          node,
          request.process(),
          "another process has taken the place of this one as node "
              + node.value()
              + "; restart it");
      return Optional.empty();
    }
    over.remove(request.process());
    if (known.isPresent() && taken) {
      context.refuseRegistration(
          node,
          request.process(),
          "node id "
              + node.value()
              + " belongs to a live process at "
              + known.get().endpoint()
              + "; stop that one or start this one with another --node id");
      return Optional.empty();
    }
    known.map(BrokerImage::process).ifPresent(this::endLifeOf);
    context.flush();
    // A node that holds replicas remains a broker, because clients must be able to reach it.
    boolean controllerOnly = request.controllerOnly() && context.loads().copies(node) == 0;
    context.append(
        List.of(
            new MetadataRecord.BrokerRegistered(
                node,
                request.process(),
                context.nextIncarnation(),
                request.endpoint(),
                request.rack(),
                request.features(),
                controllerOnly,
                request.recordedInDirectory())));
    raiseLevelOfDefaults();
    liveness.registered(node);
    return Optional.of(node);
  }

  /** Reaches the level that the brokers' own default for topics asks for, once all support it. */
  private void raiseLevelOfDefaults() {
    FeatureLevel level = FeatureLevel.ofSettings(context.settings().started());
    if (!level.isReached(context.image()) && level.rejection(context.image()).isEmpty()) {
      context.append(List.of(level.record()));
    }
  }

  private boolean isOver(UUID process, boolean taken) {
    Long askedMs = over.get(process);
    if (askedMs == null) {
      return false;
    }
    if (askedMs == NOT_ASKED) {
      over.put(process, context.nowMs());
    }
    return taken
        || askedMs == NOT_ASKED
        || context.nowMs() - askedMs < context.settings().brokerSilenceMs();
  }

  private void endLifeOf(UUID process) {
    over.put(process, NOT_ASKED);
    if (over.size() > MAX_OVER) {
      over.pollFirstEntry();
    }
  }
}
