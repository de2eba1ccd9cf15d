package io.dure.controller.membership;

import io.dure.base.AdaptiveTimeout;
import io.dure.base.NodeId;
import io.dure.controller.api.ControllerSettings;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides which brokers are live, by the time of the last message from each. A broker is fenced in
 * the metadata when it was silent for too long or is known to have ended, and unfenced when the
 * same process is heard again. The timeout of a broker that is fenced by mistake again and again
 * grows.
 */
public final class BrokerLiveness {
  private final ControllerContext context;
  private final Map<NodeId, Long> heardMs = new HashMap<>();
  private final Map<NodeId, AdaptiveTimeout> patience = new HashMap<>();
  private long tickMs;

  /** Gives all brokers the full timeout, as a new controller has heard none of them yet. */
  public BrokerLiveness(ControllerContext context) {
    this.context = context;
    tickMs = context.nowMs();
    context.image().brokers().forEach(broker -> heardMs.put(broker.node(), tickMs));
  }

  /** Records that a process was heard, and returns its broker if that made it live again. */
  public Optional<NodeId> onHeard(NodeId node, UUID process) {
    Optional<BrokerImage> broker =
        context.image().broker(node).filter(known -> known.process().equals(process));
    if (broker.isEmpty()) {
      return Optional.empty();
    }
    Long beforeMs = heardMs.put(node, context.nowMs());
    if (broker.get().live()) {
      if (beforeMs != null) {
        patienceWith(node).outlasted(context.nowMs() - beforeMs - pauseMs(), context.nowMs());
      }
      return Optional.empty();
    }
    context.append(List.of(new MetadataRecord.BrokerUnfenced(node, broker.get().incarnation())));
    patienceWith(node).tried(context.nowMs());
    return Optional.of(node);
  }

  void registered(NodeId node) {
    heardMs.put(node, context.nowMs());
  }

  /** Whether the broker is live and has been heard within its timeout. */
  boolean isHeard(NodeId node) {
    return context.image().isLive(node) && !isSilent(node);
  }

  /**
   * Whether the broker has been heard within the usual timeout, even if its own timeout is longer
   * now.
   */
  public boolean isHeardLately(NodeId node) {
    Long atMs = heardMs.get(node);
    return context.image().isLive(node)
        && (node.equals(context.self())
            || (atMs != null && context.nowMs() - atMs < context.settings().brokerSilenceMs()));
  }

  /**
   * Fences a broker whose process has ended, and returns it if it was live. This node itself is
   * never fenced, whatever others report.
   */
  public List<NodeId> onGone(NodeId node) {
    if (node.equals(context.self())) {
      return List.of();
    }
    heardMs.remove(node);
    return context.image().isLive(node) ? fence(List.of(node)) : List.of();
  }

  /** Fences the brokers that were silent for too long, and returns them. */
  public List<NodeId> tick() {
    forgivePause();
    List<NodeId> silent = new ArrayList<>();
    for (BrokerImage broker : context.image().brokers()) {
      if (broker.live() && !broker.node().equals(context.self()) && isSilent(broker.node())) {
        silent.add(broker.node());
      }
    }
    return fence(silent);
  }

  private void forgivePause() {
    long pauseMs = pauseMs();
    tickMs = context.nowMs();
    if (pauseMs > 0) {
      heardMs.replaceAll((_, atMs) -> Math.min(tickMs, atMs + pauseMs));
    }
  }

  /**
   * How long this process was paused since the last tick; 0 if for less than half the timeout.
   * Messages that the brokers sent meanwhile are read late, so the pause does not count as their
   * silence: it neither fences them nor makes their timeouts longer.
   */
  private long pauseMs() {
    long sinceTickMs = context.nowMs() - tickMs;
    return sinceTickMs >= context.settings().brokerSilenceMs() / 2 ? sinceTickMs : 0;
  }

  private boolean isSilent(NodeId node) {
    Long atMs = heardMs.get(node);
    return atMs == null || context.nowMs() - atMs >= patienceWith(node).waitMs(context.nowMs());
  }

  private AdaptiveTimeout patienceWith(NodeId node) {
    ControllerSettings settings = context.settings();
    return patience.computeIfAbsent(
        node, _ -> new AdaptiveTimeout(settings.brokerSilenceMs(), settings.silenceDoublings()));
  }

  private List<NodeId> fence(List<NodeId> nodes) {
    List<MetadataRecord> records = new ArrayList<>();
    for (NodeId node : nodes) {
      context
          .image()
          .broker(node)
          .ifPresent(
              broker -> records.add(new MetadataRecord.BrokerFenced(node, broker.incarnation())));
    }
    context.append(records);
    return nodes;
  }
}
