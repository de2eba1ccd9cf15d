package io.dure.wire;

import io.dure.base.DataFolderHistory;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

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
    Optional<String> configuredClusterId) {
  public static final short API_KEY = 10_000;

  /**
   * Version of the handshake and of all later messages on the connection. It must rise by one with
   * every change of their layout ({@code PeerProtocolTest} detects changes), since both sides must
   * read it alike. A node with another version is refused. Only the header of the request, the
   * first byte of the answer and the reason of a refusal are the same in all versions, so that the
   * other node can be told why.
   */
  public static final short PROTOCOL_VERSION = 10;

  /** Limit of the founders, voters, features and processes in a handshake. */
  private static final int MAX_MEMBERS = 1_000;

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
        Optional.empty());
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
        .formatted(PROTOCOL_VERSION, theirs);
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
    return new PeerHello(
        node,
        process,
        knownCluster,
        endpoint,
        founders,
        knownVoters,
        features,
        wallMs,
        dataFolderHistory,
        missing,
        furtherListeners,
        configuredClusterId);
  }

  /** This handshake with the features that the node's program supports. */
  public PeerHello supporting(List<FeatureRange> supported) {
    return new PeerHello(
        node,
        process,
        cluster,
        endpoint,
        founders,
        voters,
        supported,
        wallMs,
        dataFolderHistory,
        missing,
        furtherListeners,
        configuredClusterId);
  }

  /** This handshake with the time at which it is sent. */
  public PeerHello at(long nowWallMs) {
    return new PeerHello(
        node,
        process,
        cluster,
        endpoint,
        founders,
        voters,
        features,
        nowWallMs,
        dataFolderHistory,
        missing,
        furtherListeners,
        configuredClusterId);
  }

  /** This handshake with the newest processes that used the node's data folder. */
  public PeerHello remembering(DataFolderHistory remembered) {
    List<UUID> all = remembered.processes();
    List<UUID> newest = all.subList(Math.max(0, all.size() - MAX_MEMBERS), all.size());
    return new PeerHello(
        node,
        process,
        cluster,
        endpoint,
        founders,
        voters,
        features,
        wallMs,
        new DataFolderHistory(newest, remembered.registeredAt()),
        missing,
        furtherListeners,
        configuredClusterId);
  }

  /**
   * This handshake as the answer to a node whose data folder has no record of the process {@code
   * unknown}.
   */
  public PeerHello missing(Optional<UUID> unknown) {
    return new PeerHello(
        node,
        process,
        cluster,
        endpoint,
        founders,
        voters,
        features,
        wallMs,
        dataFolderHistory,
        unknown,
        furtherListeners,
        configuredClusterId);
  }

  /** This handshake with the node's listeners that are for clients alone. */
  public PeerHello listeningAt(List<ListenerAddress> further) {
    return new PeerHello(
        node,
        process,
        cluster,
        endpoint,
        founders,
        voters,
        features,
        wallMs,
        dataFolderHistory,
        missing,
        further,
        configuredClusterId);
  }

  /** This handshake with the node's setting {@code cluster.id}. */
  public PeerHello configuredFor(Optional<String> clusterId) {
    return new PeerHello(
        node,
        process,
        cluster,
        endpoint,
        founders,
        voters,
        features,
        wallMs,
        dataFolderHistory,
        missing,
        furtherListeners,
        clusterId);
  }

  /** The request as a whole frame, length included. */
  public ByteBuffer requestFrame() {
    return frame(out -> {
      out.writeShort(API_KEY);
      out.writeShort(PROTOCOL_VERSION);
      out.writeInt(0);
      write(out);
    });
  }

  /** The answer as a whole frame, length included. */
  public static ByteBuffer answerFrame(int correlationId, Answer answer) {
    return frame(out -> {
      out.writeInt(correlationId);
      switch (answer) {
        case Answer.Welcome(PeerHello self) -> {
          out.writeByte(0);
          self.write(out);
        }
        case Answer.Refusal(String reason, PeerHello self) -> {
          out.writeByte(1);
          out.writeUTF(reason);
          self.write(out);
        }
      }
    });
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
    return frame(out -> {
      out.writeInt(0);
      out.writeByte(1);
      out.writeUTF(reason);
      out.writeShort(0); // no version of the protocol
    });
  }

  /**
   * Reads an answer from a frame without its length. Throws an unchecked exception if it is
   * malformed.
   */
  public static Answer readAnswer(ByteBuffer frame) {
    frame.getInt();
    boolean refused = frame.get() != 0;
    if (refused) {
      String reason = string(frame);
      if (frame.getShort(frame.position()) != PROTOCOL_VERSION) {
        throw new OtherVersion(reason);
      }
      return new Answer.Refusal(reason, read(frame));
    }
    return new Answer.Welcome(read(frame));
  }

  /**
   * Reads the fields. Throws an unchecked exception if they are malformed or of another version.
   */
  static PeerHello read(ByteBuffer in) {
    short protocol = in.getShort();
    if (protocol != PROTOCOL_VERSION) {
      throw new OtherVersion(otherVersion(protocol));
    }
    var node = new NodeId(in.getInt());
    UUID process = uuid(in);
    Optional<UUID> cluster = in.get() == 0 ? Optional.empty() : Optional.of(uuid(in));
    var endpoint = new Endpoint(string(in), in.getInt());
    var founders = new ArrayList<String>();
    for (int i = count(in); i > 0; i--) {
      founders.add(string(in));
    }
    var voters = new ArrayList<NodeId>();
    for (int i = count(in); i > 0; i--) {
      voters.add(new NodeId(in.getInt()));
    }
    var features = new ArrayList<FeatureRange>();
    for (int i = count(in); i > 0; i--) {
      features.add(new FeatureRange(string(in), in.getInt(), in.getInt()));
    }
    long wallMs = in.getLong();
    DataFolderHistory dataFolderHistory = DataFolderHistory.NONE;
    Optional<UUID> missing = Optional.empty();
    if (in.hasRemaining()) {
      var processes = new ArrayList<UUID>();
      for (int i = count(in); i > 0; i--) {
        processes.add(uuid(in));
      }
      dataFolderHistory = new DataFolderHistory(processes, in.getLong());
      missing = in.get() == 0 ? Optional.empty() : Optional.of(uuid(in));
    }
    var furtherListeners = new ArrayList<ListenerAddress>();
    if (in.hasRemaining()) {
      for (int i = count(in); i > 0; i--) {
        furtherListeners.add(
            new ListenerAddress(string(in), new Endpoint(string(in), in.getInt())));
      }
    }
    Optional<String> configuredClusterId =
        in.hasRemaining() && in.get() != 0 ? Optional.of(string(in)) : Optional.empty();
    return new PeerHello(
        node,
        process,
        cluster,
        endpoint,
        founders,
        voters,
        features,
        wallMs,
        dataFolderHistory,
        missing,
        furtherListeners,
        configuredClusterId);
  }

  private static int count(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || count > MAX_MEMBERS) {
      throw new IllegalArgumentException("a list of " + count);
    }
    return count;
  }

  private void write(DataOutputStream out) throws IOException {
    out.writeShort(PROTOCOL_VERSION);
    out.writeInt(node.value());
    write(process, out);
    out.writeBoolean(cluster.isPresent());
    if (cluster.isPresent()) {
      write(cluster.get(), out);
    }
    out.writeUTF(endpoint.host());
    out.writeInt(endpoint.port());
    out.writeInt(founders.size());
    for (String founder : founders) {
      out.writeUTF(founder);
    }
    out.writeInt(voters.size());
    for (NodeId voter : voters) {
      out.writeInt(voter.value());
    }
    out.writeInt(features.size());
    for (FeatureRange feature : features) {
      out.writeUTF(feature.feature());
      out.writeInt(feature.min());
      out.writeInt(feature.max());
    }
    out.writeLong(wallMs);
    out.writeInt(dataFolderHistory.processes().size());
    for (UUID life : dataFolderHistory.processes()) {
      write(life, out);
    }
    out.writeLong(dataFolderHistory.registeredAt());
    out.writeBoolean(missing.isPresent());
    if (missing.isPresent()) {
      write(missing.get(), out);
    }
    out.writeInt(furtherListeners.size());
    for (ListenerAddress listener : furtherListeners) {
      out.writeUTF(listener.name());
      out.writeUTF(listener.address().host());
      out.writeInt(listener.address().port());
    }
    out.writeBoolean(configuredClusterId.isPresent());
    if (configuredClusterId.isPresent()) {
      out.writeUTF(configuredClusterId.get());
    }
  }

  private static void write(UUID id, DataOutputStream out) throws IOException {
    out.writeLong(id.getMostSignificantBits());
    out.writeLong(id.getLeastSignificantBits());
  }

  private static UUID uuid(ByteBuffer in) {
    long high = in.getLong();
    return new UUID(high, in.getLong());
  }

  private static String string(ByteBuffer in) {
    byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private interface Body {
    void writeTo(DataOutputStream out) throws IOException;
  }

  private static ByteBuffer frame(Body body) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeInt(0);
      body.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ByteBuffer frame = ByteBuffer.wrap(bytes.toByteArray());
    return frame.putInt(0, frame.remaining() - 4);
  }
}
