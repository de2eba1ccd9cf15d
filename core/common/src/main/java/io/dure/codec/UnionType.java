package io.dure.codec;

import java.util.HashMap;
import java.util.Map;

/**
 * The encoding of a sealed interface: the {@link Id} of the value's record as a varint, then the
 * record.
 */
final class UnionType implements FieldType {
  private final Class<?> union;
  private final Map<Integer, Class<?>> records = new HashMap<>();
  private final Map<Class<?>, Integer> ids = new HashMap<>();

  UnionType(Class<?> union) {
    this.union = union;
    add(union);
  }

  private void add(Class<?> type) {
    if (type.isSealed()) {
      for (Class<?> permitted : type.getPermittedSubclasses()) {
        add(permitted);
      }
      return;
    }
    Id id = type.getAnnotation(Id.class);
    if (id == null) {
      throw new IllegalArgumentException(type + " needs an @Id");
    }
    Class<?> other = records.put(id.value(), type);
    if (other != null && !other.equals(type)) {
      throw new IllegalArgumentException(type + " has the same @Id as " + other);
    }
    ids.put(type, id.value());
  }

  @Override
  public void write(Object value, FieldWriter out) {
    Integer id = ids.get(value.getClass());
    if (id == null) {
      throw new IllegalArgumentException(value.getClass() + " is not a " + union);
    }
    Schema.of(value.getClass()).type().write(value, out.varint(id));
  }

  @Override
  public Object read(FieldReader in) {
    int id = in.varint();
    Class<?> type = records.get(id);
    if (type == null) {
      throw new MalformedData.UnknownType(union, id);
    }
    return Schema.of(type).type().read(in);
  }
}
