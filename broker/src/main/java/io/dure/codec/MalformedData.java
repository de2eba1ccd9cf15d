package io.dure.codec;

/** Bytes that end early or hold an invalid value. */
public class MalformedData extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedData(String message) {
    super(message);
  }

  /** Throws unless {@code valid} holds. */
  public static void require(boolean valid, String what, long value) {
    if (!valid) {
      throw new MalformedData("invalid " + what + ": " + value);
    }
  }

  /** A type id or an enum constant that only a later release declares. */
  public static final class UnknownType extends MalformedData {
    private static final long serialVersionUID = 1L;

    UnknownType(Class<?> type, Object id) {
      super("unknown " + type.getSimpleName() + ": " + id);
    }
  }
}
