package io.dure.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dure.base.Assurance;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.model.DiskReport;
import io.dure.model.LoadReport;
import io.dure.quorum.QuorumMessage;
import io.dure.replication.ReplicaMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that every message round-trips and that malformed input is rejected safely. */
class PeerCodecTest {
  private static final int KINDS = 25;

  private final Random random = new Random(42);

  @Test
  void everyMessageRoundTrips() {
    for (int round = 0; round < 500; round++) {
      for (int kind = 0; kind < KINDS; kind++) {
        PeerMessage message = message(kind);
        assertThat(PeerCodec.decode(bytes(List.of(message)))).containsExactly(message);
      }
    }
  }

  @Test
  void framePreservesMessageOrder() {
    List<PeerMessage> messages =
        IntStream.range(0, 200).mapToObj(_ -> message(random.nextInt(KINDS))).toList();

    assertThat(PeerCodec.decode(bytes(messages))).isEqualTo(messages);
  }

  @Test
  void messageOfALaterReleaseIsSkipped() {
    PeerMessage known = message(0);
    var frame = new FieldWriter();
    frame.sized(() -> frame.varint(9_999).text("fields of a later release"));
    frame.raw(bytes(List.of(known)));
    assertThat(PeerCodec.decode(frame.toBuffer())).containsExactly(known);
  }

  @Test
  void contradictoryOffsetsAreRejected() {
    var epochs = List.of(new EpochHistory.Entry(2, 5), new EpochHistory.Entry(1, 6));
    var span = new BatchSpan(ByteBuffer.allocate(1), 5, 9, epochs);
    for (PeerMessage message :
        List.of(
            replication(new ReplicaMessage.Append(2, span, 0)),
            replication(new ReplicaMessage.Begin(2, new EpochHistory(epochs, 5, 9))),
            new PeerMessage.Snapshot(1, 1, 1, 10, 8, ByteBuffer.allocate(3)),
            new PeerMessage.Loads(List.of(new LoadReport(partition(), -1, 0, 0, 0, false, 0))))) {
      assertThatMalformed(bytes(List.of(message)));
    }
  }

  @Test
  void truncatedFrameIsRejected() {
    for (int kind = 0; kind < KINDS; kind++) {
      ByteBuffer whole = bytes(List.of(message(kind)));
      for (int length = 1; length < Math.min(whole.remaining(), 400); length++) {
        ByteBuffer truncated = whole.slice(0, length);
        assertThatMalformed(truncated);
      }
    }
  }

  private Assurance assurance() {
    return Assurance.values()[random.nextInt(Assurance.values().length)];
  }

  private static void assertThatMalformed(ByteBuffer frame) {
    assertThatCode(() -> PeerCodec.decode(frame)).isInstanceOf(MalformedData.class);
  }

  @Test
  @Tag("slow")
  void corruptFrameThrowsOnlyMalformedData() {
    for (int round = 0; round < 20_000; round++) {
      byte[] bytes = bytes(List.of(message(random.nextInt(KINDS)))).array();
      for (int flips = 1 + random.nextInt(6); flips > 0; flips--) {
        bytes[random.nextInt(Math.min(bytes.length, 80))] = (byte) random.nextInt();
      }
      assertThatCode(
              () -> {
                try {
                  PeerCodec.decode(ByteBuffer.wrap(bytes));
                } catch (MalformedData expected) {
                  assertThat(expected).message().isNotBlank();
                }
              })
          .doesNotThrowAnyException();
    }
  }

  private static ByteBuffer bytes(List<PeerMessage> messages) {
    List<ByteBuffer> parts = PeerCodec.encode(messages);
    ByteBuffer all = ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
    parts.forEach(all::put);
    return all.flip();
  }

  private PeerMessage message(int kind) {
    return switch (kind) {
      case 0 -> replication(new ReplicaMessage.Follow(epoch()));
      case 1 -> replication(new ReplicaMessage.Begin(epoch(), history()));
      case 2 -> replication(new ReplicaMessage.Began(epoch(), offset()));
      case 3 -> replication(new ReplicaMessage.Append(epoch(), span(), offset()));
      case 4 -> replication(new ReplicaMessage.CommitAdvanced(epoch(), offset()));
      case 5 ->
          replication(new ReplicaMessage.FollowerAck(epoch(), random.nextBoolean(), offset()));
      case 6 -> replication(new ReplicaMessage.ResetLog(epoch(), offset(), blob(3_000)));
      case 7 ->
          new PeerMessage.Quorum(
              new QuorumMessage.VoteRequest(
                  epoch(), random.nextBoolean(), epoch(), offset(), epoch()));
      case 8 ->
          new PeerMessage.Quorum(
              new QuorumMessage.VoteResponse(
                  epoch(), random.nextBoolean(), random.nextBoolean(), assurance()));
      case 9 -> {
        ByteBuffer piece = blob(5_000);
        int position = random.nextInt(1_000);
        int total = position + piece.remaining() + random.nextInt(1_000);
        yield new PeerMessage.Snapshot(epoch(), offset(), epoch(), total, position, piece);
      }
      case 10 ->
          new PeerMessage.Fence(
              epoch(), list(() -> new PeerMessage.FenceOf(partition(), epoch(), epoch() % 2 == 0)));
      case 11 ->
          new PeerMessage.Fenced(
              epoch(),
              new Incarnation(offset()),
              offset(),
              list(() ->
                  new PeerMessage.FencedAt(
                      partition(), epoch(), epoch(), offset(), offset(), assurance())));
      case 12 ->
          new PeerMessage.Register(
              node(),
              uuid(),
              new Endpoint(text(), random.nextInt(65_536)),
              random.nextBoolean() ? Optional.of(text()) : Optional.empty(),
              list(() -> new FeatureRange(text(), random.nextInt(9), random.nextInt(99))),
              random.nextBoolean(),
              random.nextBoolean());
      case 13 -> new PeerMessage.InSync(partition(), epoch(), new HashSet<>(list(this::node)));
      case 14 -> new PeerMessage.ControllerRequest(random.nextLong(), blob(10_000));
      case 15 ->
          new PeerMessage.ControllerResponse(
              random.nextLong(),
              random.nextBoolean() ? Optional.of(blob(10_000)) : Optional.empty());
      case 16 -> new PeerMessage.BrokerRequest(random.nextLong(), random.nextLong(), blob(10_000));
      case 17 ->
          new PeerMessage.BrokerResponse(
              random.nextLong(),
              random.nextBoolean() ? Optional.of(blob(10_000)) : Optional.empty());
      case 20 ->
          new PeerMessage.Loads(
              list(() ->
                  new LoadReport(partition(), offset() >>> 1, offset() >>> 1, 7, 8, true, 9)));
      case 19 -> new PeerMessage.CannotLead(partition(), epoch());
      case 21 -> new PeerMessage.Quorum(new QuorumMessage.TimeoutNow(epoch()));
      case 18 -> new PeerMessage.Stopping(new Incarnation(offset()));
      case 22 -> new PeerMessage.Stall(random.nextBoolean());
      case 23 -> new PeerMessage.Ping(random.nextLong());
      case 24 -> new PeerMessage.Pong(random.nextLong());
      default ->
          new PeerMessage.Heartbeat(
              uuid(),
              random.nextBoolean(),
              Optional.of(new DiskReport(random.nextLong(), 100, 40, 5)),
              random.nextBoolean());
    };
  }

  private PeerMessage replication(ReplicaMessage message) {
    return new PeerMessage.Replication(
        random.nextInt(5) == 0 ? PartitionId.METADATA : partition(), message);
  }

  private interface Source<T> {
    T next();
  }

  private <T> List<T> list(Source<T> source) {
    var items = new ArrayList<T>();
    for (int i = random.nextInt(20); i > 0; i--) {
      items.add(source.next());
    }
    return items;
  }

  private EpochHistory history() {
    long start = random.nextInt(1_000);
    EpochHistory history = EpochHistory.emptyAt(start);
    int epoch = random.nextInt(3);
    for (int i = random.nextInt(6); i > 0; i--) {
      history = history.append(epoch, history.end() + 1 + random.nextInt(100));
      epoch += 1 + random.nextInt(3);
    }
    return random.nextBoolean()
        ? history
        : history.startAt(start + random.nextInt((int) (history.end() - start) + 1));
  }

  private BatchSpan span() {
    long from = offset();
    var epochs = new ArrayList<EpochHistory.Entry>();
    int epoch = random.nextInt(5);
    long next = from;
    do {
      epochs.add(new EpochHistory.Entry(epoch, next));
      epoch += 1 + random.nextInt(3);
      next += 1 + random.nextInt(50);
    } while (random.nextInt(3) == 0);
    ByteBuffer bytes = ByteBuffer.wrap(new byte[1 + random.nextInt(6_000)]);
    random.nextBytes(bytes.array());
    return new BatchSpan(bytes.asReadOnlyBuffer(), from, next, epochs);
  }

  private ByteBuffer blob(int most) {
    byte[] bytes = new byte[random.nextInt(most)];
    random.nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private PartitionId partition() {
    return new PartitionId(new TopicId(uuid()), random.nextInt(1_000));
  }

  private UUID uuid() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  private NodeId node() {
    return new NodeId(random.nextInt(1_000));
  }

  private int epoch() {
    return random.nextInt(1_000) - 1;
  }

  private long offset() {
    return random.nextLong() >>> 2;
  }

  private String text() {
    return "host-" + random.nextInt() + (random.nextBoolean() ? ".두레" : "");
  }
}
