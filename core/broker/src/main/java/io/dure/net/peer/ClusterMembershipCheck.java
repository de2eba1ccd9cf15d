package io.dure.net.peer;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.ClusterIds;
import io.dure.wire.PeerHello;
import java.util.HashSet;
import java.util.Optional;

/**
 * Checks whether two brokers can be members of the same cluster, based only on their hello
 * messages.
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
    boolean bothAreFounders =
        one.cluster().isEmpty()
            && other.cluster().isEmpty()
            && !one.founders().isEmpty()
            && !other.founders().isEmpty();
    if (bothAreFounders && !new HashSet<>(one.founders()).equals(new HashSet<>(other.founders()))) {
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

  private static String name(PeerHello node) {
    return "broker " + node.node().value() + " (" + node.endpoint() + ")";
  }
}
