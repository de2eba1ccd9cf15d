package io.dure.server.bootstrap;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.config.Feature;
import io.dure.net.BrokerSecurity;
import io.dure.text.ErrorText;
import io.dure.wire.PeerHello;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves a node ID for a broker that joins a cluster without {@code --node}. The ID is one more
 * than the largest ID of the online brokers, or the next ID that is neither registered nor reserved
 * for another joining broker. The reservation is a connection with a hello for that ID; the
 * broker's own peer connection later replaces it. All joining brokers ask the online broker with
 * the lowest ID, because no other broker knows its reservations. Confined to the main thread. Calls
 * block.
 *
 * <p>A reservation lasts 30 s. If the broker with the lowest ID is unreachable, each joining broker
 * asks its {@code --join} address. Two brokers can then receive the same ID, and one of them exits.
 *
 * <p>The ID is stored before it is registered, but the reservation ends with the process. A broker
 * whose directory has neither a registration nor a replica therefore reserves its stored ID again
 * before it starts. It exits if another directory has the ID, because it would otherwise replace
 * that broker. For the same reason, members do not remember the processes of an unregistered ID,
 * unless it is a voter's.
 */
final class NodeIdClaim {
  private static final Logger log = LoggerFactory.getLogger(NodeIdClaim.class);
  private static final int RETRY_MS = 500;

  /** A version of the Metadata API whose response header has no tagged fields. */
  private static final short METADATA_VERSION = 2;

  /** After this many consecutive rejections, the ID is assumed not to be the cause. */
  private static final int MAX_ATTEMPTS = 100;

  private final List<Endpoint> members;
  private final UUID process;
  private final Endpoint own;
  private final BrokerSecurity security;
  private Optional<PeerSocket> claim = Optional.empty();

  /**
   * @param members the addresses of cluster members
   * @param process the process ID used in the broker's later hellos, which shows that they come
   *     from the same broker
   * @param security the settings with which brokers authenticate to each other
   */
  NodeIdClaim(List<Endpoint> members, UUID process, Endpoint own, BrokerSecurity security) {
    this.security = security;
    this.members = members;
    this.process = process;
    this.own = own;
  }

  private interface Request {
    NodeId sendTo(Endpoint member) throws IOException, ConfigException;
  }

  /** Reserves an unused ID. */
  NodeId claim() throws ConfigException, InterruptedException {
    return askMembers(this::claimFrom);
  }

  /**
   * Reserves the ID of an interrupted join again. Its reservation ended with the process, so the
   * cluster may have assigned the ID to another broker, which this one must not replace.
   *
   * @param directory the path of the data directory, for messages
   */
  void renew(NodeId node, DataDirectoryHistory history, String directory)
      throws ConfigException, InterruptedException {
    askMembers(member -> {
      PeerSocket socket = PeerSocket.connect(member, security);
      Optional<String> rejection =
          switch (greetMember(socket, helloAs(node).withHistory(history))) {
            case PeerHello.Response.Welcome(PeerHello by) ->
                by.missing()
                    .map(_ -> "broker ID %d now belongs to another broker".formatted(node.value()));
            case PeerHello.Response.Rejection(String reason, PeerHello _) -> Optional.of(reason);
          };
      if (rejection.isPresent()) {
        socket.close();
        throw new ConfigException(
            ("%s. The data directory %s is from an unfinished join and holds no records; if"
                    + " another broker has its ID, delete it to obtain a new one")
                .formatted(rejection.get(), directory));
      }
      claim = Optional.of(socket);
      return node;
    });
  }

  /**
   * Tries the members in turn until one responds. Waits indefinitely for members that are not
   * running, and throws if a majority of the members reject this broker's credentials.
   */
  private NodeId askMembers(Request request) throws ConfigException, InterruptedException {
    var rejections = new StartRejections();
    for (int round = 0; ; round++) {
      for (Endpoint member : members) {
        try {
          return request.sendTo(findArbiter(member));
        } catch (PeerHello.VersionMismatchException e) {
          throw new ConfigException(String.valueOf(e.getMessage()));
        } catch (PeerSocket.Rejected e) {
          rejections.onRejected(member, String.valueOf(e.getMessage()), nowMs());
        } catch (IOException e) {
          if (round % 20 == 0) {
            log.info("cannot obtain a broker ID from {} yet: {}", member, ErrorText.of(e));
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

  /** Releases the reservation once the broker has its own peer connections. */
  void release() {
    claim.ifPresent(PeerSocket::close);
    claim = Optional.empty();
  }

  /** Returns the online broker with the lowest ID, or the member if that one is unreachable. */
  private Endpoint findArbiter(Endpoint member) throws IOException {
    MetadataResponseData metadata = fetchMetadata(member);
    return metadata.brokers().stream()
        .min(Comparator.comparingInt(MetadataResponseBroker::nodeId))
        .map(lowest -> new Endpoint(lowest.host(), lowest.port()))
        .filter(address -> leadsToCluster(address, metadata.clusterId()))
        .orElse(member);
  }

  private boolean leadsToCluster(Endpoint address, @Nullable String clusterId) {
    try {
      return Objects.equals(fetchMetadata(address).clusterId(), clusterId);
    } catch (IOException | PeerHello.VersionMismatchException e) {
      log.debug("cannot obtain a broker ID from {}: {}", address, ErrorText.of(e));
      return false;
    }
  }

  private NodeId claimFrom(Endpoint member) throws IOException, ConfigException {
    int largest =
        fetchMetadata(member).brokers().stream()
            .mapToInt(MetadataResponseBroker::nodeId)
            .max()
            .orElseThrow(() -> new IOException("that broker knows no online broker yet"));
    String rejection = "";
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      NodeId wanted = new NodeId(largest + 1 + i);
      PeerSocket socket = PeerSocket.connect(member, security);
      switch (greetMember(socket, helloAs(wanted))) {
        case PeerHello.Response.Welcome(PeerHello by) -> {
          if (!by.voters().contains(wanted)) {
            claim = Optional.of(socket);
            return wanted;
          }
          socket.close();
        }
        case PeerHello.Response.Rejection(String reason, PeerHello _) -> {
          socket.close();
          rejection = reason;
        }
      }
    }
    throw new ConfigException(
        "%s rejected all %d broker IDs that this broker requested: %s"
            .formatted(member, MAX_ATTEMPTS, rejection));
  }

  private PeerHello helloAs(NodeId node) {
    return new PeerHello(node, process, Optional.empty(), own, List.of(), List.of())
        .withFeatures(Feature.supported())
        .at(System.currentTimeMillis());
  }

  /** Closes the socket if it throws. */
  private static PeerHello.Response greetMember(PeerSocket socket, PeerHello hello)
      throws IOException {
    try {
      PeerHello.Response response = socket.greet(hello);
      if (response instanceof PeerHello.Response.Welcome(PeerHello by) && by.cluster().isEmpty()) {
        throw new IOException("that broker has not joined a cluster yet");
      }
      return response;
    } catch (IOException | PeerHello.VersionMismatchException e) {
      socket.close();
      throw e;
    }
  }

  private MetadataResponseData fetchMetadata(Endpoint member) throws IOException {
    var ask = new MetadataRequest(new MetadataRequestData().setTopics(List.of()), METADATA_VERSION);
    ByteBuffer body =
        ask.serializeWithHeader(new RequestHeader(ApiKeys.METADATA, METADATA_VERSION, "", 0));
    try (PeerSocket socket = PeerSocket.connect(member, security)) {
      ByteBuffer response =
          socket.exchange(
              ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body).flip());
      response.getInt(); // correlation ID
      return new MetadataResponseData(new ByteBufferAccessor(response), METADATA_VERSION);
    } catch (EOFException e) {
      findReason(member);
      throw e;
    } catch (RuntimeException e) {
      throw new IOException("the response is not a valid Kafka Metadata response", e);
    }
  }

  /**
   * Sends a hello to find out why the connection was closed. A cluster that requires TLS closes
   * plaintext connections, but reports the reason to other nodes.
   */
  private void findReason(Endpoint member) throws IOException {
    try (PeerSocket socket = PeerSocket.connect(member, security)) {
      socket.greet(helloAs(new NodeId(0)));
    }
  }
}
