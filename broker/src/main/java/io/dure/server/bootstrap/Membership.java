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
 * Finds the voters of the metadata quorum that this broker belongs to. They are known from the data
 * folder, if the broker is alone, or if {@code --cluster} lists all ids. Otherwise founders learn
 * the ids from each other's hellos, and a broker that joins learns the voters from any member.
 * Confined to the main thread.
 */
public final class Membership implements VoterSource {
  /** An entry of {@code --cluster}. */
  private record Founder(Optional<NodeId> id, Endpoint address) {}

  private final NodeId self;
  private final List<Founder> founders;
  private final List<Endpoint> addresses;
  private final boolean joining;
  private final Set<NodeId> met = new HashSet<>();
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
    Optional<List<NodeId>> known = known(founders, joining, meta, own);
    if (meta.voters().isEmpty() && founders.size() > 1) {
      // The cluster may exist already and this broker may have lost its data: ask the other
      // founders.
      known = Optional.empty();
    }
    return new Membership(meta.node(), founders, addresses, joining, known);
  }

  private static Optional<List<NodeId>> known(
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
            "--cluster lists %s as node %d, but this node, which listens there, is node %d"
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
          "node %d is not among the founding members %s; to join a running cluster use --join"
              .formatted(meta.node().value(), ids));
    }
    return Optional.of(List.copyOf(ids));
  }

  /** The addresses given with {@code --cluster}. */
  public static List<Endpoint> founderAddresses(Config config) throws ConfigException {
    return founders(config.list(NodeKeys.CLUSTER)).stream().map(Founder::address).toList();
  }

  /** The addresses given with {@code --join}. */
  static List<Endpoint> joined(Config config) throws ConfigException {
    var members = new ArrayList<Endpoint>();
    for (String member : config.list(NodeKeys.JOIN)) {
      members.add(address("--join", member));
    }
    return members;
  }

  /** The addresses at which other members may answer: those given, and those of the data folder. */
  static List<Endpoint> addresses(Config config, Optional<MetaProperties> stored)
      throws ConfigException {
    var addresses = new ArrayList<>(founderAddresses(config));
    addresses.addAll(joined(config));
    for (String member : stored.map(MetaProperties::members).orElse(List.of())) {
      addresses.add(address("the data folder's members", member));
    }
    return addresses;
  }

  /**
   * The addresses at which a new secure node may redeem its join token. It cannot ask the voters
   * for their inter-broker addresses before it has a certificate, so it tries its own port.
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

  /** The default node id: that of the only voter, the position in {@code --cluster}, else 1. */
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
      throw new ConfigException("%s: %s is refused: %s".formatted(where, address, e.getMessage()));
    }
  }

  /** Addresses of possible members; may contain this broker's own. */
  List<Endpoint> addresses() {
    return addresses;
  }

  /**
   * The check for a start as the only voter.
   *
   * @param own the addresses of this broker
   */
  OnlyVoterCheck onlyVoterCheck(Config config, List<Endpoint> own) throws ConfigException {
    // A single founder is this broker, however its address is written.
    List<Endpoint> self = new ArrayList<>(own);
    if (founders.size() == 1) {
      self.add(founders.getFirst().address());
    }
    return new OnlyVoterCheck(
        addresses.stream().distinct().filter(address -> !self.contains(address)).toList(),
        founders.size() > 1 || !self.containsAll(joined(config)));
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
      if (!joining && !peer.voters().contains(self)) {
        throw new ConfigException(
            "the cluster of node %d at %s was founded by %s, without this node %d; use --join to join it"
                .formatted(peer.node().value(), peer.endpoint(), peer.voters(), self.value()));
      }
      voters = Optional.of(peer.voters());
      return true;
    }
    if (joining || peer.founders().isEmpty()) {
      return false;
    }
    met.add(peer.node());
    return completeByHellos();
  }

  private boolean completeByHellos() throws ConfigException {
    var ids = new TreeSet<NodeId>(met);
    ids.add(self);
    if (met.size() == founders.size()) {
      throw new ConfigException(
          "all %d addresses of --cluster belong to other nodes (%s): this node %d is not among them"
              .formatted(founders.size(), met, self.value()));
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
        ? "an answer of a member of the cluster, at " + addresses
        : "all founding members to be there: of " + addresses + " it has met " + met;
  }
}
