package io.dure.server.bootstrap;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.Disk;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.config.Feature;
import io.dure.config.NodeKeys;
import io.dure.net.BrokerSecurity;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.server.config.Config;
import io.dure.server.config.VoterConfig;
import io.dure.server.directory.DataDirectory;
import io.dure.server.directory.MetaProperties;
import io.dure.wire.ListenerAddress;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The identity of this broker: its node ID, cluster, voters and address. It is stored in {@code
 * meta.properties} and sent to other brokers in a {@link PeerHello}. Written by the main thread and
 * readable by any thread.
 */
public final class NodeIdentity {
  private final Disk disk;
  private final UUID process;
  private final List<String> founders;
  private final Optional<String> configuredClusterId;
  private final DataDirectoryHistory dataDirectoryHistory;
  private Optional<NodeIdClaim> claim = Optional.empty();
  private volatile MetaProperties meta;
  private volatile PeerHello hello;

  /**
   * Obtains the node ID from the data directory, the settings, or the cluster being joined. The
   * last case blocks until a member responds, also after an interrupted join.
   *
   * @param directory the path of the data directory, for messages
   * @param process the ID of this incarnation of the broker
   * @param security the settings with which brokers authenticate to each other
   */
  public NodeIdentity(
      Config config, Disk disk, String directory, UUID process, BrokerSecurity security)
      throws ConfigException, InterruptedException {
    this.disk = disk;
    this.process = process;
    this.configuredClusterId = config.clusterId();
    Endpoint listen = config.get(NodeKeys.LISTENERS);
    meta = read(config, directory, listen, security);
    NodeId self = meta.node();
    founders =
        config.voters().map(list -> list.founders(self)).orElse(config.list(NodeKeys.CLUSTER));
    dataDirectoryHistory = ReplicaStates.directoryHistory(disk).with(process);
    hello = helloFrom(listen);
    if (hasUnfinishedJoin(config)) {
      List<Endpoint> members = Membership.addresses(config, Optional.of(meta));
      var renewed = new NodeIdClaim(members, process, listen, security);
      renewed.renew(self, dataDirectoryHistory, directory);
      claim = Optional.of(renewed);
    }
  }

  /**
   * Returns whether an earlier process stored an assigned ID, but stopped before its registration.
   * A directory whose {@code replica-states} is lost differs from this in that it has replicas.
   */
  private boolean hasUnfinishedJoin(Config config) {
    return !config.isGiven(NodeKeys.NODE_ID)
        && founders.isEmpty()
        && (config.isGiven(NodeKeys.JOIN) || !meta.members().isEmpty())
        && meta.cluster().isPresent()
        && !meta.voters().contains(meta.node())
        && dataDirectoryHistory.registeredAt() < 0
        && !PartitionDirectories.mayHoldRecords(disk);
  }

  private MetaProperties read(
      Config config, String directory, Endpoint listen, BrokerSecurity security)
      throws ConfigException, InterruptedException {
    Optional<MetaProperties> found = DataDirectory.owner(disk, directory);
    boolean controllerOnly = config.voters().filter(VoterConfig::isControllerOnly).isPresent();
    boolean given = config.isGiven(NodeKeys.NODE_ID);
    if (found.isPresent()) {
      NodeId owner = found.get().node();
      if (given && owner.value() != config.get(NodeKeys.NODE_ID)) {
        throw new ConfigException(
            ("the data directory %s belongs to broker %d, but this broker was started with ID"
                    + " %d; omit --node, or choose another directory with --data")
                .formatted(directory, owner.value(), config.get(NodeKeys.NODE_ID)));
      }
      MetaProperties stored = found.get();
      if (stored.controllerOnly() && !controllerOnly) {
        stored = stored.withControllerOnly(false);
        stored.write(disk);
      }
      return stored;
    }
    NodeId self;
    if (given) {
      self = new NodeId(config.get(NodeKeys.NODE_ID));
    } else if (config.isGiven(NodeKeys.JOIN)) {
      var free = new NodeIdClaim(Membership.joinAddresses(config), process, listen, security);
      self = free.claim();
      claim = Optional.of(free);
    } else {
      self = Membership.defaultId(config, listen);
    }
    return new MetaProperties(self, Optional.empty(), List.of(), List.of())
        .withControllerOnly(controllerOnly);
  }

  private PeerHello helloFrom(Endpoint address) {
    return new PeerHello(meta.node(), process, meta.cluster(), address, founders, meta.voters())
        .withFeatures(Feature.supported())
        .withMembers(meta.membersById())
        .withHistory(dataDirectoryHistory)
        .withConfiguredClusterId(configuredClusterId);
  }

  public NodeId node() {
    return meta.node();
  }

  public MetaProperties meta() {
    return meta;
  }

  public PeerHello hello() {
    return hello;
  }

  /** Returns the address at which clients and other brokers reach this broker. */
  public Endpoint address() {
    return hello.endpoint();
  }

  /**
   * @param further the client-only listeners
   */
  public void advertise(Endpoint address, List<ListenerAddress> further) {
    hello = helloFrom(address).withListeners(further);
  }

  /** Stores the current cluster information, which is durable on return. */
  public void store(MetaProperties now) {
    if (!now.equals(meta)) {
      meta = now;
      meta.write(disk);
    }
    hello = hello.with(meta.cluster(), meta.voters()).withMembers(meta.membersById());
  }

  /**
   * Closes the connection that reserved the node ID until this broker had its own peer connections.
   */
  public void releaseClaim() {
    claim.ifPresent(NodeIdClaim::release);
  }
}
