package io.dure.schema.rules;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The restrictions of one JSON schema, in the keywords of draft 2020-12 and without annotations.
 * References make the subschemas a graph with cycles, so they are compared by identity. Only {@link
 * JsonKeywords} and {@link JsonSchemaGraph} modify them.
 */
final class Subschema {
  static final Subschema ANYTHING = new Subschema(EnumSet.allOf(JsonKind.class));
  static final Subschema NOTHING = new Subschema(EnumSet.noneOf(JsonKind.class));

  Set<JsonKind> kinds;

  /** The values of {@code enum} and {@code const} by their normalized text, if they are limited. */
  @Nullable Map<String, JsonNode> values;

  Set<String> required = Set.of();

  /** The bounds, and {@code multipleOf}. */
  final Map<String, BigDecimal> numbers = new LinkedHashMap<>();

  /** The keywords that are only compared, as text. */
  final Map<String, String> texts = new LinkedHashMap<>();

  /** The schemas of each keyword by their name or index. A single schema has an empty name. */
  final Map<String, Map<String, Subschema>> children = new LinkedHashMap<>();

  Subschema(Set<JsonKind> kinds) {
    this.kinds = kinds;
  }

  Map<String, Subschema> children(String keyword) {
    return children.getOrDefault(keyword, Map.of());
  }

  /** Returns the schema of a keyword such as {@code items}, which allows anything if absent. */
  Subschema child(String keyword) {
    return children(keyword).getOrDefault("", ANYTHING);
  }

  Subschema item(int index) {
    return children("prefixItems").getOrDefault(String.valueOf(index), child("items"));
  }

  /** Follows a reference without other keywords, so that all uses of a type are compared once. */
  Subschema target() {
    boolean alone =
        children.size() == 1
            && numbers.isEmpty()
            && texts.isEmpty()
            && required.isEmpty()
            && values == null
            && kinds.equals(ANYTHING.kinds);
    return alone ? children("$ref").getOrDefault("", this) : this;
  }

  /** Returns whether the schemas are equal apart from the contents of their children. */
  boolean hasSameKeywords(Subschema other) {
    return kinds.equals(other.kinds)
        && Objects.equals(
            values == null ? null : values.keySet(),
            other.values == null ? null : other.values.keySet())
        && required.equals(other.required)
        && numbers.equals(other.numbers)
        && texts.equals(other.texts)
        && children.keySet().equals(other.children.keySet());
  }

  /** Returns the steps that a pass over the keywords takes. */
  int size() {
    return 1 + required.size() + (values == null ? 0 : values.size());
  }
}
