package io.dure.wire;

import io.dure.base.DataFolderHistory;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.NodeId;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The handshake between two nodes: the first request on a peer connection, with an API key that
 * Kafka does not use, and the answer to it.
 *
 * @param process a new random id for each run of the process
 * @param cluster the cluster id; empty until the node belongs to a cluster
 * @param endpoint the address at which other nodes reach this node
 * @param founders the founders' addresses as given at the node's start; empty if none were given
 * @param voters the voters of the metadata quorum; empty until the node knows them
 * @param features the features that the node's program supports
 * @param wallMs the node's clock when the handshake was sent; see {@link #at}
 * @param dataFolderHistory the processes that used the node's data folder. Nodes of earlier
 *     releases send neither this nor {@code missing}, and ignore both.
 * @param missing a process of the receiving node that its data folder has no record of
 * @param furtherListeners the node's listeners that are for clients alone. Nodes of earlier
 *     releases have none and ignore those of others.
 * @param configuredClusterId the node's setting {@code cluster.id}. Nodes of earlier releases do
 *     not send it and ignore it.
 * @param versions the versions of the peer protocol that the node supports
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
    DataFolderHistory dataFolderHistory,
    Optional<UUID> missing,
    List<ListenerAddress> furtherListeners,
    Optional<String> configuredClusterId,
    Versions versions) {
  public static final short API_KEY = 10_000;

  /**
   * The version in the header of the handshake. It stays as it is: the version of the messages that
   * follow is negotiated by {@link Versions}.
   */
  public static final short HANDSHAKE_VERSION = 10;

  /** A range of versions of the peer protocol; both ends are inclusive. */
  public record Versions(int min, int max) {
    /**
     * A new message or tagged field needs no new version. A change that an earlier node must not
     * ignore does.
     */
    public static final Versions CURRENT = new Versions(11, 11);

    /** The error for a node that has no version in common with this one. */
    public String mismatch(Versions other) {
      return "the nodes have no version of the peer protocol in common: one supports %s, the other %s; upgrade one release at a time, or restart all nodes with the same release"
          .formatted(this, other);
    }

    @Override
    public String toString() {
      return min == max ? "version " + min : "versions " + min + " to " + max;
    }
  }

  /** Limit of the founders, voters, features and processes in a handshake. */
  static final int MAX_MEMBERS = 1_000;

  /**
   * The handshake of a node, as made once at its start; {@link #supporting} and others complete it.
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
        DataFolderHistory.NONE,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Versions.CURRENT);
  }

  public PeerHello {
    founders = List.copyOf(founders);
    voters = List.copyOf(voters);
    features = List.copyOf(features);
    furtherListeners = List.copyOf(furtherListeners);
  }

  /**
   * The other node has another protocol version. The message names both versions and the remedy.
   */
  public static final class OtherVersion extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OtherVersion(String reason) {
      super(reason);
    }
  }

  /** The message for a node with protocol version {@code theirs}. */
  public static String otherVersion(short theirs) {
    return "nodes of different releases do not form one cluster: one speaks version %d of the peer protocol, the other version %d; run the same release on both"
        .formatted(HANDSHAKE_VERSION, theirs);
  }

  /** The answer to a handshake. */
  public sealed interface Answer {
    /** The node accepts. All further frames on this connection are messages between the nodes. */
    record Welcome(PeerHello self) implements Answer {}

    /** The node refuses. It also names itself, so that the error can name both nodes. */
    record Refusal(String reason, PeerHello self) implements Answer {}
  }

  /** This handshake with the cluster id and the voters, once the node knows them. */
  public PeerHello with(Optional<UUID> knownCluster, List<NodeId> knownVoters) {
    return copy(to -> {
      to.cluster = knownCluster;
      to.voters = knownVoters;
    });
  }

  /** This handshake with the features that the node's program supports. */
  public PeerHello supporting(List<FeatureRange> supported) {
    return copy(to -> to.features = supported);
  }

  /** This handshake with the time at which it is sent. */
  public PeerHello at(long nowWallMs) {
    return copy(to -> to.wallMs = nowWallMs);
  }

  /** This handshake with the versions of the peer protocol that the sender supports. */
  public PeerHello offering(Versions offered) {
    return copy(to -> to.versions = offered);
  }

  /** This handshake with the newest processes that used the node's data folder. */
  public PeerHello remembering(DataFolderHistory remembered) {
    List<UUID> all = remembered.processes();
    List<UUID> newest = all.subList(Math.max(0, all.size() - MAX_MEMBERS), all.size());
    return copy(to -> to.history = new DataFolderHistory(newest, remembered.registeredAt()));
  }

  /**
   * This handshake as the answer to a node whose data folder has no record of the process {@code
   * unknown}.
   */
  public PeerHello missing(Optional<UUID> unknown) {
    return copy(to -> to.missing = unknown);
  }

  /** This handshake with the node's listeners that are for clients alone. */
  public PeerHello listeningAt(List<ListenerAddress> further) {
    return copy(to -> to.listeners = further);
  }

  /** This handshake with the node's setting {@code cluster.id}. */
  public PeerHello configuredFor(Optional<String> clusterId) {
    return copy(to -> to.clusterId = clusterId);
  }

  /** The fields that a copy may change. */
  private final class Changes {
    Optional<UUID> cluster = cluster();
    List<NodeId> voters = voters();
    List<FeatureRange> features = features();
    long wallMs = wallMs();
    DataFolderHistory history = dataFolderHistory();
    Optional<UUID> missing = missing();
    List<ListenerAddress> listeners = furtherListeners();
    Optional<String> clusterId = configuredClusterId();
    Versions versions = versions();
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
        to.versions);
  }

  /** The request as a whole frame, length included. */
  public ByteBuffer requestFrame() {
    return frame(
        out -> PeerHelloCodec.write(this, out.int16(API_KEY).int16(HANDSHAKE_VERSION).int32(0)));
  }

  /** The answer as a whole frame, length included. */
  public static ByteBuffer answerFrame(int correlationId, Answer answer) {
    return frame(out -> {
      out.int32(correlationId);
      switch (answer) {
        case Answer.Welcome(PeerHello self) -> PeerHelloCodec.write(self, out.bool(false));
        case Answer.Refusal(String reason, PeerHello self) ->
            PeerHelloCodec.write(self, out.bool(true).string(shortened(reason)));
      }
    });
  }

  /** A reason may quote the other node's hello, and must fit a string. */
  private static String shortened(String reason) {
    return reason.substring(0, Math.min(reason.length(), Short.MAX_VALUE / 3));
  }

  /** Whether what a connection begins with is a handshake of a node, of any release. */
  public static boolean isRequest(ByteBuffer first) {
    return first.remaining() >= 6 && first.getShort(first.position() + 4) == API_KEY;
  }

  /**
   * A refusal that does not tell who refuses, for a stranger. Nodes of all releases end with the
   * reason, as they do for another protocol version.
   */
  public static ByteBuffer refusalFrame(String reason) {
    return frame(out -> out.int32(0).bool(true).string(reason).int16(0)); // no version
  }

  /**
   * Reads an answer from a frame without its length. Throws an unchecked exception if it is
   * malformed.
   */
  public static Answer readAnswer(ByteBuffer frame) {
    var in = new FieldReader(frame);
    in.skip(Integer.BYTES);
    if (!in.bool()) {
      return new Answer.Welcome(read(in));
    }
    String reason = in.string();
    if (in.int16() != HANDSHAKE_VERSION) {
      throw new OtherVersion(reason);
    }
    return new Answer.Refusal(reason, PeerHelloCodec.read(in));
  }

  /**
   * Reads the fields. Throws an unchecked exception if they are malformed or of another version.
   */
  static PeerHello read(FieldReader in) {
    short version = in.int16();
    if (version != HANDSHAKE_VERSION) {
      throw new OtherVersion(otherVersion(version));
    }
    return PeerHelloCodec.read(in);
  }

  private static ByteBuffer frame(Consumer<FieldWriter> body) {
    var out = new FieldWriter();
    return out.sized(() -> body.accept(out)).toBuffer();
  }
}
