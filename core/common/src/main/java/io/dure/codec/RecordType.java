package io.dure.codec;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The encoding of a record: its untagged fields, the number of tagged fields that differ from their
 * absent value, and the tag, size and value of each such field.
 */
final class RecordType implements FieldType {
  private record Field(int index, Method accessor, RecordCall read, FieldType type) {
    Object of(Object record) {
      try {
        return Objects.requireNonNull(read.call(record), accessor.getName());
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read " + accessor, e);
      }
    }
  }

  private final Class<?> type;
  private final RecordCall constructor;
  private final List<Field> untagged = new ArrayList<>();
  private final Map<Integer, Field> tagged = new TreeMap<>();
  private final List<Field> required = new ArrayList<>();

  /** The constructor's arguments before anything is read. */
  private final Object[] absentValues;

  RecordType(Class<?> type) {
    if (!type.isRecord()) {
      throw new IllegalArgumentException(type + " cannot be encoded");
    }
    this.type = type;
    RecordComponent[] components = type.getRecordComponents();
    absentValues = new Object[components.length];
    Class<?>[] parameters = new Class<?>[components.length];
    for (int i = 0; i < components.length; i++) {
      parameters[i] = components[i].getType();
      add(i, components[i]);
    }
    try {
      constructor = RecordCall.of(type.getDeclaredConstructor(parameters));
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(type + " has no canonical constructor", e);
    }
  }

  private void add(int index, RecordComponent component) {
    Method accessor = component.getAccessor();
    Tag tag = component.getAnnotation(Tag.class);
    FieldType declared = FieldTypes.of(component.getGenericType());
    boolean isRequired = tag != null && tag.required();
    var field =
        new Field(
            index,
            accessor,
            RecordCall.of(accessor),
            isRequired ? FieldTypes.present(declared) : declared);
    if (tag == null) {
      untagged.add(field);
    } else if (tagged.put(tag.value(), field) != null) {
      throw new IllegalArgumentException(accessor + " has the duplicate tag " + tag.value());
    } else if (isRequired) {
      required.add(field);
    } else if (declared.absentValue().isEmpty()) {
      throw new IllegalArgumentException(accessor + " is tagged and must be an Optional");
    } else {
      absentValues[index] = declared.absentValue().orElseThrow();
    }
  }

  @Override
  public void write(Object record, FieldWriter out) {
    for (Field field : untagged) {
      field.type.write(field.of(record), out);
    }
    if (tagged.isEmpty()) {
      out.varint(0);
      return;
    }
    Map<Integer, Field> present = new TreeMap<>(tagged);
    present.values().removeIf(field -> field.of(record).equals(absentValues[field.index]));
    out.varint(present.size());
    present.forEach(
        (tag, field) -> out.varint(tag).sized(() -> field.type.write(field.of(record), out)));
  }

  @Override
  public Object read(FieldReader in) {
    Object[] values = absentValues.clone();
    for (Field field : untagged) {
      values[field.index] = field.type.read(in);
    }
    for (int i = in.count(); i > 0; i--) {
      Field field = tagged.get(in.varint());
      var value = new FieldReader(in.slice(in.int32()));
      if (field != null) {
        values[field.index] = field.type.read(value);
        value.requireEnd();
      }
    }
    for (Field field : required) {
      if (values[field.index] == null) {
        throw new MalformedData(type.getSimpleName() + " lacks " + field.accessor.getName());
      }
    }
    try {
      return constructor.call(values);
    } catch (InvocationTargetException e) {
      throw new MalformedData("invalid %s: %s".formatted(type.getSimpleName(), e.getCause()));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create a " + type, e);
    }
  }
}
