package io.dure.server.bootstrap;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides when a broker may start whose data directory says that it is the only voter. Such a
 * broker needs no other node to commit records. If the directory is a copy from before the cluster
 * grew, it would acknowledge records at offsets that the cluster has already used. Only other
 * brokers can detect this: their response to a hello names a process that the directory lacks.
 *
 * <p>The broker starts when every known address has responded, or when one response shows that the
 * directory is outdated. Otherwise it starts after {@value #GRACE_MS} ms, but if {@code --cluster}
 * or {@code --join} name other brokers, not before a member of the cluster has responded. A timeout
 * cannot replace that response, as an unreachable cluster may be running. Addresses that are only
 * remembered do not block the start: they may belong to brokers that are permanently lost.
 *
 * <p>Confined to the main thread.
 */
public final class OnlyVoterCheck {
  /** The wait for addresses whose response is not required. */
  public static final long GRACE_MS = 2_000;

  private final List<Endpoint> addresses;
  private final boolean requiresMember;
  private final Set<NodeId> members = new HashSet<>();
  private final Set<NodeId> responded = new HashSet<>();
  private boolean outdated;

  /**
   * @param addresses the distinct addresses of other brokers, given or remembered
   * @param requiresMember whether {@code --cluster} or {@code --join} name another broker
   */
  OnlyVoterCheck(List<Endpoint> addresses, boolean requiresMember) {
    this.addresses = List.copyOf(addresses);
    this.requiresMember = requiresMember;
  }

  /** The hello of {@code peer} shows that it belongs to the cluster, and so has its metadata. */
  void onMember(NodeId peer) {
    members.add(peer);
  }

  /** {@code peer} has responded to this broker's hello. Follows {@link #onOutdated}, if any. */
  public void onResponse(NodeId peer) {
    responded.add(peer);
  }

  /** A peer knows a process of this broker that did not use this data directory. */
  public void onOutdated() {
    outdated = true;
  }

  boolean isOutdated() {
    return outdated;
  }

  /** Whether the broker may start, {@code waitedMs} after it began to wait. */
  boolean mayStart(long waitedMs) {
    if (outdated || responded.size() >= addresses.size()) {
      return true;
    }
    return waitedMs >= GRACE_MS
        && (!requiresMember || responded.stream().anyMatch(members::contains));
  }

  /** Describes the wait, and how an operator can end it. */
  String describeWait() {
    String response = "a response from " + addresses;
    return requiresMember
        ? response
            + ": the data directory says that this node is the only voter, but it may be a copy from"
            + " before the cluster grew. Start one of these brokers or repair the network. If this"
            + " node really is the only voter, restart it without --cluster and --join"
        : "%s for up to %d ms: this node is the only voter".formatted(response, GRACE_MS);
  }
}
