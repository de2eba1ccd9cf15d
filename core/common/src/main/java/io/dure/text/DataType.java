package io.dure.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The encoding of a key or a value that has no schema. Numbers are big-endian, as Kafka's
 * serializers write them. A UUID has 16 bytes; Kafka's {@code UUIDSerializer} writes a string.
 */
public enum DataType {
  STRING("text"),
  LONG("a whole number of 64 bits"),
  INT("a whole number of 32 bits"),
  DOUBLE("a number such as 1.5"),
  UUID("a UUID such as 123e4567-e89b-12d3-a456-426614174000"),
  HEX("pairs of hexadecimal digits");

  /** The names of all types, for help texts. */
  public static final String NAMES = "string, long, int, double, uuid or hex";

  private static final Pattern UUID_TEXT =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern DOUBLE_TEXT =
      Pattern.compile("NaN|[+-]?(Infinity|(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?)");

  private final String expected;

  DataType(String expected) {
    this.expected = expected;
  }

  /**
   * Returns the type with this name, in any case.
   *
   * @throws IllegalArgumentException with a message for the user if there is none
   */
  public static DataType named(String name) {
    for (DataType type : values()) {
      if (type.name().equalsIgnoreCase(name)) {
        return type;
      }
    }
    throw new IllegalArgumentException("there is no type " + name + "; use " + NAMES);
  }

  /**
   * Encodes a user's text.
   *
   * @throws IllegalArgumentException with a message for the user if it is not of this type
   */
  public byte[] parse(String text) {
    String word = text.strip();
    try {
      return switch (this) {
        case STRING -> text.getBytes(UTF_8);
        case LONG -> ByteBuffer.allocate(8).putLong(Long.parseLong(word)).array();
        case INT -> ByteBuffer.allocate(4).putInt(Integer.parseInt(word)).array();
        case DOUBLE ->
            ByteBuffer.allocate(8).putDouble(Double.parseDouble(like(DOUBLE_TEXT, word))).array();
        case UUID -> HexFormat.of().parseHex(like(UUID_TEXT, word).replace("-", ""));
        case HEX -> HexFormat.of().parseHex(word.replaceFirst("^0[xX]", "").replace(" ", ""));
      };
    } catch (IllegalArgumentException e) {
      String start = text.length() > 60 ? text.substring(0, 60) + "…" : text;
      throw new IllegalArgumentException(
          "the type %s requires %s, but got '%s'".formatted(this, expected, start), e);
    }
  }

  private static String like(Pattern form, String text) {
    if (!form.matcher(text).matches()) {
      throw new IllegalArgumentException();
    }
    return text;
  }

  /** Returns the text of the data, or empty if data of this type has another length. */
  public Optional<String> format(byte[] data) {
    ByteBuffer bytes = ByteBuffer.wrap(data);
    return Optional.ofNullable(
        switch (this) {
          case STRING -> new String(data, UTF_8);
          case LONG -> data.length == 8 ? Long.toString(bytes.getLong()) : null;
          case INT -> data.length == 4 ? Integer.toString(bytes.getInt()) : null;
          case DOUBLE -> data.length == 8 ? Double.toString(bytes.getDouble()) : null;
          case UUID ->
              data.length == 16
                  ? new java.util.UUID(bytes.getLong(), bytes.getLong()).toString()
                  : null;
          case HEX -> HexFormat.of().formatHex(data);
        });
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
