package io.dure.compat;

import static io.dure.compat.Protocol10Fields.bytes;
import static io.dure.compat.Protocol10Fields.epochs;
import static io.dure.compat.Protocol10Fields.list;
import static io.dure.compat.Protocol10Fields.node;
import static io.dure.compat.Protocol10Fields.optionalBytes;
import static io.dure.compat.Protocol10Fields.partition;
import static io.dure.compat.Protocol10Fields.text;

import io.dure.base.Assurance;
import io.dure.base.CheckFailed;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.quorum.QuorumMessage;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.peer.PeerProtocol;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Version 10 of the peer protocol, used by release {@code e4e672d3}. Each message is a type byte
 * followed by its fields. Messages and fields that this version does not support are not sent.
 */
public final class Protocol10 implements PeerProtocol {
  // A registration carries two flags as entries after its features.
  private static final FeatureRange RECORDED_IN_DIRECTORY =
      new FeatureRange("dure.remembered.lives", 0, 0);
  private static final FeatureRange CONTROLLER_ONLY =
      new FeatureRange("dure.controller.only", 0, 0);

  private static final int FOLLOW = 1;
  private static final int BEGIN = 2;
  private static final int BEGAN = 3;
  private static final int APPEND = 4;
  private static final int ADVANCE = 5;
  private static final int ACKED = 6;
  private static final int RESET_LOG = 7;
  private static final int VOTE_REQUEST = 10;
  private static final int VOTE = 11;
  private static final int SNAPSHOT = 12;
  private static final int FENCE = 13;
  private static final int FENCED = 14;
  private static final int REGISTER = 15;
  private static final int IN_SYNC = 16;
  private static final int CONTROLLER_REQUEST = 17;
  private static final int CONTROLLER_RESPONSE = 18;
  private static final int HEARTBEAT = 19;
  private static final int BROKER_REQUEST = 20;
  private static final int BROKER_RESPONSE = 21;
  private static final int OPENED = 22;
  private static final int LOG_START = 23;
  private static final int STOPPING = 24;
  private static final int CANNOT_LEAD = 25;
  private static final int LOADS = 26;
  private static final int TIMEOUT_NOW = 27;

  /**
   * A pre-vote for this epoch, which no candidate can win, serves as a request for the voter's
   * epoch.
   */
  private static final int EPOCH_REQUEST = -1;

  private final OpenRequests sent = new OpenRequests();
  private final OpenRequests received = new OpenRequests();

  @Override
  public int version() {
    return 10;
  }

  @Override
  public List<ByteBuffer> encode(List<PeerMessage> messages) {
    var out = new FieldWriter();
    messages.forEach(message -> write(message, out));
    return out.toParts();
  }

  @Override
  public List<PeerMessage> decode(ByteBuffer frame) {
    var in = new FieldReader(frame);
    var messages = new ArrayList<PeerMessage>(4);
    try {
      while (in.remaining() > 0) {
        messages.add(read(in));
        messages.getLast().verify();
      }
    } catch (CheckFailed e) {
      throw new MalformedData(String.valueOf(e.getMessage()));
    }
    return messages;
  }

  private void write(PeerMessage message, FieldWriter out) {
    switch (message) {
      case PeerMessage.Replication m -> writeReplication(m.partition(), m.message(), out);
      case PeerMessage.Quorum m -> writeQuorum(m.message(), out);
      case PeerMessage.Snapshot m -> {
        out.int8(SNAPSHOT).int32(m.epoch()).int64(m.end()).int32(m.lastEpoch());
        bytes(out.int32(m.totalBytes()).int32(m.position()), m.bytes());
      }
      case PeerMessage.Fence m ->
          list(
              out.int8(FENCE).int32(m.controllerEpoch()),
              m.partitions(),
              each -> partition(out, each.partition()).int32(each.epoch()));
      case PeerMessage.Fenced m -> {
        out.int8(FENCED).int32(m.controllerEpoch()).int64(m.incarnation().value());
        list(
            out.int64(m.imageEnd()),
            m.partitions(),
            each ->
                partition(out, each.partition())
                    .int32(each.epoch())
                    .int32(each.joinedEpoch())
                    .int64(each.start())
                    .int64(each.end()));
      }
      case PeerMessage.Register m -> writeRegistration(m, out);
      case PeerMessage.InSync m ->
          list(
              partition(out.int8(IN_SYNC), m.partition()).int32(m.epoch()),
              m.replicas(),
              each -> out.int32(each.value()));
      case PeerMessage.Loads m ->
          list(
              out.int8(LOADS),
              m.partitions(),
              each ->
                  partition(out, each.partition())
                      .int64(each.bytes())
                      .int64(each.bytesPerSecond()));
      case PeerMessage.Opened m -> partition(out.int8(OPENED), m.partition()).int32(m.epoch());
      case PeerMessage.CannotLead m ->
          partition(out.int8(CANNOT_LEAD), m.partition()).int32(m.epoch());
      case PeerMessage.Stopping m -> out.int8(STOPPING).int64(m.incarnation().value());
      case PeerMessage.LogStart m ->
          partition(out.int8(LOG_START), m.partition())
              .int32(m.epoch())
              .int64(m.start())
              .int64(m.durableStart());
      case PeerMessage.Heartbeat m -> out.int8(HEARTBEAT).uuid(m.process()).bool(m.diskLow());
      case PeerMessage.ControllerRequest m ->
          bytes(out.int8(CONTROLLER_REQUEST).int64(m.id()), outgoing(m.id(), m.request()));
      case PeerMessage.BrokerRequest m ->
          bytes(
              out.int8(BROKER_REQUEST).int64(m.life()).int64(m.id()),
              outgoing(m.id(), m.request()));
      case PeerMessage.ControllerResponse m ->
          optionalBytes(
              out.int8(CONTROLLER_RESPONSE).int64(m.id()),
              received.translate(m.id(), m.response()));
      case PeerMessage.BrokerResponse m ->
          optionalBytes(
              out.int8(BROKER_RESPONSE).int64(m.id()), received.translate(m.id(), m.response()));
      default -> {}
    }
  }

  private ByteBuffer outgoing(long id, ByteBuffer request) {
    return sent.open(id, Protocol10Requests.outgoing(request));
  }

  private ByteBuffer incoming(long id, FieldReader in) {
    return received.open(id, Protocol10Requests.incoming(bytes(in)));
  }

  private static void writeRegistration(PeerMessage.Register m, FieldWriter out) {
    out.int8(REGISTER).int32(m.node().value()).uuid(m.process());
    text(out, m.endpoint().host()).int32(m.endpoint().port()).bool(m.rack().isPresent());
    m.rack().ifPresent(rack -> text(out, rack));
    List<FeatureRange> entries = new ArrayList<>(m.features());
    if (m.recordedInDirectory()) {
      entries.add(RECORDED_IN_DIRECTORY);
    }
    if (m.controllerOnly()) {
      entries.add(CONTROLLER_ONLY);
    }
    list(out, entries, each -> text(out, each.feature()).int32(each.min()).int32(each.max()));
  }

  private static void writeReplication(PartitionId id, ReplicaMessage message, FieldWriter out) {
    switch (message) {
      case ReplicaMessage.Follow m -> header(out, FOLLOW, id, m);
      case ReplicaMessage.Begin m ->
          epochs(
              header(out, BEGIN, id, m).int64(m.startLog().start()).int64(m.startLog().end()),
              m.startLog().entries());
      case ReplicaMessage.Began m -> header(out, BEGAN, id, m).int64(m.end());
      case ReplicaMessage.Append m -> {
        BatchSpan span = m.records();
        header(out, APPEND, id, m).int64(m.highWatermark()).int64(span.from()).int64(span.end());
        epochs(out, span.epochs());
        bytes(out, span.bytes());
      }
      case ReplicaMessage.CommitAdvanced m -> header(out, ADVANCE, id, m).int64(m.highWatermark());
      case ReplicaMessage.LeaderRecordedEnd m -> header(out, ADVANCE, id, m).int64(-1 - m.end());
      case ReplicaMessage.FollowerAck m ->
          header(out, ACKED, id, m).bool(m.joined()).int64(m.flushedEnd());
      case ReplicaMessage.ResetLog m ->
          bytes(header(out, RESET_LOG, id, m).int64(m.start()), m.producers());
      default -> {}
    }
  }

  private static FieldWriter header(FieldWriter out, int type, PartitionId id, ReplicaMessage m) {
    return partition(out.int8(type), id).int32(m.epoch());
  }

  private static void writeQuorum(QuorumMessage message, FieldWriter out) {
    switch (message) {
      case QuorumMessage.EpochRequest _ ->
          writeQuorum(new QuorumMessage.VoteRequest(EPOCH_REQUEST, true, -1, 0, -1), out);
      case QuorumMessage.VoteRequest m ->
          out.int8(VOTE_REQUEST)
              .int32(m.epoch())
              .bool(m.preVote())
              .int32(m.joinedEpoch())
              .int64(m.end())
              .int32(m.transferEpoch());
      case QuorumMessage.VoteResponse m ->
          out.int8(VOTE).int32(m.epoch()).bool(m.preVote()).bool(m.granted());
      case QuorumMessage.TimeoutNow m -> out.int8(TIMEOUT_NOW).int32(m.epoch());
      default -> {}
    }
  }

  private PeerMessage read(FieldReader in) {
    int type = in.int8();
    return switch (type) {
      case FOLLOW, BEGIN, BEGAN, APPEND, ADVANCE, ACKED, RESET_LOG ->
          new PeerMessage.Replication(partition(in), readReplication(type, in.int32(), in));
      case VOTE_REQUEST -> new PeerMessage.Quorum(readVoteRequest(in));
      case VOTE ->
          new PeerMessage.Quorum(
              new QuorumMessage.VoteResponse(
                  in.int32(), in.bool(), in.bool(), Assurance.UNREPORTED));
      case TIMEOUT_NOW -> new PeerMessage.Quorum(new QuorumMessage.TimeoutNow(in.int32()));
      case SNAPSHOT ->
          new PeerMessage.Snapshot(
              in.int32(), in.int64(), in.int32(), in.int32(), in.int32(), bytes(in));
      case FENCE ->
          new PeerMessage.Fence(
              in.int32(), list(in, () -> new PeerMessage.FenceOf(partition(in), in.int32())));
      case FENCED ->
          new PeerMessage.Fenced(
              in.int32(),
              new Incarnation(in.int64()),
              in.int64(),
              list(in, () -> readFencedAt(in)));
      case REGISTER -> readRegistration(in);
      case IN_SYNC ->
          new PeerMessage.InSync(partition(in), in.int32(), Set.copyOf(list(in, () -> node(in))));
      case LOADS ->
          new PeerMessage.Loads(
              list(in, () -> new PeerMessage.LoadOf(partition(in), in.int64(), in.int64())));
      case OPENED -> new PeerMessage.Opened(partition(in), in.int32());
      case CANNOT_LEAD -> new PeerMessage.CannotLead(partition(in), in.int32());
      case STOPPING -> new PeerMessage.Stopping(new Incarnation(in.int64()));
      case LOG_START -> new PeerMessage.LogStart(partition(in), in.int32(), in.int64(), in.int64());
      case HEARTBEAT -> new PeerMessage.Heartbeat(in.uuid(), in.bool());
      case CONTROLLER_REQUEST -> {
        long id = in.int64();
        yield new PeerMessage.ControllerRequest(id, incoming(id, in));
      }
      case BROKER_REQUEST -> {
        long life = in.int64();
        long id = in.int64();
        yield new PeerMessage.BrokerRequest(life, id, incoming(id, in));
      }
      case CONTROLLER_RESPONSE -> {
        long id = in.int64();
        yield new PeerMessage.ControllerResponse(id, sent.translate(id, optionalBytes(in)));
      }
      case BROKER_RESPONSE -> {
        long id = in.int64();
        yield new PeerMessage.BrokerResponse(id, sent.translate(id, optionalBytes(in)));
      }
      default -> throw new MalformedData("unknown message type " + type);
    };
  }

  private static QuorumMessage readVoteRequest(FieldReader in) {
    var request =
        new QuorumMessage.VoteRequest(in.int32(), in.bool(), in.int32(), in.int64(), in.int32());
    return request.preVote() && request.epoch() == EPOCH_REQUEST
        ? new QuorumMessage.EpochRequest()
        : request;
  }

  private static PeerMessage.FencedAt readFencedAt(FieldReader in) {
    return new PeerMessage.FencedAt(
        partition(in), in.int32(), in.int32(), in.int64(), in.int64(), Assurance.UNREPORTED);
  }

  private static PeerMessage.Register readRegistration(FieldReader in) {
    NodeId node = node(in);
    UUID process = in.uuid();
    var endpoint = new Endpoint(text(in), in.int32());
    Optional<String> rack = in.bool() ? Optional.of(text(in)) : Optional.empty();
    List<FeatureRange> entries =
        new ArrayList<>(list(in, () -> new FeatureRange(text(in), in.int32(), in.int32())));
    boolean controllerOnly = entries.remove(CONTROLLER_ONLY);
    boolean recordedInDirectory = entries.remove(RECORDED_IN_DIRECTORY);
    return new PeerMessage.Register(
        node, process, endpoint, rack, entries, controllerOnly, recordedInDirectory);
  }

  private static ReplicaMessage readReplication(int type, int epoch, FieldReader in) {
    return switch (type) {
      case FOLLOW -> new ReplicaMessage.Follow(epoch);
      case BEGIN -> {
        long start = in.int64();
        long end = in.int64();
        yield new ReplicaMessage.Begin(epoch, new EpochHistory(epochs(in), start, end));
      }
      case BEGAN -> new ReplicaMessage.Began(epoch, in.int64());
      case APPEND -> {
        long highWatermark = in.int64();
        long from = in.int64();
        long end = in.int64();
        List<EpochHistory.Entry> epochs = epochs(in);
        yield new ReplicaMessage.Append(
            epoch, new BatchSpan(bytes(in), from, end, epochs), highWatermark);
      }
      case ADVANCE -> {
        long value = in.int64();
        yield value < 0
            ? new ReplicaMessage.LeaderRecordedEnd(epoch, -1 - value)
            : new ReplicaMessage.CommitAdvanced(epoch, value);
      }
      case ACKED -> new ReplicaMessage.FollowerAck(epoch, in.bool(), in.int64());
      default -> new ReplicaMessage.ResetLog(epoch, in.int64(), bytes(in));
    };
  }
}
