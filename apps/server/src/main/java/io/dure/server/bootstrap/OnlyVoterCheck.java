package io.dure.server.bootstrap;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides when a broker may start if its data directory lists it as the only voter. Such a broker
 * needs no other node to commit records. If the directory is a backup from before the cluster grew,
 * the broker would acknowledge records at offsets that the cluster has already used. Only other
 * brokers can detect this: their response to a hello contains an incarnation that the directory
 * does not record.
 *
 * <p>The broker starts when every known address has responded, or when one response shows that the
 * directory is outdated. Otherwise it starts after {@value #GRACE_MS} ms, but if {@code --cluster}
 * or {@code --join} lists other brokers, not before a member of the cluster has responded. A
 * timeout cannot replace that response, because an unreachable cluster may still be running.
 * Addresses that come only from the data directory do not block startup: they may belong to brokers
 * that are permanently lost.
 *
 * <p>Confined to the main thread.
 */
public final class OnlyVoterCheck {
  /** How long to wait for addresses whose response is optional. */
  public static final long GRACE_MS = 2_000;

  private final List<Endpoint> addresses;
  private final boolean requiresMember;
  private final Set<NodeId> members = new HashSet<>();
  private final Set<NodeId> responded = new HashSet<>();
  private boolean outdated;

  /**
   * @param addresses the distinct addresses of other brokers, configured or stored
   * @param requiresMember whether {@code --cluster} or {@code --join} lists another broker
   */
  OnlyVoterCheck(List<Endpoint> addresses, boolean requiresMember) {
    this.addresses = List.copyOf(addresses);
    this.requiresMember = requiresMember;
  }

  /**
   * Called when the hello of {@code peer} shows that it belongs to the cluster and therefore has
   * its metadata.
   */
  void onMember(NodeId peer) {
    members.add(peer);
  }

  /**
   * Called when {@code peer} has responded to this broker's hello, after any call to {@link
   * #onOutdated}.
   */
  public void onResponse(NodeId peer) {
    responded.add(peer);
  }

  /**
   * Called when a peer has seen an incarnation of this broker that did not use this data directory.
   */
  public void onOutdated() {
    outdated = true;
  }

  /** Returns whether the broker waits for a member, however long that takes. */
  public boolean requiresMember() {
    return requiresMember;
  }

  boolean isOutdated() {
    return outdated;
  }

  /** Returns whether the broker may start after waiting for {@code waitedMs}. */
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
            + ": the data directory lists this broker as the only voter, but it may be a backup"
            + " from before the cluster grew. Start one of these brokers or repair the network."
            + " If this broker really is the only voter, restart it without --cluster and"
            + " --join, and without the settings cluster and join in its file"
        : "%s for up to %d ms: this broker is the only voter".formatted(response, GRACE_MS);
  }
}
