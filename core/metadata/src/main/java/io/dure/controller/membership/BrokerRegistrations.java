package io.dure.controller.membership;

import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.FeatureMismatch;
import io.dure.metadata.MetadataRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Registers broker processes. Each process gets a unique incarnation, and a node ID belongs to only
 * one live process.
 */
public final class BrokerRegistrations {
  private static final int MAX_REPLACED = 1_000;

  private final ControllerContext context;
  private final BrokerLiveness liveness;

  private static final long NO_REQUEST = -1;

  /**
   * Replaced processes, with the time of their first registration request after the replacement.
   * The replacement may itself have been caused by a delayed request, so a process that keeps
   * retrying while no other process is seen under its ID is registered again.
   */
  private final LinkedHashMap<UUID, Long> replaced = new LinkedHashMap<>();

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
      // A duplicate request. It may be delayed, so it does not prove that the process is alive.
      return Optional.empty();
    }
    Optional<FeatureMismatch> mismatch =
        FeatureMismatch.between(context.image().features(), request.features());
    if (mismatch.isPresent()) {
      context.rejectRegistration(
          node, request.process(), mismatch.get().message(node, request.endpoint()));
      return Optional.empty();
    }
    // This process is the only one with the local node ID, so any other process registered under it
    // has exited.
    boolean taken = !node.equals(context.self()) && liveness.isResponsive(node);
    if (checkReplaced(request.process(), taken)) {
      context.rejectRegistration(
          node,
          request.process(),
          "another process has replaced this one as broker "
              + node.value()
              + "; restart this process");
      return Optional.empty();
    }
    replaced.remove(request.process());
    if (known.isPresent() && taken) {
      context.rejectRegistration(
          node,
          request.process(),
          "broker ID "
              + node.value()
              + " is in use by a live process at "
              + known.get().endpoint()
              + "; stop that process or start this one with a different --node ID");
      return Optional.empty();
    }
    known.map(BrokerImage::process).ifPresent(this::markReplaced);
    context.flush();
    // A node that hosts replicas remains a broker, because clients must be able to reach it.
    boolean controllerOnly = request.controllerOnly() && context.loads().replicaCount(node) == 0;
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
    liveness.onRegistered(node);
    return Optional.of(node);
  }

  private boolean checkReplaced(UUID process, boolean taken) {
    Long requestedMs = replaced.get(process);
    if (requestedMs == null) {
      return false;
    }
    if (requestedMs == NO_REQUEST) {
      replaced.put(process, context.nowMs());
    }
    return taken
        || requestedMs == NO_REQUEST
        || context.nowMs() - requestedMs < context.settings().brokerTimeoutMs();
  }

  private void markReplaced(UUID process) {
    replaced.put(process, NO_REQUEST);
    if (replaced.size() > MAX_REPLACED) {
      replaced.pollFirstEntry();
    }
  }
}
