package io.dure.codec;

import java.nio.ByteBuffer;

/**
 * The binary format of a record or a sealed interface, derived from its declaration. Thread-safe.
 *
 * <p>A record is its untagged fields in the order of their declaration, followed by its {@link Tag
 * tagged} fields, as in the flexible versions of Kafka's messages. A value of a sealed interface is
 * the {@link Id} of its record, followed by the record. {@link FieldTypes} lists the other types.
 *
 * <p>After a release, the order and types of a record's untagged fields and the names of enum
 * constants are fixed. Records and fields may be renamed. A constructor that throws rejects the
 * input.
 */
public final class Schema<T> {
  private static final ClassValue<Schema<?>> SCHEMAS =
      new ClassValue<>() {
        @Override
        protected Schema<?> computeValue(Class<?> type) {
          return new Schema<>(type);
        }
      };

  private final Class<T> javaType;
  private final FieldType type;

  private Schema(Class<T> javaType) {
    this.javaType = javaType;
    this.type = javaType.isSealed() ? new UnionType(javaType) : new RecordType(javaType);
  }

  /**
   * Returns the schema of the type. Throws {@link IllegalArgumentException} if the declaration
   * cannot be encoded.
   */
  @SuppressWarnings("unchecked") // the schema was created for this class
  public static <T> Schema<T> of(Class<T> type) {
    return (Schema<T>) SCHEMAS.get(type);
  }

  FieldType type() {
    return type;
  }

  public void write(T value, FieldWriter out) {
    type.write(value, out);
  }

  /**
   * Reads a value, and throws {@link MalformedData} for invalid input. Buffers in the value are
   * views of the input.
   */
  public T read(FieldReader in) {
    return javaType.cast(type.read(in));
  }

  public ByteBuffer encode(T value) {
    var out = new FieldWriter();
    write(value, out);
    return out.toBuffer();
  }

  /**
   * Like {@link #read}, for bytes that contain nothing else. The buffer's position is not changed.
   */
  public T decode(ByteBuffer bytes) {
    return decode(bytes, Long.MAX_VALUE);
  }

  /** Also limits the total number of elements in untagged collections. */
  public T decode(ByteBuffer bytes, long maxElements) {
    var in = new FieldReader(bytes);
    in.elementsLeft = maxElements;
    T value = read(in);
    in.requireEnd();
    return value;
  }
}
