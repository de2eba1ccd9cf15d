package io.dure.server.bootstrap;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.Addresses;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.server.config.Config;
import io.dure.server.config.ListenerConfig;
import io.dure.server.directory.MetaProperties;
import io.dure.wire.PeerHello;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Determines the voters of this broker's metadata quorum. They are known immediately if the data
 * directory stores them, if the broker is standalone, or if {@code --cluster} lists all IDs.
 * Otherwise founders learn the IDs from each other's hellos, and a joining broker learns the voters
 * from any member. Confined to the main thread.
 */
public final class Membership implements VoterSource {
  /** An entry of {@code --cluster}. */
  private record Founder(Optional<NodeId> id, Endpoint address) {}

  private final NodeId self;
  private final List<Founder> founders;
  private final List<Endpoint> addresses;
  private final boolean joining;
  private final Set<NodeId> contacted = new HashSet<>();
  private Optional<List<NodeId>> voters;

  private Membership(
      NodeId self,
      List<Founder> founders,
      List<Endpoint> addresses,
      boolean joining,
      Optional<List<NodeId>> voters) {
    this.self = self;
    this.founders = founders;
    this.addresses = List.copyOf(addresses);
    this.joining = joining;
    this.voters = voters;
  }

  static Membership of(Config config, MetaProperties meta, Endpoint own) throws ConfigException {
    List<Founder> founders = founders(config.list(NodeKeys.CLUSTER));
    List<Endpoint> addresses = addresses(config, Optional.of(meta));
    boolean joining = config.isGiven(NodeKeys.JOIN);
    Optional<List<NodeId>> knownVoters = knownVoters(founders, joining, meta, own);
    if (meta.voters().isEmpty() && founders.size() > 1) {
      // The cluster may already exist and this broker may have lost its data, so query the other
      // founders.
      knownVoters = Optional.empty();
    }
    return new Membership(meta.node(), founders, addresses, joining, knownVoters);
  }

  private static Optional<List<NodeId>> knownVoters(
      List<Founder> founders, boolean joining, MetaProperties meta, Endpoint own)
      throws ConfigException {
    if (!meta.voters().isEmpty()) {
      return Optional.of(meta.voters());
    }
    if (joining) {
      return Optional.empty();
    }
    if (founders.isEmpty()) {
      return Optional.of(List.of(meta.node()));
    }
    var ids = new TreeSet<NodeId>();
    for (Founder founder : founders) {
      boolean isOwn = founder.address().equals(own);
      if (isOwn && founder.id().isPresent() && !founder.id().get().equals(meta.node())) {
        throw new ConfigException(
            ("--cluster lists %s as broker %d, but this broker listens on that address and has"
                    + " ID %d")
                .formatted(own, founder.id().get().value(), meta.node().value()));
      }
      founder.id().ifPresent(ids::add);
      if (isOwn) {
        ids.add(meta.node());
      }
    }
    if (ids.size() < founders.size()) {
      return Optional.empty();
    }
    if (!ids.contains(meta.node())) {
      throw new ConfigException(
          "broker %d is not one of the founding members %s; use --join to join a running cluster"
              .formatted(meta.node().value(), ids));
    }
    return Optional.of(List.copyOf(ids));
  }

  /** Returns whether the settings list several founders, so that none founds a cluster alone. */
  public static boolean hasSeveralFounders(Config config) {
    return config.list(NodeKeys.CLUSTER).size() > 1
        || config.voters().filter(list -> list.voters().size() > 1).isPresent();
  }

  /** Returns the addresses specified with {@code --cluster}. */
  public static List<Endpoint> founderAddresses(Config config) throws ConfigException {
    return founders(config.list(NodeKeys.CLUSTER)).stream().map(Founder::address).toList();
  }

  /** Returns the addresses specified with {@code --join}. */
  static List<Endpoint> joinAddresses(Config config) throws ConfigException {
    var members = new ArrayList<Endpoint>();
    for (String member : config.list(NodeKeys.JOIN)) {
      members.add(address("--join", member));
    }
    return members;
  }

  /** Returns the possible addresses of other members, from the settings and the data directory. */
  static List<Endpoint> addresses(Config config, Optional<MetaProperties> stored)
      throws ConfigException {
    var addresses = new ArrayList<>(founderAddresses(config));
    addresses.addAll(joinAddresses(config));
    if (stored.isPresent()) {
      addresses.addAll(storedAddresses(stored.get()));
    }
    return addresses;
  }

  /** Returns the addresses that the other members advertised when the data directory was used. */
  static List<Endpoint> storedAddresses(MetaProperties meta) throws ConfigException {
    var addresses = new ArrayList<Endpoint>();
    for (String member : meta.members()) {
      addresses.add(address("the member list in the data directory", member));
    }
    return addresses;
  }

  /**
   * Returns the addresses at which a new secure node can redeem its join token. Without a
   * certificate it cannot query the voters for their inter-broker addresses, so it assumes that
   * they use the same port as it does.
   */
  public static List<Endpoint> tokenAddresses(Config config, Optional<MetaProperties> stored)
      throws ConfigException {
    var addresses = new ArrayList<>(addresses(config, stored));
    ListenerConfig own = config.listeners().getFirst();
    int port = own.advertised().orElse(own.address()).port();
    config.voters().stream()
        .flatMap(list -> list.voters().stream())
        .map(voter -> new Endpoint(voter.address().host(), port))
        .distinct()
        .forEach(addresses::add);
    return addresses;
  }

  /**
   * Returns the default node ID: the ID of the only voter, or the position in {@code --cluster}, or
   * else 1.
   */
  static NodeId defaultId(Config config, Endpoint own) throws ConfigException {
    if (config.voters().isPresent()) {
      return config.voters().get().defaultId();
    }
    List<Founder> founders = founders(config.list(NodeKeys.CLUSTER));
    for (int i = 0; i < founders.size(); i++) {
      if (founders.get(i).address().equals(own)) {
        return founders.get(i).id().orElse(new NodeId(i + 1));
      }
    }
    return new NodeId(1);
  }

  private static List<Founder> founders(List<String> entries) throws ConfigException {
    var founders = new ArrayList<Founder>();
    for (String entry : entries) {
      int at = entry.indexOf('@');
      Optional<NodeId> id = Optional.empty();
      if (at >= 0) {
        id = Optional.of(new NodeId(NodeKeys.NODE_ID.read(entry.substring(0, at))));
      }
      founders.add(new Founder(id, address("--cluster", entry.substring(at + 1))));
    }
    return founders;
  }

  private static Endpoint address(String where, String address) throws ConfigException {
    try {
      return Addresses.read(address);
    } catch (ConfigException e) {
      throw new ConfigException(
          "%s: invalid address %s: %s".formatted(where, address, e.getMessage()));
    }
  }

  /**
   * Returns the check to perform before starting as the only voter.
   *
   * @param own the addresses of this broker
   */
  OnlyVoterCheck onlyVoterCheck(Config config, List<Endpoint> own) throws ConfigException {
    // A single founder is always this broker, however its address is spelled.
    List<Endpoint> self = new ArrayList<>(own);
    if (founders.size() == 1) {
      self.add(founders.getFirst().address());
    }
    return new OnlyVoterCheck(
        addresses.stream().distinct().filter(address -> !self.contains(address)).toList(),
        founders.size() > 1 || !self.containsAll(joinAddresses(config)));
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
      if (!joining && !peer.voters().contains(self)) {
        throw new ConfigException(
            ("broker %d at %s belongs to a cluster whose founding members %s do not include"
                    + " this broker (ID %d); use --join to join that cluster, or check that the names in"
                    + " --cluster resolve to the intended brokers")
                .formatted(
                    peer.node().value(),
                    peer.endpoint(),
                    peer.voters().stream().map(NodeId::value).toList(),
                    self.value()));
      }
      voters = Optional.of(peer.voters());
      return true;
    }
    if (joining || peer.founders().isEmpty()) {
      return false;
    }
    contacted.add(peer.node());
    return completeByHellos();
  }

  private boolean completeByHellos() throws ConfigException {
    var ids = new TreeSet<NodeId>(contacted);
    ids.add(self);
    if (contacted.size() == founders.size()) {
      throw new ConfigException(
          ("all %d addresses in --cluster belong to other brokers (%s); the list must include"
                  + " this broker (ID %d)")
              .formatted(founders.size(), contacted, self.value()));
    }
    if (ids.size() < founders.size()) {
      return false;
    }
    voters = Optional.of(List.copyOf(ids));
    return true;
  }

  @Override
  public int fatalRejections() {
    return voters.isEmpty() && !joining ? 1 : addresses.size() / 2 + 1;
  }

  @Override
  public String waitsFor() {
    return joining
        ? "a response from a cluster member at " + addresses
        : "all founding members to start; addresses: "
            + addresses
            + ", contacted so far: "
            + contacted;
  }
}
