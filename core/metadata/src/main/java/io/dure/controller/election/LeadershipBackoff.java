package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Delays the return of leadership to a process that withdraws repeatedly, because each stall of a
 * leader interrupts its writes. The process follows meanwhile, and can win any election.
 */
final class LeadershipBackoff {
  /** The delay after the first and later withdrawals. */
  private static final long[] DELAY_MS = {0, 15_000, 60_000};

  /** After this long in the cluster, a withdrawal counts as the first one again. */
  private static final long STABLE_MS = 120_000;

  /**
   * @param sinceMs the time of the last withdrawal, or of the return from it
   */
  private record Withdrawals(UUID process, int repeats, long sinceMs) {}

  private final ControllerContext context;
  private final Map<NodeId, Withdrawals> withdrawals = new HashMap<>();

  LeadershipBackoff(ControllerContext context) {
    this.context = context;
  }

  void onWithdrawn(NodeId node) {
    int repeats = recent(node).map(it -> Math.min(it.repeats() + 1, DELAY_MS.length - 1)).orElse(0);
    process(node)
        .ifPresent(
            process -> withdrawals.put(node, new Withdrawals(process, repeats, context.nowMs())));
  }

  void onLive(NodeId node) {
    recent(node)
        .ifPresent(it ->
            withdrawals.put(node, new Withdrawals(it.process(), it.repeats(), context.nowMs())));
  }

  boolean isDelayed(NodeId node) {
    return recent(node)
        .filter(it -> context.nowMs() - it.sinceMs() < DELAY_MS[it.repeats()])
        .isPresent();
  }

  private Optional<Withdrawals> recent(NodeId node) {
    return Optional.ofNullable(withdrawals.get(node))
        .filter(it -> context.nowMs() - it.sinceMs() < STABLE_MS)
        .filter(it -> process(node).equals(Optional.of(it.process())));
  }

  private Optional<UUID> process(NodeId node) {
    return context.image().broker(node).map(BrokerImage::process);
  }
}
