package io.dure.server.bootstrap;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.metadata.Feature;
import io.dure.net.BrokerSecurity;
import io.dure.wire.PeerHello;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves a node id for a broker that joins a cluster without {@code --node}: one more than the
 * largest id that a member knows, or the next one that the member has not given to another joining
 * broker. The reservation is a connection to the member with a hello under that id; the broker's
 * own peer connection replaces it. Confined to the main thread; blocks.
 */
final class NodeIdClaim {
  private static final Logger log = LoggerFactory.getLogger(NodeIdClaim.class);
  private static final int RETRY_MS = 500;

  /** A version of the Metadata API whose response header has no tagged fields. */
  private static final short METADATA = 2;

  /** After this many refusals in a row the cause is not the id. */
  private static final int TRIES = 100;

  private final List<Endpoint> members;
  private final UUID process;
  private final Endpoint own;
  private final BrokerSecurity security;
  private Optional<PeerSocket> claim = Optional.empty();

  /**
   * @param members addresses of members of the cluster
   * @param process the process id that the broker's later hellos have, which shows that they are of
   *     the same broker
   * @param security how brokers prove to each other that they are some
   */
  NodeIdClaim(List<Endpoint> members, UUID process, Endpoint own, BrokerSecurity security) {
    this.security = security;
    this.members = members;
    this.process = process;
    this.own = own;
  }

  /**
   * Asks the members in turn until one has accepted an id. Waits without limit for members that are
   * not running, and throws if most members reject this broker's credentials.
   */
  NodeId claim() throws ConfigException, InterruptedException {
    var rejections = new StartRejections();
    for (int round = 0; ; round++) {
      for (Endpoint member : members) {
        try {
          return claimFrom(member);
        } catch (PeerHello.OtherVersion e) {
          throw new ConfigException(String.valueOf(e.getMessage()));
        } catch (PeerSocket.Rejected e) {
          rejections.onRejected(member, String.valueOf(e.getMessage()), nowMs());
        } catch (IOException e) {
          if (round % 20 == 0) {
            log.info("{} gives no number yet: {}", member, e.toString());
          }
        }
      }
      rejections.check(members.size() / 2 + 1, nowMs());
      Thread.sleep(RETRY_MS);
    }
  }

  private static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /** Closes the reservation: the broker has peer connections of its own now. */
  void release() {
    claim.ifPresent(PeerSocket::close);
    claim = Optional.empty();
  }

  private NodeId claimFrom(Endpoint member) throws IOException, ConfigException {
    int number = 1 + largestKnownTo(member);
    String refusal = "";
    for (int i = 0; i < TRIES; i++) {
      NodeId wanted = new NodeId(number + i);
      PeerSocket socket = PeerSocket.connect(member, security);
      switch (greet(socket, wanted)) {
        case PeerHello.Answer.Welcome(PeerHello by) -> {
          if (by.cluster().isEmpty()) {
            socket.close();
            throw new IOException("it belongs to no cluster yet");
          }
          if (!by.voters().contains(wanted)) {
            claim = Optional.of(socket);
            return wanted;
          }
          socket.close();
        }
        case PeerHello.Answer.Refusal(String reason, PeerHello _) -> {
          socket.close();
          refusal = reason;
        }
      }
    }
    throw new ConfigException(
        "%s lets this node in under none of %d numbers: %s".formatted(member, TRIES, refusal));
  }

  private PeerHello.Answer greet(PeerSocket socket, NodeId as) throws IOException {
    var hello =
        new PeerHello(as, process, Optional.empty(), own, List.of(), List.of())
            .supporting(Feature.supported())
            .at(System.currentTimeMillis());
    try {
      return socket.greet(hello);
    } catch (IOException | PeerHello.OtherVersion e) {
      socket.close();
      throw e;
    }
  }

  /** Returns the largest node id in a Metadata response of the member. */
  private int largestKnownTo(Endpoint member) throws IOException {
    var ask = new MetadataRequest(new MetadataRequestData().setTopics(List.of()), METADATA);
    ByteBuffer body = ask.serializeWithHeader(new RequestHeader(ApiKeys.METADATA, METADATA, "", 0));
    try (PeerSocket socket = PeerSocket.connect(member, security)) {
      ByteBuffer answer =
          socket.exchange(
              ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body).flip());
      answer.getInt(); // correlation id
      return new MetadataResponseData(new ByteBufferAccessor(answer), METADATA)
          .brokers().stream().mapToInt(MetadataResponseBroker::nodeId).max().orElseThrow();
    } catch (EOFException e) {
      findReason(member);
      throw e;
    } catch (RuntimeException e) {
      throw new IOException("it does not answer as a broker does: " + e, e);
    }
  }

  /**
   * Says hello only for the answer: a cluster with TLS closes connections without it, but tells
   * nodes why.
   */
  private void findReason(Endpoint member) throws IOException {
    try (PeerSocket socket = PeerSocket.connect(member, security)) {
      greet(socket, new NodeId(0));
    }
  }
}
