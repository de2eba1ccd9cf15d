package io.dure.server.config;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The controller quorum as Kafka's settings describe it.
 *
 * @param key the setting that lists the voters, for messages
 * @param voters all with an id, or all without
 * @param roles of this node; empty if {@code process.roles} is not given
 * @param listener empty if {@code controller.listener.names} is not given
 */
public record VoterConfig(
    String key,
    List<Voter> voters,
    Set<Role> roles,
    Optional<ControllerListenerSettings> listener) {

  /** A value of {@code process.roles}. */
  enum Role {
    BROKER,
    CONTROLLER
  }

  /** An entry of the voter list. */
  public record Voter(Optional<NodeId> id, Endpoint address) {
    boolean conflictsWith(Voter other) {
      return address.equals(other.address) || (id.isPresent() && id.equals(other.id));
    }

    @Override
    public String toString() {
      return id.map(node -> node.value() + "@").orElse("") + address;
    }
  }

  private static final Set<String> LOCAL_HOSTS = Set.of("localhost", "127.0.0.1", "::1", "0.0.0.0");

  public VoterConfig {
    voters = List.copyOf(voters);
    roles = Set.copyOf(roles);
  }

  public boolean isControllerOnly() {
    return roles.equals(Set.of(Role.CONTROLLER));
  }

  private boolean isBrokerOnly() {
    return roles.equals(Set.of(Role.BROKER));
  }

  public boolean hasIds() {
    return voters.getFirst().id().isPresent();
  }

  /**
   * The entry that is known to be this node's. An address without an id may also be this node's
   * under another name, which only a connection to it shows.
   */
  public Optional<Voter> entryOf(NodeId self) {
    return voters.stream()
        .filter(voter -> voter.id().map(self::equals).orElseGet(() -> isOwn(voter.address())))
        .findFirst();
  }

  private boolean isOwn(Endpoint address) {
    if (isBrokerOnly()) {
      return false;
    }
    boolean local = LOCAL_HOSTS.contains(address.host());
    Optional<Endpoint> bound = listener.flatMap(ControllerListenerSettings::address);
    if (bound.isEmpty()) {
      return local && voters.size() == 1 && roles.contains(Role.CONTROLLER);
    }
    boolean everywhere = bound.get().host().equals("0.0.0.0");
    return bound.get().equals(address)
        || (local && everywhere && bound.get().port() == address.port())
        || listener.flatMap(ControllerListenerSettings::advertised).equals(Optional.of(address));
  }

  /** Whether this node may be a founder. Any other node joins the cluster of the voters. */
  public boolean mayFound(NodeId self) {
    return hasIds() ? entryOf(self).isPresent() : !isBrokerOnly();
  }

  /** Whether the list names a node that is not known to be this one. */
  public boolean namesOthers(NodeId self) {
    return voters.size() > 1 || entryOf(self).isEmpty();
  }

  /**
   * The founders as this node states them in its hello. Nodes may know a voter by different host
   * names, so a voter with an id is stated by its id alone.
   */
  public List<String> founders(NodeId self) {
    return mayFound(self)
        ? voters.stream()
            .map(voter -> voter.id().map(id -> "" + id.value()).orElse(voter.toString()))
            .toList()
        : List.of();
  }

  /** The node id of a new node without {@code node.id}. */
  public NodeId defaultId() throws ConfigException {
    if (voters.size() > 1 || isBrokerOnly()) {
      throw new ConfigException(
          "%s describes a cluster of several nodes; give each node its own node.id".formatted(key));
    }
    return voters.getFirst().id().orElse(new NodeId(1));
  }

  /** Rejects roles of a new node that contradict the voter list, as Kafka does. */
  public void checkRoles(NodeId self) throws ConfigException {
    if (!hasIds()) {
      return;
    }
    boolean listed = entryOf(self).isPresent();
    if (listed && isBrokerOnly()) {
      throw new ConfigException(
          "node %d has process.roles=broker, but %s lists it; add the role controller, or choose another node.id"
              .formatted(self.value(), key));
    }
    if (!listed && roles.contains(Role.CONTROLLER)) {
      throw new ConfigException(
          "node %d has the role controller, but %s lists only %s; correct node.id or the list, or set process.roles=broker to join these voters"
              .formatted(self.value(), key, voters));
    }
  }

  /**
   * The addresses at which nodes of earlier releases expect each other: the host of each voter,
   * with the port of this node's inter-broker listener. Such nodes do not listen at their voter
   * address. Empty unless there are several voters, each on its own host.
   */
  public List<Voter> ofEarlierReleases(int interBrokerPort) {
    long hosts = voters.stream().map(voter -> voter.address().host()).distinct().count();
    return hosts < 2 || hosts < voters.size()
        ? List.of()
        : voters.stream()
            .map(each -> new Voter(each.id(), new Endpoint(each.address().host(), interBrokerPort)))
            .toList();
  }
}
