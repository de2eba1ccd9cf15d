package io.dure.net;

import static io.dure.base.ProgramName.DURE;

import io.dure.wire.PeerHello;
import java.util.HashSet;
import java.util.Optional;

/** Checks, by their hellos alone, whether two brokers can be members of one cluster. */
final class ClusterMembershipCheck {
  private ClusterMembershipCheck() {}

  /** Returns why they cannot, naming both; empty if they can. */
  static Optional<String> objection(PeerHello one, PeerHello other) {
    if (one.node().equals(other.node())) {
      return Optional.of(
          "node id %d is used by two nodes, at %s and at %s; give one of them another --node and a --data folder of its own"
              .formatted(one.node().value(), one.endpoint(), other.endpoint()));
    }
    if (one.cluster().isPresent() && other.cluster().isPresent()) {
      return one.cluster().equals(other.cluster())
          ? Optional.empty()
          : Optional.of(
              ("%s belongs to cluster %s, but %s to cluster %s; name members of its own cluster, or start it with an empty --data folder to have it join another; if the metadata were recovered without it, have it follow ("
                      + DURE
                      + " recover-metadata --help)")
                  .formatted(name(one), one.cluster().get(), name(other), other.cluster().get()));
    }
    Optional<String> oneId = one.configuredClusterId();
    Optional<String> otherId = other.configuredClusterId();
    if (oneId.isPresent() && otherId.isPresent() && !oneId.equals(otherId)) {
      return Optional.of(
          "%s is configured with the cluster id %s, but %s with %s; give all nodes of a cluster the same CLUSTER_ID (cluster.id)"
              .formatted(name(one), oneId.get(), name(other), otherId.get()));
    }
    boolean bothAreFounders =
        one.cluster().isEmpty()
            && other.cluster().isEmpty()
            && !one.founders().isEmpty()
            && !other.founders().isEmpty();
    if (bothAreFounders && !new HashSet<>(one.founders()).equals(new HashSet<>(other.founders()))) {
      return Optional.of(
          "the founding members differ: %s was started with %s, but %s with %s; give all founders the same list in --cluster or controller.quorum.voters"
              .formatted(
                  name(one),
                  String.join(",", one.founders()),
                  name(other),
                  String.join(",", other.founders())));
    }
    return Optional.empty();
  }

  private static String name(PeerHello node) {
    return "node " + node.node().value() + " (" + node.endpoint() + ")";
  }
}
