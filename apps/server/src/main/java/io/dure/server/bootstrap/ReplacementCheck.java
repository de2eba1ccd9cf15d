package io.dure.server.bootstrap;

import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Distinguishes a voter that has lost its disk from a founder of another cluster that has the same
 * node ID and a stale address in its list. Neither has a cluster ID, so only their settings differ.
 */
public final class ReplacementCheck {
  private ReplacementCheck() {}

  /**
   * Returns why {@code peer} may not take the place of a voter, or empty if it may or does not try
   * to.
   *
   * @param members the addresses that the other members have last advertised
   */
  public static Optional<String> rejection(PeerHello self, List<String> members, PeerHello peer) {
    // A voter list with IDs is sent without its addresses.
    List<String> listed = peer.founders().stream().filter(it -> it.contains(":")).toList();
    boolean replacesVoter =
        self.cluster().isPresent()
            && peer.cluster().isEmpty()
            && self.voters().contains(peer.node());
    boolean namesCluster =
        peer.configuredClusterId().isPresent()
            && peer.configuredClusterId().equals(self.configuredClusterId());
    if (!replacesVoter || namesCluster || listed.size() < 2) {
      return Optional.empty();
    }
    Set<String> known =
        Stream.of(members, self.founders(), List.of(self.endpoint().toString()))
            .flatMap(List::stream)
            .map(ReplacementCheck::addressOf)
            .collect(Collectors.toSet());
    long matches = listed.stream().map(ReplacementCheck::addressOf).filter(known::contains).count();
    if (known.contains(addressOf(peer.endpoint().toString())) || 2 * matches > listed.size() - 1) {
      return Optional.empty();
    }
    return Optional.of(
        ("broker %d at %s has an empty data directory and lists the founding members %s, but has"
                + " reached broker %d at %s, whose cluster has other addresses; correct the list, or,"
                + " to replace broker %1$d of that cluster, start it with --node %1$d --join %5$s"
                + " instead of the list")
            .formatted(
                peer.node().value(),
                peer.endpoint(),
                String.join(",", listed),
                self.node().value(),
                self.endpoint()));
  }

  /** Removes the node ID, and the differences in spelling that need no name lookup. */
  private static String addressOf(String entry) {
    return entry
        .substring(entry.indexOf('@') + 1)
        .toLowerCase(Locale.ROOT)
        .replaceFirst("^localhost:", "127.0.0.1:");
  }
}
