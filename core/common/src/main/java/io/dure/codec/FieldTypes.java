package io.dure.codec;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The supported field types: boolean, short, int, long, double, String, UUID, ByteBuffer, the IDs
 * of {@code base}, an enum (by name), a record, a sealed interface, and Optional, List, Set and Map
 * of these. Lengths are varints. Sets and maps keep their order.
 */
final class FieldTypes {
  private static final Map<Type, FieldType> SIMPLE = new HashMap<>();

  static {
    primitive(boolean.class, Boolean.class, FieldWriter::bool, FieldReader::bool, false);
    primitive(short.class, Short.class, (out, v) -> out.int16(v), FieldReader::int16, (short) 0);
    primitive(int.class, Integer.class, FieldWriter::int32, FieldReader::int32, 0);
    primitive(long.class, Long.class, FieldWriter::int64, FieldReader::int64, 0L);
    primitive(double.class, Double.class, FieldWriter::float64, FieldReader::float64, 0.0);
    SIMPLE.put(String.class, new Plain<>(FieldWriter::text, FieldReader::text, Optional.of("")));
    required(UUID.class, FieldWriter::uuid, FieldReader::uuid);
    required(
        ByteBuffer.class, (out, v) -> out.varint(v.remaining()).raw(v), in -> in.slice(in.count()));
    required(NodeId.class, (out, v) -> out.int32(v.value()), in -> NodeId.of(index(in)));
    required(TopicId.class, (out, v) -> out.uuid(v.value()), in -> new TopicId(in.uuid()));
    required(
        PartitionId.class,
        (out, v) -> out.uuid(v.topic().value()).int32(v.index()),
        in -> new PartitionId(new TopicId(in.uuid()), index(in)));
    required(
        Incarnation.class, (out, v) -> out.int64(v.value()), in -> new Incarnation(in.int64()));
  }

  private record Plain<T>(
      BiConsumer<FieldWriter, T> writer,
      Function<FieldReader, T> reader,
      Optional<Object> absentValue)
      implements FieldType {
    @Override
    @SuppressWarnings("unchecked") // the value comes from a field of this type
    public void write(Object value, FieldWriter out) {
      writer.accept(out, (T) value);
    }

    @Override
    public Object read(FieldReader in) {
      return reader.apply(in);
    }
  }

  private FieldTypes() {}

  private static <T> void primitive(
      Class<T> type,
      Class<T> boxed,
      BiConsumer<FieldWriter, T> writer,
      Function<FieldReader, T> reader,
      T zero) {
    SIMPLE.put(type, new Plain<>(writer, reader, Optional.of(zero)));
    required(boxed, writer, reader);
  }

  private static <T> void required(
      Class<T> type, BiConsumer<FieldWriter, T> writer, Function<FieldReader, T> reader) {
    SIMPLE.put(type, new Plain<>(writer, reader, Optional.empty()));
  }

  private static int index(FieldReader in) {
    int value = in.int32();
    MalformedData.require(value >= 0, "broker ID or partition index", value);
    return value;
  }

  static FieldType of(Type type) {
    FieldType simple = SIMPLE.get(type);
    if (simple != null) {
      return simple;
    }
    if (type instanceof Class<?> named && named.isEnum()) {
      return enumOf(named);
    }
    if (type instanceof Class<?> named) {
      return Schema.of(named).type();
    }
    if (!(type instanceof ParameterizedType generic)) {
      throw new IllegalArgumentException(type + " cannot be encoded");
    }
    Type raw = generic.getRawType();
    Type[] arguments = generic.getActualTypeArguments();
    if (raw.equals(Optional.class)) {
      return optionalOf(of(arguments[0]));
    } else if (raw.equals(List.class)) {
      return collectionOf(of(arguments[0]), Collections::unmodifiableList);
    } else if (raw.equals(Set.class)) {
      return collectionOf(
          of(arguments[0]), list -> Collections.unmodifiableSet(new LinkedHashSet<>(list)));
    } else if (raw.equals(Map.class)) {
      return mapOf(of(arguments[0]), of(arguments[1]));
    }
    return of(raw);
  }

  private static FieldType enumOf(Class<?> type) {
    Map<String, Enum<?>> byName = new HashMap<>();
    for (Object constant : type.getEnumConstants()) {
      byName.put(((Enum<?>) constant).name(), (Enum<?>) constant);
    }
    return new Plain<Enum<?>>(
        (out, value) -> out.text(value.name()),
        in -> {
          Enum<?> constant = byName.get(in.text());
          if (constant == null) {
            throw new MalformedData.UnknownType(type, "a constant from a newer release");
          }
          return constant;
        },
        Optional.empty());
  }

  private static FieldType optionalOf(FieldType element) {
    return new Plain<Optional<Object>>(
        (out, value) -> {
          out.bool(value.isPresent());
          value.ifPresent(present -> element.write(present, out));
        },
        in -> in.bool() ? Optional.of(element.read(in)) : Optional.empty(),
        Optional.of(Optional.empty()));
  }

  /** Returns a type with the encoding of an Optional that has a value. */
  static FieldType present(FieldType element) {
    return new Plain<>(
        (out, value) -> element.write(value, out.bool(true)),
        in -> {
          if (!in.bool()) {
            throw new MalformedData("a required field is empty");
          }
          return element.read(in);
        },
        Optional.empty());
  }

  private static FieldType collectionOf(
      FieldType element, Function<List<Object>, Collection<Object>> finish) {
    return new Plain<Collection<Object>>(
        (out, values) -> {
          out.varint(values.size());
          values.forEach(value -> element.write(value, out));
        },
        in -> {
          List<Object> values = new ArrayList<>();
          for (int i = in.elementCount(); i > 0; i--) {
            values.add(element.read(in));
          }
          return finish.apply(values);
        },
        Optional.of(finish.apply(List.of())));
  }

  private static FieldType mapOf(FieldType keys, FieldType values) {
    return new Plain<Map<Object, Object>>(
        (out, map) -> {
          out.varint(map.size());
          map.forEach((key, value) -> {
            keys.write(key, out);
            values.write(value, out);
          });
        },
        in -> {
          Map<Object, Object> map = new LinkedHashMap<>();
          for (int i = in.elementCount(); i > 0; i--) {
            map.put(keys.read(in), values.read(in));
          }
          return Collections.unmodifiableMap(map);
        },
        Optional.of(Map.of()));
  }
}
