package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dure.schema.budget.WorkBudget;
import io.dure.text.TextInput;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;

/** Reads and compares the JSON that users write, without losing digits or repeated fields. */
public final class ExactJson {
  /** Keeps a document's tree within the heap: a token becomes a node of up to 128 bytes. */
  private static final long MAX_TOKENS = Runtime.getRuntime().maxMemory() / 256;

  public static final ObjectMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxStringLength(256 << 20)
                          .maxTokenCount(MAX_TOKENS)
                          .build())
                  .build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private ExactJson() {}

  /**
   * Parses one value, or throws an {@link IllegalArgumentException} with a message for the user.
   */
  public static JsonNode parse(String text) {
    try (JsonParser parser = MAPPER.createParser(text)) {
      return MAPPER
          .reader(WrittenNumber.factory(parser))
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .readValue(parser, JsonNode.class);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(problem(e), e);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /** Parses a key or value from a position to its end, within the current {@link WorkBudget}. */
  static JsonNode parseRecord(byte[] data, int start) throws DecodingException {
    int length = data.length - start;
    if (!TextInput.isUtf8(data, start, length)) {
      throw new DecodingException("the data is not UTF-8");
    }
    int nodes = 1;
    for (int at = start; at < data.length; at++) {
      nodes += data[at] == ',' || data[at] == '[' || data[at] == '{' ? 1 : 0;
    }
    WorkBudget.current().spend(nodes + length / 32L);
    WorkBudget.current().allocate((long) Original.HEAP_PER_NODE * nodes + 4L * length);
    try {
      return parse(new String(data, start, length, UTF_8));
    } catch (IllegalArgumentException _) {
      // The parser's message quotes the data, which those who see a client's errors may not read.
      throw new DecodingException("the data is not valid JSON, or repeats a field");
    }
  }

  /** Returns why a key or value is not one JSON value; empty if it is. */
  public static Optional<String> problem(byte[] data) {
    try {
      var _ = parseRecord(data, 0);
      return Optional.empty();
    } catch (DecodingException e) {
      return Optional.of(e.reason());
    }
  }

  /**
   * Returns a number that keeps its notation.
   *
   * @throws NumberFormatException if the text is not a number
   */
  public static JsonNode number(String text) {
    return new WrittenNumber(text);
  }

  /** Reads the value at the parser's position. Its numbers keep their notation. */
  public static JsonNode read(JsonParser parser) throws IOException {
    return MAPPER.reader(WrittenNumber.factory(parser)).readTree(parser);
  }

  /** Returns the field with this name, or else the nested one that its dots select. */
  public static JsonNode member(JsonNode object, String name) {
    if (object.has(name)) {
      return object.path(name);
    }
    JsonNode member = object;
    for (String part : name.split("\\.", -1)) {
      member = member.path(part);
    }
    return member;
  }

  /**
   * Returns {@link #utf8} of the field that becomes a record's key.
   *
   * @throws IllegalArgumentException with a message for the user if it is missing, null or empty
   */
  public static byte[] key(JsonNode field, String name) {
    if (field.isMissingNode() || field.isNull() || "".equals(field.textValue())) {
      throw new IllegalArgumentException("the field " + name + " has no value for the key");
    }
    return utf8(field);
  }

  /** Returns the content of a string, or the JSON text of any other value. */
  public static String text(JsonNode json) {
    return json.isTextual() ? json.asText() : write(json);
  }

  /**
   * Returns {@link #text} in UTF-8.
   *
   * @throws IllegalArgumentException with a message for the user if it has no such encoding
   */
  public static byte[] utf8(JsonNode json) {
    try {
      return new JsonInput(TextNode.valueOf(text(json))).utf8();
    } catch (DecodingException e) {
      throw new IllegalArgumentException(e.reason(), e);
    }
  }

  /**
   * Checks that a number is kept by a double.
   *
   * @throws IllegalArgumentException with a message for the user if it would be rounded
   */
  public static void requireDouble(String number) {
    if (number.matches(".*[NI].*")) {
      return; // NaN or Infinity
    }
    try {
      var _ =
          new JsonInput(
                  number.matches("[+-]?0*[1-9]\\d*")
                      ? BigIntegerNode.valueOf(new BigInteger(number))
                      : new WrittenNumber(number))
              .float64();
    } catch (DecodingException e) {
      throw new IllegalArgumentException(e.reason(), e);
    }
  }

  /** Returns compact JSON text that can be encoded in UTF-8, with numbers as they were read. */
  public static String write(JsonNode json) {
    var text = new StringWriter();
    try (JsonGenerator generator = MAPPER.createGenerator(text)) {
      write(json, generator);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return escapeLoneSurrogates(text.toString());
  }

  private static void write(JsonNode json, JsonGenerator generator) throws IOException {
    if (json.isObject()) {
      generator.writeStartObject();
      for (Map.Entry<String, JsonNode> field : json.properties()) {
        generator.writeFieldName(field.getKey());
        write(field.getValue(), generator);
      }
      generator.writeEndObject();
    } else if (json.isArray()) {
      generator.writeStartArray();
      for (JsonNode element : json) {
        write(element, generator);
      }
      generator.writeEndArray();
    } else if (json.isTextual()) {
      generator.writeString(json.asText());
    } else {
      generator.writeRawValue(json.asText());
    }
  }

  /** JSON can express half of a surrogate pair only as an escape sequence. */
  static String escapeLoneSurrogates(String json) {
    var escaped = new StringBuilder();
    int copied = 0;
    for (int at = 0; at < json.length(); at++) {
      char unit = json.charAt(at);
      if (Character.isSurrogate(unit)) {
        if (Character.isSupplementaryCodePoint(json.codePointAt(at))) {
          at++;
        } else {
          escaped.append(json, copied, at).append("\\u").append(HexFormat.of().toHexDigits(unit));
          copied = at + 1;
        }
      }
    }
    return copied == 0 ? json : escaped.append(json, copied, json.length()).toString();
  }

  /** Describes a syntax error without the parser's names of classes and options. */
  public static String problem(JsonProcessingException e) {
    return "invalid JSON: "
        + e.getOriginalMessage()
            .replaceFirst(", from `.*`", "")
            .replaceFirst(
                "(?s)( \\((start marker|for \\w+ starting|not recognized|of type)|: enable `).*",
                "");
  }

  /** Compares values, ignoring the order of fields and the notation of numbers. -0 is not 0. */
  static boolean isSame(JsonNode a, JsonNode b) {
    return a.equals((x, y) -> isSameScalar(x, y) ? 0 : 1, b);
  }

  private static boolean isSameScalar(JsonNode a, JsonNode b) {
    if (!a.isNumber() || !b.isNumber()) {
      return a.equals(b);
    }
    return a.decimalValue().compareTo(b.decimalValue()) == 0
        && WrittenNumber.isNegativeZero(a) == WrittenNumber.isNegativeZero(b);
  }

  /** Returns compact JSON that ignores the order of keys and the notation of numbers. */
  public static String normalized(JsonNode json) {
    var text = new StringBuilder();
    append(json, text);
    return text.toString();
  }

  private static void append(JsonNode json, StringBuilder text) {
    if (json.isNumber()) {
      text.append(json.decimalValue().stripTrailingZeros());
    } else if (json.isValueNode()) {
      text.append(json);
    } else {
      String separator = "";
      text.append(json.isArray() ? '[' : '{');
      for (int i = 0; json.isArray() && i < json.size(); i++) {
        append(json.get(i), text.append(i == 0 ? "" : ","));
      }
      for (var field : json.propertyStream().sorted(Map.Entry.comparingByKey()).toList()) {
        text.append(separator).append(new TextNode(field.getKey())).append(':');
        append(field.getValue(), text);
        separator = ",";
      }
      text.append(json.isArray() ? ']' : '}');
    }
  }

  /** Returns the checksum of decoded JSON, or an empty string if it has repeated fields. */
  public static String checksum(String json) {
    try {
      return checksum(parse(json));
    } catch (IllegalArgumentException _) {
      return "";
    }
  }

  /** Returns a checksum that is equal for values that {@link #isSame} considers equal. */
  public static String checksum(JsonNode json) {
    var crc = new CRC32();
    update(crc, json);
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  private static void update(CRC32 crc, JsonNode json) {
    String text =
        json.isNumber() ? json.decimalValue().stripTrailingZeros().toString() : json.asText();
    String sign = WrittenNumber.isNegativeZero(json) ? "-" : "";
    crc.update(
        (json.getNodeType() + " " + json.size() + " " + sign + escapeLoneSurrogates(text) + "\n")
            .getBytes(UTF_8));
    if (json.isArray()) {
      json.forEach(element -> update(crc, element));
    }
    json.properties().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEachOrdered(field -> {
          crc.update(field.getKey().getBytes(UTF_8));
          update(crc, field.getValue());
        });
  }
}
