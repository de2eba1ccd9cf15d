package io.dure.net.peer;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.ClusterIds;
import io.dure.wire.PeerHello;
import java.util.HashSet;
import java.util.Optional;

/**
 * Checks whether two brokers can be members of the same cluster, based only on their hello
 * messages.
 *
 * <p>A founder with an empty directory and the ID of a member has either lost its disk, or belongs
 * to another cluster and has a stale address in its list. It takes the member's place only if it
 * advertises that member's address, or if both have the same {@code cluster.id}. Each hello lists
 * the members' addresses, so both sides of a connection apply this rule. A node with {@code --join}
 * may have any address.
 */
final class ClusterMembershipCheck {
  private ClusterMembershipCheck() {}

  /** Returns the reason they cannot, identifying both brokers, or empty if they can. */
  static Optional<String> rejection(PeerHello one, PeerHello other) {
    Optional<String> mismatch = one.versions().mismatch(other.versions());
    if (mismatch.isPresent()) {
      return Optional.of("%s and %s have %s".formatted(name(one), name(other), mismatch.get()));
    }
    if (one.node().equals(other.node())) {
      return Optional.of(
          ("broker ID %d is used by two brokers, at %s and %s; start one of them with a"
                  + " different --node and its own --data directory")
              .formatted(one.node().value(), one.endpoint(), other.endpoint()));
    }
    if (one.cluster().isPresent() && other.cluster().isPresent()) {
      return one.cluster().equals(other.cluster())
          ? Optional.empty()
          : Optional.of(
              ("%s belongs to cluster %s, but %s belongs to cluster %s; specify members of the"
                      + " broker's own cluster, or start it with an empty --data directory to join"
                      + " another cluster; if the metadata was recovered without it, make it"
                      + " follow the recovered metadata ("
                      + DURE
                      + " recover-metadata --help)")
                  .formatted(
                      name(one),
                      ClusterIds.text(one.cluster().get()),
                      name(other),
                      ClusterIds.text(other.cluster().get())));
    }
    Optional<String> oneId = one.configuredClusterId();
    Optional<String> otherId = other.configuredClusterId();
    if (oneId.isPresent() && otherId.isPresent() && !oneId.equals(otherId)) {
      return Optional.of(
          ("%s is configured with cluster ID %s, but %s is configured with %s; set the same"
                  + " CLUSTER_ID (cluster.id) on all brokers of a cluster")
              .formatted(name(one), oneId.get(), name(other), otherId.get()));
    }
    if (one.cluster().isPresent()) {
      return newcomerRejection(one, other);
    }
    if (other.cluster().isPresent()) {
      return newcomerRejection(other, one);
    }
    boolean bothAreFounders = !one.founders().isEmpty() && !other.founders().isEmpty();
    if (bothAreFounders && !haveSameFounders(one, other)) {
      return Optional.of(
          ("the founding members differ: %s was started with %s, but %s was started with %s;"
                  + " specify the same list in --cluster or controller.quorum.voters on all founding"
                  + " brokers")
              .formatted(
                  name(one),
                  String.join(",", one.founders()),
                  name(other),
                  String.join(",", other.founders())));
    }
    return Optional.empty();
  }

  /**
   * Decides about a broker without a cluster. A founder with the ID of a member has either lost its
   * disk, or belongs to another cluster and has a stale address in its list. It takes the member's
   * place only at the member's address, or if its settings name the cluster.
   */
  private static Optional<String> newcomerRejection(PeerHello member, PeerHello newcomer) {
    String remedy =
        "to make it broker %d of that cluster, start it with an empty directory and --node %1$d --join %s"
            .formatted(newcomer.node().value(), member.endpoint());
    if (newcomer.isOnlyFounder()) {
      return Optional.of(
          "%s is founding a cluster of its own, but %s belongs to an existing one; %s"
              .formatted(name(newcomer), name(member), remedy));
    }
    boolean joins = newcomer.founders().isEmpty();
    boolean namesCluster =
        newcomer.configuredClusterId().isPresent()
            && newcomer.configuredClusterId().equals(member.configuredClusterId());
    if (joins || namesCluster || member.lists(newcomer) || isUnregistered(member, newcomer)) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s has an empty data directory and lists the founding members %s, but has reached %s,"
                + " whose cluster has no broker with this ID at this address; correct the list, or,"
                + " %s instead of the list")
            .formatted(
                name(newcomer), String.join(",", newcomer.founders()), name(member), remedy));
  }

  /**
   * Returns whether the member has no address to compare, because the founding is still in progress
   * or the member has not received the metadata yet.
   */
  private static boolean isUnregistered(PeerHello member, PeerHello founder) {
    return member.members().isEmpty()
        || (!member.members().containsKey(founder.node()) && haveSameFounders(member, founder));
  }

  private static boolean haveSameFounders(PeerHello one, PeerHello other) {
    return new HashSet<>(one.founders()).equals(new HashSet<>(other.founders()));
  }

  private static String name(PeerHello node) {
    return "broker " + node.node().value() + " (" + node.endpoint() + ")";
  }
}
