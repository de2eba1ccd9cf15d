package io.dure.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.UnsignedLong;
import dev.cel.common.values.NullValue;
import dev.cel.runtime.CelUnknownSet;
import dev.cel.runtime.CelVariableResolver;
import io.dure.search.SearchedRecord.RecordHeader;
import io.dure.search.Verdict.Reason;
import io.dure.text.DataType;
import java.math.BigInteger;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Presents one record to a CEL expression. Only the parts that it uses are decoded. */
final class CelVariables implements CelVariableResolver {
  private static final int MAX_INTEGER_CHARS = 20;
  private static final int VALUE_STEPS = 50;

  /**
   * How an expression uses the members with one name. The library's exception for a missing member
   * would make a search four times slower. Where the result is the same, an unknown value, which
   * passes through operators like an error, stands for the member.
   */
  enum Use {
    /** As an operand, such as {@code id} in {@code value.customer.id > 1}. */
    OPERAND,
    /** To select another member, such as {@code customer}. */
    PARENT,
    /** In {@code has}, or in several ways. */
    OTHER
  }

  private static final CelUnknownSet UNKNOWN = CelUnknownSet.create(0L);

  private final Map<String, Use> uses;
  private final SearchedRecord record;
  private final FieldPresence presence;

  /** Whether the expression has seen a null, and a key or value that is not JSON. */
  boolean hasReturnedNull;

  boolean hasReturnedText;

  CelVariables(SearchedRecord record, FieldPresence presence, Map<String, Use> uses) {
    this.uses = uses;
    this.record = record;
    this.presence = presence;
  }

  @Override
  public Optional<Object> find(String name) {
    return Optional.ofNullable(
        switch (name) {
          case "key" -> data(record.key(), name);
          case "value" -> data(record.value(), name);
          case "headers" -> headers();
          case "partition" -> (long) record.partition();
          case "offset" -> record.offset();
          case "timestamp" -> record.timestampMs();
          default -> null;
        });
  }

  private Map<String, Object> headers() {
    Map<String, Object> headers = new LinkedHashMap<>();
    for (RecordHeader header : record.headers()) {
      byte[] text = header.text();
      spend(header.name().length() + (text == null ? 0 : text.length));
      headers.put(header.name(), text == null ? NullValue.NULL_VALUE : new String(text, UTF_8));
    }
    return headers;
  }

  private Object nullValue() {
    hasReturnedNull = true;
    return NullValue.NULL_VALUE;
  }

  private void spend(int bytes) {
    record.value().work().spend((long) VALUE_STEPS + bytes);
  }

  /**
   * A JSON object or array is structured, a given numeric type is a number, and the rest is text.
   */
  private Object data(RecordData data, String name) {
    byte[] text = data.text();
    if (text == null) {
      return nullValue();
    }
    JsonView json = data.json();
    if (json.isComplete()) {
      return value(Objects.requireNonNullElse(json.payload(), json), name);
    }
    spend(text.length);
    hasReturnedText = true;
    String plain = new String(text, UTF_8);
    return switch (data.type().orElse(DataType.STRING)) {
      case LONG, INT, DOUBLE -> number(plain);
      case STRING, UUID, HEX -> plain;
    };
  }

  private Object value(JsonView json, String path) {
    spend(0);
    if ((json.isObject() || json.isArray()) && !json.isComplete()) {
      throw new UnexaminedException(Reason.NOT_JSON, "");
    } else if (json.isObject()) {
      return new Members(json, path);
    } else if (json.isArray()) {
      return new Elements(json, path);
    }
    String text = json.text();
    return json.isString()
        ? text
        : switch (text) {
          case "null" -> nullValue();
          case "true" -> true;
          case "false" -> false;
          default -> number(text);
        };
  }

  /** Integers of up to 64 bits, signed or not, stay exact. */
  private static Object number(String text) {
    try {
      if (text.length() <= MAX_INTEGER_CHARS && isInteger(text)) {
        var integer = new BigInteger(text);
        if (integer.bitLength() < Long.SIZE) {
          return integer.longValue();
        } else if (integer.bitLength() == Long.SIZE && integer.signum() > 0) {
          return UnsignedLong.valueOf(integer);
        }
      }
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      throw new UnexaminedException(Reason.NOT_JSON, "");
    }
  }

  private static boolean isInteger(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) == '.' || text.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }

  private @Nullable Object missing(@Nullable Object name) {
    return switch (uses.getOrDefault(String.valueOf(name), Use.OTHER)) {
      case OPERAND -> UNKNOWN;
      case PARENT ->
          new AbstractMap<String, Object>() {
            @Override
            public @Nullable Object get(@Nullable Object member) {
              return missing(member);
            }

            @Override
            public Set<Map.Entry<String, Object>> entrySet() {
              return Set.of();
            }
          };
      case OTHER -> null;
    };
  }

  private final class Members extends AbstractMap<String, Object> {
    private final JsonView json;
    private final String path;

    /** The library iterates more than once, and compares the entries by identity. */
    private final Map<String, Object> all = new LinkedHashMap<>();

    Members(JsonView json, String path) {
      this.json = json;
      this.path = path;
    }

    @Override
    public @Nullable Object get(@Nullable Object name) {
      JsonView member = find(name);
      return member == null ? missing(name) : value(member, path + "." + name);
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
      return find(name) != null;
    }

    private @Nullable JsonView find(@Nullable Object name) {
      JsonView member = name instanceof String text ? json.member(text) : null;
      presence.note(path + "." + name, member != null);
      return member;
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
      for (int i = 0; i < json.size(); i++) {
        all.put(json.name(i), value(json.child(i), path + ".*"));
      }
      return all.entrySet();
    }
  }

  private final class Elements extends AbstractList<Object> {
    private final JsonView json;
    private final String path;

    Elements(JsonView json, String path) {
      this.json = json;
      this.path = path;
    }

    @Override
    public Object get(int index) {
      return value(json.child(Objects.checkIndex(index, size())), path);
    }

    @Override
    public int size() {
      return json.size();
    }
  }
}
