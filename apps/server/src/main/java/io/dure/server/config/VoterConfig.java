package io.dure.server.config;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The controller quorum as described by Kafka's settings.
 *
 * @param key the setting that lists the voters, for messages
 * @param voters the voters; either all or none of them have an ID
 * @param roles the roles of this node; empty if {@code process.roles} is not set
 * @param listener empty if {@code controller.listener.names} is not set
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
   * Returns the entry that is known to be this node. An address without an ID may also be this node
   * under another name, which can be detected only by connecting to it.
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

  /** Returns whether this node may be a founder. Any other node joins the voters' cluster. */
  public boolean mayBeFounder(NodeId self) {
    return hasIds() ? entryOf(self).isPresent() : !isBrokerOnly();
  }

  /** Returns whether the list contains a node that is not known to be this node. */
  public boolean listsOtherNodes(NodeId self) {
    return voters.size() > 1 || entryOf(self).isEmpty();
  }

  /**
   * Returns the founders as this node lists them in its hello. Nodes may use different host names
   * for a voter, so a voter with an ID is listed by ID only.
   */
  public List<String> founders(NodeId self) {
    return mayBeFounder(self)
        ? voters.stream()
            .map(voter -> voter.id().map(id -> "" + id.value()).orElse(voter.toString()))
            .toList()
        : List.of();
  }

  /** Returns the node ID for a new node without {@code node.id}. */
  public NodeId defaultId() throws ConfigException {
    if (voters.size() > 1 || isBrokerOnly()) {
      throw new ConfigException(
          "%s describes a multi-broker cluster; give each broker a unique node.id".formatted(key));
    }
    return voters.getFirst().id().orElse(new NodeId(1));
  }

  /** Rejects a new node whose roles contradict the voter list, as Kafka does. */
  public void checkRoles(NodeId self) throws ConfigException {
    if (!hasIds()) {
      return;
    }
    boolean listed = entryOf(self).isPresent();
    if (listed && isBrokerOnly()) {
      throw new ConfigException(
          ("broker %d has process.roles=broker but is listed in %s; add the controller role,"
                  + " or choose another node.id")
              .formatted(self.value(), key));
    }
    if (!listed && roles.contains(Role.CONTROLLER)) {
      throw new ConfigException(
          ("broker %d has the controller role, but %s lists only %s; correct node.id or the"
                  + " list, or set process.roles=broker to join these voters")
              .formatted(self.value(), key, voters));
    }
  }
}
