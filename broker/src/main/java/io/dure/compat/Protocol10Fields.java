package io.dure.compat;

import static io.dure.codec.MalformedData.require;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The composite fields of {@link Protocol10}. Every length and count is an int32. */
final class Protocol10Fields {
  private Protocol10Fields() {}

  static FieldWriter partition(FieldWriter out, PartitionId partition) {
    return out.uuid(partition.topic().value()).int32(partition.index());
  }

  static PartitionId partition(FieldReader in) {
    return new PartitionId(new TopicId(in.uuid()), nonNegative(in));
  }

  static NodeId node(FieldReader in) {
    return NodeId.of(nonNegative(in));
  }

  static FieldWriter bytes(FieldWriter out, ByteBuffer value) {
    return out.int32(value.remaining()).raw(value);
  }

  static ByteBuffer bytes(FieldReader in) {
    return in.slice(in.int32());
  }

  static void optionalBytes(FieldWriter out, Optional<ByteBuffer> value) {
    out.bool(value.isPresent());
    value.ifPresent(present -> bytes(out, present));
  }

  static Optional<ByteBuffer> optionalBytes(FieldReader in) {
    return in.bool() ? Optional.of(bytes(in)) : Optional.empty();
  }

  static FieldWriter text(FieldWriter out, String value) {
    return bytes(out, StandardCharsets.UTF_8.encode(value));
  }

  static String text(FieldReader in) {
    return in.utf8(in.int32());
  }

  static <T> void list(FieldWriter out, Collection<T> values, Consumer<T> element) {
    out.int32(values.size());
    values.forEach(element);
  }

  static <T> List<T> list(FieldReader in, Supplier<T> element) {
    List<T> values = new ArrayList<>();
    for (int i = nonNegative(in); i > 0; i--) {
      values.add(element.get());
    }
    return values;
  }

  static void epochs(FieldWriter out, List<EpochHistory.Entry> entries) {
    list(out, entries, entry -> out.int32(entry.epoch()).int64(entry.start()));
  }

  static List<EpochHistory.Entry> epochs(FieldReader in) {
    return list(in, () -> new EpochHistory.Entry(in.int32(), in.int64()));
  }

  private static int nonNegative(FieldReader in) {
    int value = in.int32();
    require(value >= 0, "ID or count", value);
    return value;
  }
}
