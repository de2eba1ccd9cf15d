package io.dure.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.text.SimilarName;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A JSON value that is being encoded. Its conversions never round, and their errors name the field.
 *
 * @param path such as {@code items[2].price}; empty for the root
 */
record JsonInput(JsonNode json, String path, int depth) {
  /** Limits the work for a number such as 1e999999999. */
  static final int MAX_DIGITS = 1_000;

  /** The largest float as it is printed, which is slightly above its exact value. */
  static final double MAX_FLOAT = 3.4028235e38;

  JsonInput(JsonNode root) {
    this(root, "", 0);
  }

  /** Returns another value for the same field. */
  JsonInput with(JsonNode other) {
    return new JsonInput(other, path, depth);
  }

  DecodingException error(String problem) {
    return new DecodingException(
        (path.isEmpty() ? "the data" : "the field " + path) + " " + problem);
  }

  DecodingException expected(String what) {
    String text = json.isObject() ? "an object" : json.isArray() ? "an array" : json.toString();
    return error(
        "must be %s, but is %s"
            .formatted(what, text.length() > 60 ? text.substring(0, 60) + "…" : text));
  }

  /** Returns a field, whose JSON is a missing node if the object does not have it. */
  JsonInput field(String name) {
    return new JsonInput(json.path(name), path.isEmpty() ? name : path + "." + name, depth + 1);
  }

  Map<String, JsonInput> entries() throws DecodingException {
    require(json.isObject(), "an object");
    var entries = new LinkedHashMap<String, JsonInput>();
    json.fieldNames().forEachRemaining(name -> entries.put(name, field(name)));
    return entries;
  }

  DecodingException unknown(String name, Collection<String> known) {
    return field(name)
        .error(
            "is not in the schema"
                + SimilarName.of(name, known).map(it -> "; did you mean " + it + "?").orElse(""));
  }

  List<JsonInput> elements() throws DecodingException {
    require(json.isArray(), "an array");
    return IntStream.range(0, json.size()).mapToObj(this::element).toList();
  }

  JsonInput element(int index) {
    return new JsonInput(json.path(index), path + "[" + index + "]", depth + 1);
  }

  void require(boolean condition, String what) throws DecodingException {
    RecordSchema.checkDepth(depth);
    if (!condition) {
      throw expected(what);
    }
  }

  /** Converts a string with a function that throws an unchecked exception for a wrong one. */
  <T> T text(String what, Function<String, T> conversion) throws DecodingException {
    require(json.isTextual(), what);
    try {
      return conversion.apply(json.asText());
    } catch (RuntimeException malformed) {
      throw expected(what);
    }
  }

  String string() throws DecodingException {
    return text("a string", text -> text);
  }

  byte[] bytes() throws DecodingException {
    return text("a string in Base64", Base64.getDecoder()::decode);
  }

  boolean bool() throws DecodingException {
    require(json.isBoolean(), "true or false");
    return json.booleanValue();
  }

  double real(double max) throws DecodingException {
    if (json.isTextual() && json.asText().matches("NaN|-?Infinity")) {
      return Double.parseDouble(json.asText());
    }
    require(json.isNumber(), "a number");
    require(Math.abs(json.doubleValue()) <= max, "a number of at most " + max);
    return json.doubleValue();
  }

  /** Returns the number times 10 to the power of {@code scale}. */
  BigInteger unscaled(int scale, String what) throws DecodingException {
    require(json.isNumber(), what);
    BigDecimal number = json.decimalValue().stripTrailingZeros();
    require(number.scale() <= scale && (long) scale - number.scale() <= MAX_DIGITS, what);
    return number.setScale(scale).unscaledValue();
  }

  long integer(int bits, boolean signed) throws DecodingException {
    String what = (signed ? "a" : "a non-negative") + " whole number of " + bits + " bits";
    BigInteger number = unscaled(0, what);
    require(
        signed ? number.bitLength() < bits : number.signum() >= 0 && number.bitLength() <= bits,
        what);
    return number.longValue();
  }
}
