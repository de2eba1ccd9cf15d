package io.dure.schema.rules;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.EnumSet;
import java.util.Set;

/** The disjoint kinds of JSON values that the keyword {@code type} can tell apart. */
enum JsonKind {
  NULL("null"),
  BOOLEAN("a boolean"),
  INTEGER("an integer"),
  FRACTION("a number with a fraction"),
  /** An integer from draft 6 on, but not in draft 4. */
  WHOLE("a number such as 1.0"),
  STRING("a string"),
  ARRAY("an array"),
  OBJECT("an object");

  final String description;

  JsonKind(String description) {
    this.description = description;
  }

  /** Returns the kinds of a type's name, or none if the name is unknown. */
  static Set<JsonKind> named(String type, int draft) {
    return switch (type) {
      case "null" -> EnumSet.of(NULL);
      case "boolean" -> EnumSet.of(BOOLEAN);
      case "integer" -> draft == 4 ? EnumSet.of(INTEGER) : EnumSet.of(INTEGER, WHOLE);
      case "number" -> EnumSet.of(INTEGER, WHOLE, FRACTION);
      case "string" -> EnumSet.of(STRING);
      case "array" -> EnumSet.of(ARRAY);
      case "object" -> EnumSet.of(OBJECT);
      default -> EnumSet.noneOf(JsonKind.class);
    };
  }

  /** Returns whether a value of this kind can equal the given one. */
  boolean has(JsonNode value) {
    return switch (this) {
      case NULL -> value.isNull();
      case BOOLEAN -> value.isBoolean();
      case INTEGER, WHOLE, FRACTION ->
          value.isNumber()
              && (value.decimalValue().stripTrailingZeros().scale() > 0) == (this == FRACTION);
      case STRING -> value.isTextual();
      case ARRAY -> value.isArray();
      case OBJECT -> value.isObject();
    };
  }

  /** Returns whether a keyword restricts values of this kind. */
  boolean obeys(String keyword) {
    return switch (keyword) {
      case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf" ->
          this == INTEGER || this == WHOLE || this == FRACTION;
      case "minLength", "maxLength", "pattern", "format", "contentEncoding", "contentMediaType" ->
          this == STRING;
      case "minItems", "maxItems", "uniqueItems", "contains", "unevaluatedItems" -> this == ARRAY;
      case "minProperties",
          "maxProperties",
          "propertyNames",
          "unevaluatedProperties",
          "dependentRequired",
          "dependentSchemas" ->
          this == OBJECT;
      default -> true;
    };
  }
}
