package io.dure.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.schema.DeclaredType.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads the {@link DeclaredType}s of a JSON Schema. A value is {@link Kind#OTHER} if its schema is
 * in another document, or is composed of several.
 */
record JsonDeclaredTypes(JsonNode root) {
  private static final int MAX_STEPS = 10;

  DeclaredType of(JsonNode schema) {
    return of(schema, 0);
  }

  private DeclaredType of(JsonNode schema, int steps) {
    String reference = schema.path("$ref").asText();
    if (steps > MAX_STEPS || schema.has("allOf")) {
      return DeclaredType.of(Kind.OTHER);
    } else if (reference.equals("#") || reference.startsWith("#/")) {
      return of(root.at(reference.substring(1)), steps + 1);
    }
    JsonNode choices = schema.has("oneOf") ? schema.path("oneOf") : schema.path("anyOf");
    if (!choices.isEmpty()) {
      List<JsonNode> others =
          choices.valueStream().filter(it -> !it.path("type").asText().equals("null")).toList();
      return others.size() == 1 && !schema.has("properties")
          ? DeclaredType.union(List.of(of(others.getFirst(), steps + 1)), choices.size() > 1)
          : DeclaredType.of(Kind.OTHER);
    }
    JsonNode type = schema.path("type");
    List<String> names =
        type.isArray() ? type.valueStream().map(JsonNode::asText).toList() : List.of(type.asText());
    return DeclaredType.union(
        names.stream().filter(it -> !it.equals("null")).map(it -> named(it, schema)).toList(),
        names.contains("null"));
  }

  private DeclaredType named(String type, JsonNode schema) {
    JsonNode symbols = schema.path("enum");
    if (!symbols.isEmpty() && symbols.valueStream().allMatch(JsonNode::isTextual)) {
      return DeclaredType.oneOf(symbols.valueStream().map(JsonNode::asText).toList());
    }
    return switch (type) {
      case "object", "" ->
          schema.has("properties")
              ? DeclaredType.object(() -> members(schema))
              : DeclaredType.of(Kind.OTHER);
      case "string" ->
          DeclaredType.of(
              switch (schema.path("format").asText()) {
                case "date" -> Kind.DATE;
                case "date-time" -> Kind.INSTANT;
                default -> Kind.TEXT;
              });
      case "integer" -> DeclaredType.of(Kind.INTEGER);
      case "number" -> DeclaredType.of(Kind.NUMBER);
      case "boolean" -> DeclaredType.of(Kind.BOOLEAN);
      default -> DeclaredType.of(Kind.OTHER);
    };
  }

  private SequencedMap<String, DeclaredType> members(JsonNode schema) {
    Set<String> required =
        schema.path("required").valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    var members = new LinkedHashMap<String, DeclaredType>();
    for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
      DeclaredType type = of(property.getValue());
      members.put(property.getKey(), required.contains(property.getKey()) ? type : type.optional());
    }
    return members;
  }
}
