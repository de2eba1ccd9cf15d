package io.dure.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Assurance;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.FieldWriter;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.quorum.QuorumMessage;
import io.dure.replication.ReplicaMessage;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.PeerRequest.AdoptedEpochs;
import io.dure.rpc.PeerRequest.Authorities;
import io.dure.rpc.RequestCodec;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.peer.PeerProtocol;
import io.dure.runtime.peer.PeerProtocols;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.wire.PeerHello.Versions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class Protocol10Test {
  private static final UUID ID = new UUID(1, 2);
  private static final PartitionId P = new PartitionId(new TopicId(ID), 3);
  private static final ByteBuffer BYTES = ByteBuffer.wrap(new byte[] {0, 3, 9});
  private static final String P_HEX = "0000000000000001" + "0000000000000002" + "00000003";

  /** Contains one line per message, written by the encoder of release e4e672d3. */
  private static final Path RECORDED = Path.of("src/test/resources/peer-messages-e4e672d3.txt");

  private static final List<PeerMessage> MESSAGES =
      List.of(
          new PeerMessage.Replication(P, new ReplicaMessage.Follow(1)),
          new PeerMessage.Replication(
              P, new ReplicaMessage.Begin(2, EpochHistory.emptyAt(3).append(1, 9))),
          new PeerMessage.Replication(P, new ReplicaMessage.Began(3, 4)),
          new PeerMessage.Replication(
              P,
              new ReplicaMessage.Append(
                  4, new BatchSpan(BYTES, 5, 7, List.of(new EpochHistory.Entry(4, 5))), 6)),
          new PeerMessage.Replication(P, new ReplicaMessage.CommitAdvanced(5, 6)),
          new PeerMessage.Replication(P, new ReplicaMessage.LeaderRecordedEnd(5, 7)),
          new PeerMessage.Replication(P, new ReplicaMessage.FollowerAck(6, true, 8)),
          new PeerMessage.Replication(P, new ReplicaMessage.ResetLog(7, 9, BYTES)),
          new PeerMessage.Quorum(new QuorumMessage.VoteRequest(8, true, 7, 10, 6)),
          new PeerMessage.Quorum(
              new QuorumMessage.VoteResponse(8, false, true, Assurance.UNREPORTED)),
          new PeerMessage.Quorum(new QuorumMessage.TimeoutNow(9)),
          new PeerMessage.Quorum(new QuorumMessage.EpochRequest()),
          new PeerMessage.Snapshot(1, 2, 3, 40, 5, BYTES),
          new PeerMessage.Fence(1, List.of(new PeerMessage.FenceOf(P, 2))),
          new PeerMessage.Fenced(
              1,
              new Incarnation(2),
              3,
              List.of(new PeerMessage.FencedAt(P, 4, 5, 6, 7, Assurance.UNREPORTED))),
          new PeerMessage.Register(
              new NodeId(1),
              ID,
              new Endpoint("두레", 9092),
              Optional.of("r"),
              List.of(new FeatureRange("f", 0, 2)),
              false,
              false),
          new PeerMessage.InSync(P, 1, Set.of(new NodeId(2))),
          new PeerMessage.Loads(List.of(new PeerMessage.LoadOf(P, 1, 2))),
          new PeerMessage.Opened(P, 1),
          new PeerMessage.CannotLead(P, 2),
          new PeerMessage.Stopping(new Incarnation(3)),
          new PeerMessage.LogStart(P, 1, 3, 2),
          new PeerMessage.Heartbeat(ID, true));

  private final Protocol10 client = new Protocol10();
  private final Protocol10 server = new Protocol10();

  @Test
  void messageEncodingMatchesPreviousRelease() throws IOException {
    List<String> recorded = Files.readAllLines(RECORDED);

    assertThat(MESSAGES.stream().map(message -> hex(encode(client, message)))).isEqualTo(recorded);
    assertThat(server.decode(ByteBuffer.wrap(HexFormat.of().parseHex(String.join("", recorded)))))
        .isEqualTo(MESSAGES);
  }

  @Test
  void registrationFlagsAreEncodedAsTrailingFeatureEntries() {
    var feature = new FeatureRange("f", 0, 2);
    var entries =
        List.of(
            feature,
            new FeatureRange("dure.remembered.lives", 0, 0),
            new FeatureRange("dure.controller.only", 0, 0));
    PeerMessage flagged = registration(List.of(feature), true);
    String sent = hex(encode(client, registration(entries, false)));

    assertThat(hex(encode(client, flagged))).isEqualTo(sent);
    assertThat(server.decode(ByteBuffer.wrap(HexFormat.of().parseHex(sent))))
        .containsExactly(flagged);
  }

  private static PeerMessage registration(List<FeatureRange> features, boolean flags) {
    return new PeerMessage.Register(
        NodeId.of(1),
        new UUID(1, 2),
        new Endpoint("h", 1),
        Optional.empty(),
        features,
        flags,
        flags);
  }

  @Test
  void highestCommonVersionIsNegotiated() {
    var protocols = new PeerProtocols();

    assertThat(protocols.versions()).isEqualTo(new Versions(10, 11));
    assertThat(protocols.negotiate(new Versions(10, 10)).map(PeerProtocol::version)).contains(10);
    assertThat(protocols.negotiate(new Versions(10, 13)).map(PeerProtocol::version)).contains(11);
    assertThat(protocols.negotiate(new Versions(12, 13))).isEmpty();
    assertThat(protocols.negotiate(new Versions(8, 9))).isEmpty();
  }

  @Test
  void requestAndResponseEncodingMatchesPreviousRelease() {
    assertExchange(
        new PeerRequest.Kafka(BYTES), "000309", new PeerRequest.Kafka.Response(BYTES), "000309");
    assertExchange(
        new AdoptedEpochs(List.of(P, P)),
        "fffd" + P_HEX + P_HEX,
        new AdoptedEpochs.Response(List.of(Optional.of(4), Optional.empty())),
        "00000004" + "7fffffff");
    assertExchange(
        new PeerRequest.Repair(P, 5, 6, false),
        "fffc" + P_HEX + "0000000000000005" + "0000000000000006",
        new PeerRequest.Batches(BYTES, 0),
        "000309");
    assertExchange(
        new Authorities(Optional.empty()), "fffa", new Authorities.Rejected("no"), "6e6f");
  }

  @Test
  void requestUnknownToPreviousReleaseIsSentAsEmptyQuery() {
    var request = RequestCodec.encode(new PeerRequest.CleanedEnd(P));

    assertThat(hex(encode(client, new PeerMessage.BrokerRequest(1, 2, request))))
        .endsWith("00000002fffe");
  }

  @Test
  void clusterFailsOverWithThisProtocol() {
    var cluster = new SimCluster(3, 3, 1).withProtocol(Protocol10::new).startAll();
    var simClient = new SimClient(cluster);
    simClient.awaitServing();
    var partition = new PartitionId(simClient.createTopic("t", 1, 3), 0);
    simClient.produceUntilCommitted(partition, "before");

    cluster.kill(simClient.awaitLeader(partition));
    simClient.produceUntilCommitted(partition, "after");

    assertThat(simClient.values(simClient.awaitLeader(partition), partition))
        .containsExactly("before", "after");
  }

  private <R> void assertExchange(
      TypedRequest<R> request, String requestHex, R response, String responseHex) {
    var sent = new PeerMessage.BrokerRequest(1, 2, RequestCodec.encode(request));
    ByteBuffer requestFrame = encode(client, sent);
    assertThat(hex(requestFrame)).endsWith("%08x%s".formatted(requestHex.length() / 2, requestHex));
    assertThat(server.decode(requestFrame)).containsExactly(sent);

    var returned =
        new PeerMessage.BrokerResponse(
            2, Optional.of(RequestCodec.encodeResponse(request, response)));
    ByteBuffer responseFrame = encode(server, returned);
    assertThat(hex(responseFrame))
        .endsWith("%08x%s".formatted(responseHex.length() / 2, responseHex));
    assertThat(client.decode(responseFrame)).containsExactly(returned);
  }

  private static ByteBuffer encode(PeerProtocol protocol, PeerMessage message) {
    var out = new FieldWriter();
    protocol.encode(List.of(message)).forEach(out::raw);
    return out.toBuffer();
  }

  private static String hex(ByteBuffer bytes) {
    byte[] content = new byte[bytes.remaining()];
    bytes.duplicate().get(content);
    return HexFormat.of().formatHex(content);
  }
}
