package io.dure.controller.membership;

import io.dure.base.AdaptiveTimeout;
import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEffect;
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
 * Decides which brokers are live, based on the time of the last message from each. A broker is
 * fenced in the metadata when it times out or is known to have exited, and unfenced when a message
 * from the same process arrives again. The timeout grows for a broker that is repeatedly fenced by
 * mistake.
 */
public final class BrokerLiveness {
  private final ControllerContext context;
  private final Map<NodeId, Long> lastSeenMs = new HashMap<>();
  private final Map<NodeId, AdaptiveTimeout> timeouts = new HashMap<>();
  private long tickMs;

  /**
   * Gives all brokers the full timeout, because a new controller has not received any messages from
   * them yet.
   */
  public BrokerLiveness(ControllerContext context) {
    this.context = context;
    tickMs = context.nowMs();
    context.image().brokers().forEach(broker -> lastSeenMs.put(broker.node(), tickMs));
  }

  /** Records a message from a process, and returns its broker if the message made it live again. */
  public Optional<NodeId> onContact(NodeId node, UUID process) {
    Optional<BrokerImage> broker =
        context.image().broker(node).filter(known -> known.process().equals(process));
    if (broker.isEmpty()) {
      return Optional.empty();
    }
    Long beforeMs = lastSeenMs.put(node, context.nowMs());
    if (broker.get().live()) {
      if (beforeMs != null) {
        timeoutOf(node).recordNearMiss(context.nowMs() - beforeMs - pauseMs(), context.nowMs());
      }
      return Optional.empty();
    }
    context.append(List.of(new MetadataRecord.BrokerUnfenced(node, broker.get().incarnation())));
    timeoutOf(node).recordTimeout(context.nowMs());
    return Optional.of(node);
  }

  void onRegistered(NodeId node) {
    lastSeenMs.put(node, context.nowMs());
  }

  /** Returns whether the broker is live and was seen within its timeout. */
  boolean isResponsive(NodeId node) {
    return context.image().isLive(node) && !isTimedOut(node);
  }

  /**
   * Returns whether the broker was seen within the base timeout, even if its own timeout is
   * currently longer.
   */
  public boolean wasSeenRecently(NodeId node) {
    Long atMs = lastSeenMs.get(node);
    return context.image().isLive(node)
        && (node.equals(context.self())
            || (atMs != null && context.nowMs() - atMs < context.settings().brokerTimeoutMs()));
  }

  /**
   * Fences a broker whose process has exited, and returns it if it was live. The local node is
   * never fenced, regardless of what other nodes report.
   */
  public List<NodeId> onGone(NodeId node) {
    if (node.equals(context.self())) {
      return List.of();
    }
    lastSeenMs.remove(node);
    return context.image().isLive(node) ? fence(List.of(node)) : List.of();
  }

  /** Fences and returns the brokers that have timed out. */
  public List<NodeId> tick() {
    discountPause();
    List<NodeId> silent = new ArrayList<>();
    for (BrokerImage broker : context.image().brokers()) {
      if (broker.live() && !broker.node().equals(context.self()) && isTimedOut(broker.node())) {
        silent.add(broker.node());
        long timeoutMs = timeoutOf(broker.node()).timeoutMs(context.nowMs());
        context.emit(new ControllerEffect.BrokerSilent(broker.node(), timeoutMs));
      }
    }
    return fence(silent);
  }

  private void discountPause() {
    long pauseMs = pauseMs();
    tickMs = context.nowMs();
    if (pauseMs > 0) {
      lastSeenMs.replaceAll((_, atMs) -> Math.min(tickMs, atMs + pauseMs));
    }
  }

  /**
   * Returns how long this process was paused since the last tick, or 0 if the pause was shorter
   * than half the timeout. Messages that the brokers sent during the pause are read late, so the
   * pause does not count against the brokers: it neither fences them nor extends their timeouts.
   */
  private long pauseMs() {
    long sinceTickMs = context.nowMs() - tickMs;
    return sinceTickMs >= context.settings().brokerTimeoutMs() / 2 ? sinceTickMs : 0;
  }

  private boolean isTimedOut(NodeId node) {
    Long atMs = lastSeenMs.get(node);
    return atMs == null || context.nowMs() - atMs >= timeoutOf(node).timeoutMs(context.nowMs());
  }

  private AdaptiveTimeout timeoutOf(NodeId node) {
    ControllerSettings settings = context.settings();
    return timeouts.computeIfAbsent(
        node, _ -> new AdaptiveTimeout(settings.brokerTimeoutMs(), settings.maxTimeoutDoublings()));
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
