package io.dure.codec;

import java.util.Optional;

/** Writes and reads the values of one Java type. Each value takes at least one byte. */
interface FieldType {
  void write(Object value, FieldWriter out);

  Object read(FieldReader in);

  /** Returns the value of an absent tagged field; empty if the type cannot be tagged. */
  default Optional<Object> absentValue() {
    return Optional.empty();
  }
}
