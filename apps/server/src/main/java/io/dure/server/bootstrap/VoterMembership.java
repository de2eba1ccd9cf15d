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
 * cluster of the first member that it contacts. If there is no such member, the listed voters
 * create a cluster once each has contacted all the others on the inter-broker listener. Confined to
 * the main thread.
 *
 * <p>An unlisted node never founds a cluster. A sole new voter first waits 1.5 s, so that running
 * members can reach it if it has lost its directory. If none is running and it has no directory
 * record, it founds a new cluster, and stops when a former member connects. A voter's listener may
 * not be more secure than the inter-broker listener. If a controller-only node has no other
 * listener, it must use the brokers' security protocol.
 *
 * <p>Without {@code --cluster} and {@code --join}, {@code controller.quorum.voters} applies or,
 * failing that, {@code controller.quorum.bootstrap.servers}. A node with {@code
 * process.roles=controller} hosts no replicas and is not advertised, unless its directory has
 * belonged to a broker.
 */
final class VoterMembership implements VoterSource {
  /**
   * How long a new sole voter waits before it creates a cluster. If it has merely lost its data
   * directory, the other members connect to it within this time.
   */
  static final long ONLY_VOTER_WAIT_MS = 1_500;

  private final VoterConfig config;
  private final NodeId self;

  /** The node ID of each entry, as listed or as reported at its address. */
  private final Map<Voter, NodeId> ids = new HashMap<>();

  private final Map<Voter, String> failures = new HashMap<>();
  private final Set<NodeId> contacted = new HashSet<>();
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
  public boolean onHello(PeerHello peer) throws ConfigException {
    if (voters.isPresent()) {
      return false;
    }
    if (peer.cluster().isPresent() && !peer.voters().isEmpty()) {
      checkSameList(peer);
      voters = Optional.of(peer.voters());
      return true;
    }
    if (!peer.founders().isEmpty()) {
      contacted.add(peer.node());
    }
    return formClusterIfComplete();
  }

  /**
   * Compares the voter list with that of an existing cluster's member. Two new founders compare
   * their lists in the handshake instead.
   */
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
          ("%s lists the voters %s on this broker, but %s on broker %d at %s; use the same"
                  + " list on all brokers, or join that cluster by setting its list and"
                  + " process.roles=broker")
              .formatted(config.key(), own, other, member.node().value(), member.endpoint()));
    }
  }

  /**
   * Records the node ID reported at a voter address. Returns true if the voters have just become
   * known.
   */
  boolean onLocated(Voter voter, NodeId node) throws ConfigException {
    if (voters.isPresent()) {
      return false;
    }
    failures.remove(voter);
    if (voter.id().filter(listed -> !listed.equals(node)).isPresent()) {
      throw new ConfigException(
          ("%s lists %s, but broker %d listens on that address; correct the list or the"
                  + " node.id of that broker")
              .formatted(config.key(), voter, node.value()));
    }
    ids.put(voter, node);
    if (Set.copyOf(ids.values()).size() < ids.size()) {
      throw new ConfigException(
          ("broker %d responds at two addresses in %s; list each broker once and give each a"
                  + " unique node.id")
              .formatted(node.value(), config.key()));
    }
    return formClusterIfComplete();
  }

  /** Records why a voter address did not respond, for {@link #waitsFor}. */
  void onUnreachable(Voter voter, String reason) {
    failures.put(voter, reason);
  }

  /**
   * Ends a sole voter's wait for members of an existing cluster. Returns true if the voters have
   * just become known.
   */
  boolean onNoMemberConnected() {
    waitedForMembers = true;
    return voters.isEmpty() && formClusterIfComplete();
  }

  private boolean formClusterIfComplete() {
    var founders = new TreeSet<>(ids.values());
    boolean complete =
        config.mayBeFounder(self)
            && ids.size() == config.voters().size()
            && founders.contains(self)
            && founders.stream().allMatch(node -> node.equals(self) || contacted.contains(node))
            && (founders.size() > 1 || waitedForMembers);
    if (complete) {
      voters = Optional.of(List.copyOf(founders));
    }
    return complete;
  }

  @Override
  public int fatalRejections() {
    return voters.isEmpty() && config.mayBeFounder(self) ? 1 : config.voters().size() / 2 + 1;
  }

  @Override
  public String waitsFor() {
    List<String> missing =
        config.voters().stream()
            .filter(voter -> !self.equals(ids.get(voter)) && !contacted.contains(ids.get(voter)))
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
