package io.dure.codec;

/** Thrown when the input is truncated or contains an invalid value. */
public class MalformedData extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedData(String message) {
    super(message);
  }

  /** Throws unless {@code valid} is true. */
  public static void require(boolean valid, String what, long value) {
    if (!valid) {
      throw new MalformedData("invalid " + what + ": " + value);
    }
  }

  /** Thrown for a type ID or an enum constant that only a later release declares. */
  public static final class UnknownType extends MalformedData {
    private static final long serialVersionUID = 1L;

    UnknownType(Class<?> type, Object id) {
      super("unknown " + type.getSimpleName() + ": " + id);
    }
  }
}
