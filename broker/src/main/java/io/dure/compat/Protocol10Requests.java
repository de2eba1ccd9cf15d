package io.dure.compat;

import static io.dure.compat.Protocol10Fields.partition;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.ConsoleRequest;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.PeerRequest.AdoptedEpochs;
import io.dure.rpc.PeerRequest.Authorities;
import io.dure.rpc.PeerRequest.Kafka;
import io.dure.rpc.RequestCodec;
import io.dure.rpc.TypedRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Translates between typed requests and their {@link Protocol10} formats. In that protocol, a
 * request is either a Kafka request or has a negative number in place of the API key.
 */
final class Protocol10Requests {
  static final short CONSOLE = -2;
  private static final short EPOCHS = -3;
  private static final short RECORDS_AS_WRITTEN = -4;
  private static final short RECORDS_AS_COMPACTED = -5;
  private static final short AUTHORITIES = -6;

  private static final int UNKNOWN_EPOCH = Integer.MAX_VALUE;

  /**
   * A translated request, and the function that translates its response back, if there is a
   * response.
   */
  record Translation(ByteBuffer request, Function<ByteBuffer, Optional<ByteBuffer>> response) {}

  private Protocol10Requests() {}

  /** Translates an encoded typed request for a node of release e4e672d3. */
  static Translation outgoing(ByteBuffer typed) {
    TypedRequest<?> request = RequestCodec.decode(typed);
    return switch (request) {
      case Kafka kafka -> toOld(kafka, kafka.request(), Kafka.Response::new);
      case AdoptedEpochs epochs -> {
        var out = new FieldWriter().int16(EPOCHS);
        epochs.partitions().forEach(each -> partition(out, each));
        yield toOld(epochs, out.toBuffer(), Protocol10Requests::readEpochs);
      }
      case PeerRequest.Repair repair -> {
        var out =
            new FieldWriter().int16(repair.compacted() ? RECORDS_AS_COMPACTED : RECORDS_AS_WRITTEN);
        partition(out, repair.partition()).int64(repair.from()).int64(repair.end());
        yield toOld(repair, out.toBuffer(), batches -> new PeerRequest.Batches(batches, 0));
      }
      case Authorities authorities ->
          toOld(
              authorities,
              textRequest(AUTHORITIES, authorities.replacement().orElse("")),
              Protocol10Requests::readAuthorities);
      case DescribeNode describe ->
          toOld(
              describe,
              textRequest(CONSOLE, StatusText.VITALS),
              bytes -> StatusText.readVitals(utf8(bytes)));
      case AdminRequest.NodeRequest<?> ofNode -> AdminPeerRequests.outgoing(ofNode);
      case AdminRequest.DescribeBalance balance -> AdminPeerRequests.outgoing(balance);
      case PeerRequest.Relay relay -> AdminPeerRequests.outgoing(relay);
      case ConsoleRequest<?> console -> ConsoleQueries.outgoing(console);
      default -> unsupported();
    };
  }

  /** Translates a request from a node of release e4e672d3. */
  static Translation incoming(ByteBuffer old) {
    if (old.equals(textRequest(CONSOLE, StatusText.VITALS))) {
      // A node always describes itself, regardless of the node ID in the request.
      return toTyped(
          new DescribeNode(NodeId.of(0)),
          status -> StandardCharsets.UTF_8.encode(StatusText.writeVitals(status)));
    }
    var in = new FieldReader(old);
    short key = in.int16();
    return switch (key) {
      case EPOCHS -> {
        List<PartitionId> partitions = new ArrayList<>();
        while (in.remaining() > 0) {
          partitions.add(partition(in));
        }
        yield toTyped(new AdoptedEpochs(partitions), Protocol10Requests::writeEpochs);
      }
      case RECORDS_AS_WRITTEN, RECORDS_AS_COMPACTED ->
          toTyped(
              new PeerRequest.Repair(
                  partition(in), in.int64(), in.int64(), key == RECORDS_AS_COMPACTED),
              PeerRequest.Batches::batches);
      case AUTHORITIES ->
          toTyped(
              new Authorities(Optional.of(in.utf8(in.remaining())).filter(pem -> !pem.isEmpty())),
              Protocol10Requests::writeAuthorities);
      case CONSOLE -> ConsoleQueries.incoming(in.utf8(in.remaining()));
      default ->
          AdminPeerRequests.incoming(old)
              .orElseGet(() -> toTyped(new Kafka(old), Kafka.Response::body));
    };
  }

  /**
   * Creates an outgoing translation. It retains only the request's type, because the request may be
   * large.
   */
  static <R> Translation toOld(
      TypedRequest<R> request, ByteBuffer old, Function<ByteBuffer, R> read) {
    var schema = RequestCodec.responseSchema(request);
    return new Translation(old, bytes -> Optional.of(schema.encode(read.apply(bytes))));
  }

  static <R> Translation toTyped(TypedRequest<R> request, Function<R, ByteBuffer> write) {
    var schema = RequestCodec.responseSchema(request);
    return new Translation(
        RequestCodec.encode(request), bytes -> Optional.of(write.apply(schema.decode(bytes))));
  }

  /**
   * Translates an outgoing request that release e4e672d3 does not support. It is sent as an empty
   * console query, because that release logs a warning for an unknown key.
   */
  static Translation unsupported() {
    return new Translation(textRequest(CONSOLE, ""), _ -> Optional.empty());
  }

  /**
   * Translates an incoming request that has no typed equivalent. ID 0 is not used by any request.
   */
  static Translation unknown() {
    return new Translation(new FieldWriter().varint(0).toBuffer(), _ -> Optional.empty());
  }

  private static AdoptedEpochs.Response readEpochs(ByteBuffer bytes) {
    List<Optional<Integer>> epochs = new ArrayList<>();
    for (var in = new FieldReader(bytes); in.remaining() > 0; ) {
      epochs.add(Optional.of(in.int32()).filter(epoch -> epoch != UNKNOWN_EPOCH));
    }
    return new AdoptedEpochs.Response(epochs);
  }

  private static ByteBuffer writeEpochs(AdoptedEpochs.Response response) {
    var out = new FieldWriter();
    response.epochs().forEach(epoch -> out.int32(epoch.orElse(UNKNOWN_EPOCH)));
    return out.toBuffer();
  }

  private static Authorities.Response readAuthorities(ByteBuffer bytes) {
    String text = utf8(bytes);
    return text.contains("-----BEGIN ")
        ? new Authorities.Trusted(text)
        : new Authorities.Rejected(text);
  }

  private static ByteBuffer writeAuthorities(Authorities.Response response) {
    return StandardCharsets.UTF_8.encode(
        switch (response) {
          case Authorities.Trusted(String pem) -> pem;
          case Authorities.Rejected(String reason) -> reason;
        });
  }

  static ByteBuffer textRequest(short key, String text) {
    return new FieldWriter().int16(key).raw(text.getBytes(StandardCharsets.UTF_8)).toBuffer();
  }

  static String utf8(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }
}
