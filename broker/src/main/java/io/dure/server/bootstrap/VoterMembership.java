package io.dure.server.bootstrap;

import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.server.config.VoterConfig;
import io.dure.server.config.VoterConfig.Voter;
import io.dure.server.directory.MetaProperties;
import io.dure.wire.PeerHello;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Determines the voters of a node that is configured with Kafka's voter list. A new node joins the
 * cluster of the first member that it meets. If there is none, the listed voters found a cluster
 * once each has met all the others on the inter-broker listener. Confined to the main thread.
 */
final class VoterMembership implements VoterSource {
  /**
   * How long a new only voter waits before it founds a cluster. It may have lost its data
   * directory; the other members then connect to it within this time.
   */
  static final long ONLY_VOTER_WAIT_MS = 1_500;

  private final VoterConfig config;
  private final NodeId self;

  /** The node id of each entry, as listed or as reported at its address. */
  private final Map<Voter, NodeId> ids = new HashMap<>();

  private final Map<Voter, String> failures = new HashMap<>();
  private final Set<NodeId> met = new HashSet<>();
  private boolean waitedForMembers;
  private Optional<List<NodeId>> voters;

  VoterMembership(VoterConfig config, MetaProperties meta) throws ConfigException {
    this.config = config;
    this.self = meta.node();
    this.voters = Optional.of(meta.voters()).filter(stored -> !stored.isEmpty());
    if (voters.isEmpty()) {
      config.checkRoles(self);
    }
    config.voters().forEach(voter -> voter.id().ifPresent(id -> ids.put(voter, id)));
    config.entryOf(self).ifPresent(own -> ids.put(own, self));
  }

  @Override
  public Optional<List<NodeId>> voters() {
    return voters;
  }

  @Override
  public boolean onMet(PeerHello peer) throws ConfigException {
    if (voters.isPresent()) {
      return false;
    }
    if (peer.cluster().isPresent() && !peer.voters().isEmpty()) {
      checkSameList(peer);
      voters = Optional.of(peer.voters());
      return true;
    }
    if (!peer.founders().isEmpty()) {
      met.add(peer.node());
    }
    return foundIfComplete();
  }

  /** Two new founders compare their lists in the handshake; this covers a founded cluster. */
  private void checkSameList(PeerHello member) throws ConfigException {
    List<String> own = config.founders(self);
    List<String> other = member.founders();
    boolean comparable =
        config.hasIds()
            && !own.isEmpty()
            && !other.isEmpty()
            && other.stream().noneMatch(entry -> entry.contains(":"));
    if (comparable && !Set.copyOf(own).equals(Set.copyOf(other))) {
      throw new ConfigException(
          "%s lists the nodes %s here, but %s on node %d at %s; give all nodes the same list, or set process.roles=broker and that list to join its cluster"
              .formatted(config.key(), own, other, member.node().value(), member.endpoint()));
    }
  }

  /**
   * Takes the node id that was reported at a voter address. Returns true if the voters are known
   * now and were not before.
   */
  boolean onLocated(Voter voter, NodeId node) throws ConfigException {
    if (voters.isPresent()) {
      return false;
    }
    failures.remove(voter);
    if (voter.id().filter(listed -> !listed.equals(node)).isPresent()) {
      throw new ConfigException(
          "%s lists %s, but node %d listens at that address; correct the list or the node.id of that node"
              .formatted(config.key(), voter, node.value()));
    }
    ids.put(voter, node);
    if (Set.copyOf(ids.values()).size() < ids.size()) {
      throw new ConfigException(
          "node %d responds at two addresses of %s; list each node once, and give each its own node.id"
              .formatted(node.value(), config.key()));
    }
    return foundIfComplete();
  }

  /** Records why a voter address did not respond, for {@link #waitsFor}. */
  void onUnreachable(Voter voter, String reason) {
    failures.put(voter, reason);
  }

  /**
   * Ends the wait of an only voter for members of an existing cluster. Returns true if the voters
   * are known now and were not before.
   */
  boolean onNoMemberConnected() {
    waitedForMembers = true;
    return voters.isEmpty() && foundIfComplete();
  }

  private boolean foundIfComplete() {
    var founders = new TreeSet<>(ids.values());
    boolean complete =
        config.mayFound(self)
            && ids.size() == config.voters().size()
            && founders.contains(self)
            && founders.stream().allMatch(node -> node.equals(self) || met.contains(node))
            && (founders.size() > 1 || waitedForMembers);
    if (complete) {
      voters = Optional.of(List.copyOf(founders));
    }
    return complete;
  }

  @Override
  public int fatalRejections() {
    return voters.isEmpty() && config.mayFound(self) ? 1 : config.voters().size() / 2 + 1;
  }

  @Override
  public String waitsFor() {
    List<String> missing =
        config.voters().stream()
            .filter(voter -> !self.equals(ids.get(voter)) && !met.contains(ids.get(voter)))
            .map(voter ->
                "%s (%s)"
                    .formatted(
                        voter,
                        failures.getOrDefault(voter, "no connection to its inter-broker listener")))
            .toList();
    return missing.isEmpty()
        ? "the voters %s to form the cluster".formatted(config.voters())
        : "the voters " + String.join(", ", missing);
  }
}
