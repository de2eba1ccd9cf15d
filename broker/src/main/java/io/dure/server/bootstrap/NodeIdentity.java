package io.dure.server.bootstrap;

import io.dure.base.DataFolderHistory;
import io.dure.base.Disk;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.metadata.Feature;
import io.dure.net.BrokerSecurity;
import io.dure.runtime.Node;
import io.dure.server.config.Config;
import io.dure.server.config.VoterConfig;
import io.dure.server.directory.DataFolder;
import io.dure.server.directory.MetaProperties;
import io.dure.wire.ListenerAddress;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Who this broker is: its node id, cluster, voters and address. Stored in {@code meta.properties},
 * and told to other brokers in a {@link PeerHello}. Changed by the main thread; readable by all.
 */
public final class NodeIdentity {
  private final Disk disk;
  private final UUID process;
  private final List<String> founders;
  private final Optional<String> configuredClusterId;
  private final DataFolderHistory dataFolderHistory;
  private Optional<NodeIdClaim> claim = Optional.empty();
  private volatile MetaProperties meta;
  private volatile PeerHello hello;

  /**
   * Takes the node id from the data folder, from the settings, or from the cluster to be joined;
   * the latter may take as long as no member answers.
   *
   * @param folder the path of the data folder, for messages
   * @param process identifies this run of the broker
   * @param security how brokers prove to each other that they are some
   */
  public NodeIdentity(
      Config config, Disk disk, String folder, UUID process, BrokerSecurity security)
      throws ConfigException, InterruptedException {
    this.disk = disk;
    this.process = process;
    this.configuredClusterId = config.clusterId();
    Endpoint listen = config.get(NodeKeys.LISTENERS);
    meta = read(config, folder, listen, security);
    NodeId self = meta.node();
    founders =
        config.voters().map(list -> list.founders(self)).orElse(config.list(NodeKeys.CLUSTER));
    dataFolderHistory = Node.lives(disk).and(process);
    hello = helloFrom(listen);
  }

  private MetaProperties read(
      Config config, String folder, Endpoint listen, BrokerSecurity security)
      throws ConfigException, InterruptedException {
    Optional<MetaProperties> found = DataFolder.owner(disk, folder);
    boolean controllerOnly = config.voters().filter(VoterConfig::isControllerOnly).isPresent();
    boolean given = config.isGiven(NodeKeys.NODE_ID);
    if (found.isPresent()) {
      NodeId owner = found.get().node();
      if (given && owner.value() != config.get(NodeKeys.NODE_ID)) {
        throw new ConfigException(
            "the data folder %s belongs to node %d, but this node was started as node %d; leave --node away, or choose another folder with --data"
                .formatted(folder, owner.value(), config.get(NodeKeys.NODE_ID)));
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
      var free = new NodeIdClaim(Membership.joined(config), process, listen, security);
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
        .supporting(Feature.supported())
        .remembering(dataFolderHistory)
        .configuredFor(configuredClusterId);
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

  /** Where clients and other brokers reach this one. */
  public Endpoint address() {
    return hello.endpoint();
  }

  /**
   * @param further listeners that are for clients alone
   */
  public void advertise(Endpoint address, List<ListenerAddress> further) {
    hello = helloFrom(address).listeningAt(further);
  }

  /** Stores what is known of the cluster now; durable on return. */
  public void store(MetaProperties now) {
    if (!now.equals(meta)) {
      meta = now;
      meta.write(disk);
    }
    hello = hello.with(meta.cluster(), meta.voters());
  }

  /** Ends the connection that reserved the node id while this broker had no other to its peers. */
  public void releaseClaim() {
    claim.ifPresent(NodeIdClaim::release);
  }
}
