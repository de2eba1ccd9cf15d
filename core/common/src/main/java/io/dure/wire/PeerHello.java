package io.dure.wire;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.NodeId;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The handshake between two nodes: the first request on a peer connection, which uses an API key
 * that Kafka does not use, and its response.
 *
 * @param process a random ID that is generated each time the process starts
 * @param cluster the cluster ID; empty until the node belongs to a cluster
 * @param endpoint the address at which other nodes reach this node
 * @param founders the founders' addresses as given at startup; empty if none were given
 * @param voters the voters of the metadata quorum; empty until the node has learned them
 * @param features the features that the node's software supports
 * @param wallMs the node's wall-clock time when the handshake was sent; see {@link #at}
 * @param dataDirectoryHistory the processes that have used the node's data directory.
 * @param missing a process of the receiving node that is not recorded in that node's data directory
 * @param furtherListeners the node's client-only listeners.
 * @param configuredClusterId the node's {@code cluster.id} setting.
 * @param members the addresses that the other brokers of the node's cluster have registered, as far
 *     as the node knows them.
 * @param versions the peer protocol versions that the node supports
 * @param forReplication whether the request opens a replication connection rather than the control
 *     connection
 * @param loop the index of the event loop that sends on a replication connection
 */
public record PeerHello(
    NodeId node,
    UUID process,
    Optional<UUID> cluster,
    Endpoint endpoint,
    List<String> founders,
    List<NodeId> voters,
    List<FeatureRange> features,
    long wallMs,
    DataDirectoryHistory dataDirectoryHistory,
    Optional<UUID> missing,
    List<ListenerAddress> furtherListeners,
    Optional<String> configuredClusterId,
    Map<NodeId, String> members,
    Versions versions,
    boolean forReplication,
    Optional<Integer> loop) {
  public static final short API_KEY = 10_000;

  /**
   * The version in the handshake header. It never changes; the version of the subsequent messages
   * is negotiated through {@link Versions}.
   */
  public static final short HANDSHAKE_VERSION = 10;

  /** The reason with which a node rejects its own hello. */
  public static final String OWN_ADDRESS = "a broker cannot connect to itself";

  /** An inclusive range of peer protocol versions. */
  public record Versions(int min, int max) {
    /**
     * The versions that this release supports. A new message or tagged field does not require a new
     * version; a change that older nodes must not ignore does.
     */
    public static final Versions CURRENT = new Versions(13, 13);

    /** Describes the conflict and its remedy if the ranges have no version in common. */
    public Optional<String> mismatch(Versions other) {
      if (min <= other.max && other.min <= max) {
        return Optional.empty();
      }
      return Optional.of(
          ("no peer protocol version in common: the first supports %s, the second %s; upgrade one"
                  + " release at a time, or stop all brokers and restart them with the same release")
              .formatted(this, other));
    }

    @Override
    public String toString() {
      return min == max ? "version " + min : "versions " + min + " to " + max;
    }
  }

  /** The maximum number of founders, voters, features and processes in a handshake. */
  static final int MAX_MEMBERS = 1_000;

  /**
   * Creates a node's initial handshake at startup; {@link #withFeatures} and similar methods
   * complete it.
   */
  public PeerHello(
      NodeId node,
      UUID process,
      Optional<UUID> cluster,
      Endpoint endpoint,
      List<String> founders,
      List<NodeId> voters) {
    this(
        node,
        process,
        cluster,
        endpoint,
        founders,
        voters,
        List.of(),
        0,
        DataDirectoryHistory.NONE,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Map.of(),
        Versions.CURRENT,
        false,
        Optional.empty());
  }

  public PeerHello {
    founders = List.copyOf(founders);
    voters = List.copyOf(voters);
    features = List.copyOf(features);
    furtherListeners = List.copyOf(furtherListeners);
    members = Map.copyOf(members);
  }

  /**
   * Thrown if the other node uses a different protocol version. The message contains both versions
   * and the remedy.
   */
  public static final class VersionMismatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    VersionMismatchException(String reason) {
      super(reason);
    }
  }

  /** Returns the error message for a node with protocol version {@code theirs}. */
  public static String versionMismatchMessage(short theirs) {
    return ("brokers of different releases cannot form a cluster: one uses peer protocol version"
            + " %d, the other version %d; run the same release on both")
        .formatted(HANDSHAKE_VERSION, theirs);
  }

  /** The response to a handshake. */
  public sealed interface Response {
    /**
     * The node accepts the handshake. All subsequent frames on this connection are peer messages.
     */
    record Welcome(PeerHello self) implements Response {}

    /**
     * The node rejects the handshake. It also identifies itself, so that the error message can
     * mention both nodes.
     */
    record Rejection(String reason, PeerHello self) implements Response {}
  }

  /**
   * Returns whether the sender has no node ID yet, and asks to reserve {@link #node}. Once it has
   * an ID, the history of its data directory contains at least its own process.
   */
  public boolean isIdClaim() {
    return cluster.isEmpty() && dataDirectoryHistory.processes().isEmpty();
  }

  /** Returns whether the sender has founded its cluster alone, or is doing so. */
  public boolean isOnlyFounder() {
    return voters.equals(List.of(node));
  }

  /** Returns whether the sender's cluster has registered the ID of {@code other} at its address. */
  public boolean lists(PeerHello other) {
    String registered = members.get(other.node);
    return registered != null
        && normalized(registered).equals(normalized(other.endpoint.toString()));
  }

  /** Removes the differences in spelling that need no name lookup. */
  private static String normalized(String address) {
    return address.toLowerCase(Locale.ROOT).replaceFirst("^localhost:", "127.0.0.1:");
  }

  /** Returns a copy with the addresses of the other brokers. */
  public PeerHello withMembers(Map<NodeId, String> others) {
    return copy(to -> to.members = others);
  }

  /** Returns a copy with the cluster ID and the voters, once they are known. */
  public PeerHello with(Optional<UUID> knownCluster, List<NodeId> knownVoters) {
    return copy(to -> {
      to.cluster = knownCluster;
      to.voters = knownVoters;
    });
  }

  /** Returns a copy with the features that the node's software supports. */
  public PeerHello withFeatures(List<FeatureRange> supported) {
    return copy(to -> to.features = supported);
  }

  /** Returns a copy with the time at which the handshake is sent. */
  public PeerHello at(long nowWallMs) {
    return copy(to -> to.wallMs = nowWallMs);
  }

  /** Returns a copy with the most recent processes that used the node's data directory. */
  public PeerHello withHistory(DataDirectoryHistory remembered) {
    List<UUID> all = remembered.processes();
    List<UUID> newest = all.subList(Math.max(0, all.size() - MAX_MEMBERS), all.size());
    return copy(to -> to.history = new DataDirectoryHistory(newest, remembered.registeredAt()));
  }

  /**
   * Returns a copy to send as the response to a node whose data directory has no record of the
   * process {@code unknown}.
   */
  public PeerHello missing(Optional<UUID> unknown) {
    return copy(to -> to.missing = unknown);
  }

  /** Returns a copy with the node's client-only listeners. */
  public PeerHello withListeners(List<ListenerAddress> further) {
    return copy(to -> to.listeners = further);
  }

  /** Returns a copy with the node's {@code cluster.id} setting. */
  public PeerHello withConfiguredClusterId(Optional<String> clusterId) {
    return copy(to -> to.clusterId = clusterId);
  }

  /** Returns a copy that opens the replication connection of an event loop. */
  public PeerHello toReplicate(int loopIndex) {
    return copy(to -> {
      to.forReplication = true;
      to.loop = Optional.of(loopIndex);
    });
  }

  /** The fields that a copy may change. */
  private final class Changes {
    Optional<UUID> cluster = cluster();
    List<NodeId> voters = voters();
    List<FeatureRange> features = features();
    long wallMs = wallMs();
    DataDirectoryHistory history = dataDirectoryHistory();
    Optional<UUID> missing = missing();
    List<ListenerAddress> listeners = furtherListeners();
    Optional<String> clusterId = configuredClusterId();
    Map<NodeId, String> members = members();
    boolean forReplication = forReplication();
    Optional<Integer> loop = loop();
  }

  private PeerHello copy(Consumer<Changes> change) {
    var to = new Changes();
    change.accept(to);
    return new PeerHello(
        node,
        process,
        to.cluster,
        endpoint,
        founders,
        to.voters,
        to.features,
        to.wallMs,
        to.history,
        to.missing,
        to.listeners,
        to.clusterId,
        to.members,
        versions,
        to.forReplication,
        to.loop);
  }

  /** Encodes the request as a complete frame, including the length prefix. */
  public ByteBuffer requestFrame() {
    return frame(
        out -> PeerHelloCodec.write(this, out.int16(API_KEY).int16(HANDSHAKE_VERSION).int32(0)));
  }

  /** Encodes the response as a complete frame, including the length prefix. */
  public static ByteBuffer responseFrame(int correlationId, Response response) {
    return frame(out -> {
      out.int32(correlationId);
      switch (response) {
        case Response.Welcome(PeerHello self) -> PeerHelloCodec.write(self, out.bool(false));
        case Response.Rejection(String reason, PeerHello self) ->
            PeerHelloCodec.write(self, out.bool(true).string(shortened(reason)));
      }
    });
  }

  /** Truncates a reason to fit a string field, because it may quote the other node's hello. */
  private static String shortened(String reason) {
    return reason.substring(0, Math.min(reason.length(), Short.MAX_VALUE / 3));
  }

  /** Returns whether the first bytes of a connection are a peer handshake from any release. */
  public static boolean isRequest(ByteBuffer first) {
    return first.remaining() >= 6 && first.getShort(first.position() + 4) == API_KEY;
  }

  /**
   * Encodes a rejection that does not identify this node, for an untrusted peer. Nodes of all
   * releases exit with the reason, as they do on a protocol version mismatch.
   */
  public static ByteBuffer rejectionFrame(String reason) {
    return frame(out -> out.int32(0).bool(true).string(reason).int16(0)); // no version
  }

  /**
   * Reads a response from a frame without its length prefix. Throws an unchecked exception if it is
   * malformed.
   */
  public static Response readResponse(ByteBuffer frame) {
    var in = new FieldReader(frame);
    in.skip(Integer.BYTES);
    if (!in.bool()) {
      return new Response.Welcome(read(in));
    }
    String reason = in.string();
    if (in.int16() != HANDSHAKE_VERSION) {
      throw new VersionMismatchException(reason);
    }
    return new Response.Rejection(reason, PeerHelloCodec.read(in));
  }

  /**
   * Reads the fields. Throws an unchecked exception if they are malformed or have a different
   * version.
   */
  static PeerHello read(FieldReader in) {
    short version = in.int16();
    if (version != HANDSHAKE_VERSION) {
      throw new VersionMismatchException(versionMismatchMessage(version));
    }
    return PeerHelloCodec.read(in);
  }

  private static ByteBuffer frame(Consumer<FieldWriter> body) {
    var out = new FieldWriter();
    return out.sized(() -> body.accept(out)).toBuffer();
  }
}
