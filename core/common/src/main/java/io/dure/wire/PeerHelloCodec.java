package io.dure.wire;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.NodeId;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.codec.Schema;
import io.dure.codec.Tag;
import io.dure.wire.PeerHello.Versions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Encodes and decodes the fields of a {@link PeerHello}. They are read before a version is
 * negotiated, so their layout is fixed across releases. Earlier releases write fewer fields and
 * ignore anything after their last field.
 */
final class PeerHelloCodec {
  /** The last part of a hello. New fields are added here as tagged fields. */
  record Extension(
      Versions versions,
      @Tag(0) Optional<String> configuredClusterId,
      @Tag(1) boolean forReplication,
      @Tag(2) Map<NodeId, String> members,
      @Tag(3) Optional<Integer> loop) {}

  /** A node whose hello has no extension supports only the version in the header. */
  private static final Extension NO_EXTENSION =
      new Extension(
          new Versions(PeerHello.HANDSHAKE_VERSION, PeerHello.HANDSHAKE_VERSION),
          Optional.empty(),
          false,
          Map.of(),
          Optional.empty());

  private PeerHelloCodec() {}

  static void write(PeerHello hello, FieldWriter out) {
    out.int16(PeerHello.HANDSHAKE_VERSION).int32(hello.node().value()).uuid(hello.process());
    optionalUuid(out, hello.cluster());
    endpoint(out, hello.endpoint());
    list(out, hello.founders(), out::string);
    list(out, hello.voters(), voter -> out.int32(voter.value()));
    list(out, hello.features(), it -> out.string(it.feature()).int32(it.min()).int32(it.max()));
    out.int64(hello.wallMs());
    list(out, hello.dataDirectoryHistory().processes(), out::uuid);
    optionalUuid(out.int64(hello.dataDirectoryHistory().registeredAt()), hello.missing());
    list(out, hello.furtherListeners(), it -> endpoint(out.string(it.name()), it.address()));
    Schema.of(Extension.class)
        .write(
            new Extension(
                hello.versions(),
                hello.configuredClusterId(),
                hello.forReplication(),
                hello.members(),
                hello.loop()),
            out);
  }

  /** Reads the fields after the version. Throws an unchecked exception if they are malformed. */
  static PeerHello read(FieldReader in) {
    var node = new NodeId(in.int32());
    UUID process = in.uuid();
    Optional<UUID> cluster = optionalUuid(in);
    Endpoint endpoint = endpoint(in);
    List<String> founders = list(in, in::string);
    List<NodeId> voters = list(in, () -> new NodeId(in.int32()));
    List<FeatureRange> features =
        list(in, () -> new FeatureRange(in.string(), in.int32(), in.int32()));
    long wallMs = in.int64();
    DataDirectoryHistory history = DataDirectoryHistory.NONE;
    Optional<UUID> missing = Optional.empty();
    if (in.remaining() > 0) {
      history = new DataDirectoryHistory(list(in, in::uuid), in.int64());
      missing = optionalUuid(in);
    }
    List<ListenerAddress> listeners =
        in.remaining() > 0
            ? list(in, () -> new ListenerAddress(in.string(), endpoint(in)))
            : List.of();
    Extension extension = in.remaining() > 0 ? Schema.of(Extension.class).read(in) : NO_EXTENSION;
    return new PeerHello(
        node,
        process,
        cluster,
        endpoint,
        founders,
        voters,
        features,
        wallMs,
        history,
        missing,
        listeners,
        extension.configuredClusterId(),
        extension.members(),
        extension.versions(),
        extension.forReplication(),
        extension.loop());
  }

  private static void optionalUuid(FieldWriter out, Optional<UUID> id) {
    out.bool(id.isPresent());
    id.ifPresent(out::uuid);
  }

  private static Optional<UUID> optionalUuid(FieldReader in) {
    return in.bool() ? Optional.of(in.uuid()) : Optional.empty();
  }

  private static void endpoint(FieldWriter out, Endpoint endpoint) {
    out.string(endpoint.host()).int32(endpoint.port());
  }

  private static Endpoint endpoint(FieldReader in) {
    return new Endpoint(in.string(), in.int32());
  }

  private static <T> void list(FieldWriter out, List<T> values, Consumer<T> element) {
    out.int32(values.size());
    values.forEach(element);
  }

  private static <T> List<T> list(FieldReader in, Supplier<T> element) {
    int count = in.int32();
    MalformedData.require(count >= 0 && count <= PeerHello.MAX_MEMBERS, "list size", count);
    List<T> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      values.add(element.get());
    }
    return values;
  }
}
