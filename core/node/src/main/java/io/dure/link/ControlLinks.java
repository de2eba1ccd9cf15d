package io.dure.link;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps one control connection open to each other broker. A link belongs to a broker, not to an
 * address, because a name can be stale and an IP address can pass to another broker. Confined to
 * the first event loop. The rules:
 *
 * <ol>
 *   <li>While a known broker has no connection, its addresses in the metadata and in its last hello
 *       are tried.
 *   <li>The configured addresses, which may lead to any broker, are tried while any broker has no
 *       connection or the metadata is not current. No response ends this permanently.
 *   <li>A responder at the advertised address of another broker is not accepted.
 *   <li>A hello from another process of a broker ends the connection to its predecessor.
 *   <li>A process has exited if its address refuses connections, or if another process of the
 *       broker responds.
 * </ol>
 *
 * <p>The addresses in {@code meta.properties} are tried only until this process has registered. A
 * wrong responder's address is tried again after a second. Its rejection, or its certificate for
 * another name, does not stop a returning member, because it may belong to another cluster.
 *
 * <p>Each attempt resolves the name again. A broker whose links to and from the controller are both
 * broken is reported only as offline.
 *
 * <p>A broker with an empty data directory cannot recognize a wrong responder. If a configured name
 * leads to another cluster, the broker exits with that cluster's rejection, and must be started
 * again once the name is correct. It joins that cluster if it has {@code --join}, or the ID and
 * address of one of its voters, unless the clusters have different CAs or values of {@code
 * CLUSTER_ID}.
 */
public final class ControlLinks {
  /** Performs the decisions. No method may report an outcome before it returns. */
  public interface Host {
    /**
     * Resolves the address, connects and sends a hello. The attempt ends with one call to {@link
     * #onWelcome}, {@link #onRejection}, {@link #onRefused} or {@link #onFailure}.
     */
    void connect(Endpoint address);

    /** Closes the open connection to the broker, without calling {@link #onDisconnected}. */
    void disconnect(NodeId node, String reason);

    void onExit(NodeId node);

    void schedule(long delayMs, Runnable task);
  }

  /** The fate of a connection whose responder has accepted this broker. */
  public enum Verdict {
    /** It becomes the responder's link. */
    OPEN,
    /** The responder already has a link, so the connection must be closed. */
    DUPLICATE,
    /** The address is another broker's, so the connection must be closed. */
    WRONG_RESPONDER
  }

  /** A process, and the address through which this broker has connected to it. */
  private record Reached(PeerProcess peer, Endpoint address) {}

  private static final class Link {
    /** The broker's address in the metadata; empty if it is not a member. */
    private Optional<Endpoint> registered = Optional.empty();

    /** The last hello, which can be newer than the metadata. */
    private Optional<PeerProcess> announced = Optional.empty();

    /** The other end of the last connection, until its exit has been reported. */
    private Optional<Reached> reached = Optional.empty();

    private boolean isOpen;
    private boolean hasIncoming;

    Stream<Endpoint> advertised() {
      return Stream.concat(announced.map(PeerProcess::endpoint).stream(), registered.stream());
    }
  }

  private final Supplier<Endpoint> own;
  private final Host host;
  private final Attempts attempts;
  private final Map<NodeId, Link> links = new TreeMap<>();
  private final Set<Endpoint> configured = new LinkedHashSet<>();

  /** The advertised addresses of the members at the last run, until the metadata is current. */
  private final Set<Endpoint> stored = new LinkedHashSet<>();

  private boolean isCurrent;

  /**
   * @param own returns the address that this broker advertises
   */
  public ControlLinks(Supplier<Endpoint> own, Host host) {
    this.own = own;
    this.host = host;
    this.attempts = new Attempts(host, this::wantedAddresses);
  }

  // ---- addresses

  /** Adds an address at which any broker may respond, including this one. */
  public void addConfigured(Endpoint address) {
    configured.add(address);
    attempts.startMissing();
  }

  /** Adds the addresses that the members advertised when this broker last ran. */
  public void addStored(Collection<Endpoint> addresses) {
    stored.addAll(addresses);
    attempts.startMissing();
  }

  /**
   * Sets the other brokers in the metadata.
   *
   * @param isCurrent whether the metadata includes the registration of this process
   */
  public void onMembers(Map<NodeId, Endpoint> members, boolean isCurrent) {
    this.isCurrent |= isCurrent;
    if (isCurrent) {
      stored.clear();
    }
    members.keySet().forEach(this::link);
    links.forEach((node, link) -> link.registered = Optional.ofNullable(members.get(node)));
    update();
  }

  private Set<Endpoint> wantedAddresses() {
    Set<Endpoint> wanted = new LinkedHashSet<>();
    for (Link link : links.values()) {
      if (!link.isOpen) {
        link.reached.ifPresent(last -> wanted.add(last.address));
        link.advertised().forEach(wanted::add);
      }
    }
    if (!isCurrent || !wanted.isEmpty()) {
      wanted.addAll(stored);
      wanted.addAll(configured);
    }
    for (Link link : links.values()) {
      if (link.isOpen) {
        wanted.remove(link.reached.orElseThrow().peer.endpoint());
      }
    }
    wanted.remove(own.get());
    return wanted;
  }

  /** Returns whether a broker of this cluster is known to have advertised the address. */
  public boolean isAdvertised(Endpoint address) {
    return stored.contains(address)
        || links.values().stream().flatMap(Link::advertised).anyMatch(address::equals);
  }

  // ---- incoming connections

  /** Called when a broker has opened a control connection, and should get one in return. */
  public void onIncoming(PeerProcess peer) {
    Link link = link(peer.node());
    link.hasIncoming = true;
    if (!link.announced.equals(Optional.of(peer))) {
      // Only once per process, because misdirected hellos would otherwise trigger each other.
      attempts.reset(peer.endpoint());
    }
    link.announced = Optional.of(peer);
    if (link.isOpen && !link.reached.orElseThrow().peer.process().equals(peer.process())) {
      host.disconnect(peer.node(), "another process of the broker has connected");
      onDisconnected(peer.node());
    }
    update();
  }

  /** Called when the last control connection from a broker has closed. */
  public void onIncomingClosed(NodeId node) {
    link(node).hasIncoming = false;
    update();
  }

  // ---- outgoing connections

  /** Called when a broker has accepted this broker's hello. */
  public Verdict onWelcome(Endpoint address, PeerProcess peer) {
    attempts.onEnded(address, true);
    boolean isRespelled =
        links.containsKey(peer.node()) && link(peer.node()).advertised().anyMatch(address::equals);
    if (isMisdirected(address, peer) && !isRespelled) {
      return Verdict.WRONG_RESPONDER;
    }
    Link link = link(peer.node());
    if (link.isOpen) {
      return Verdict.DUPLICATE;
    }
    if (link.reached.filter(last -> !last.peer.process().equals(peer.process())).isPresent()) {
      host.onExit(peer.node());
    }
    link.announced = Optional.of(peer);
    link.reached = Optional.of(new Reached(peer, address));
    link.isOpen = true;
    return Verdict.OPEN;
  }

  /**
   * Called when a broker has rejected this broker, or the reverse. Returns false if the rejection
   * says nothing about this broker's cluster, because it comes from a wrong responder.
   */
  public boolean onRejection(Endpoint address, PeerProcess peer) {
    attempts.onEnded(address, true);
    return !isMisdirected(address, peer);
  }

  private boolean isMisdirected(Endpoint address, PeerProcess responder) {
    return !responder.endpoint().equals(address) && isAdvertised(address);
  }

  /** Called when no process listens at the address. */
  public void onRefused(Endpoint address) {
    attempts.onEnded(address, false);
    links.forEach((node, link) -> {
      if (!link.isOpen && link.reached.filter(last -> last.address.equals(address)).isPresent()) {
        link.reached = Optional.empty();
        host.onExit(node);
      }
    });
  }

  /**
   * Called when an attempt has failed for another reason.
   *
   * @param hasResponded whether the server has given a response that will not change soon
   */
  public void onFailure(Endpoint address, boolean hasResponded) {
    attempts.onEnded(address, hasResponded);
  }

  /** Called when the open connection to a broker has closed. The next attempt starts at once. */
  public void onDisconnected(NodeId node) {
    Link link = link(node);
    link.isOpen = false;
    link.reached.ifPresent(last -> attempts.reset(last.address));
    update();
  }

  private Link link(NodeId node) {
    return links.computeIfAbsent(node, _ -> new Link());
  }

  private void update() {
    if (isCurrent) {
      forgetFormerMembers();
    }
    attempts.startMissing();
  }

  private void forgetFormerMembers() {
    for (var each = links.entrySet().iterator(); each.hasNext(); ) {
      Map.Entry<NodeId, Link> entry = each.next();
      NodeId node = entry.getKey();
      Link link = entry.getValue();
      if (link.registered.isEmpty() && !link.isOpen && !link.hasIncoming) {
        each.remove();
        link.reached.ifPresent(_ -> host.onExit(node));
      }
    }
  }
}
