package io.dure.schema.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A set of documents that a writer may produce. Every answer may describe a larger set than the
 * true one, but never a smaller one, so ignoring a keyword is always safe here.
 *
 * @param schemas the schemas that accept each document, including those of {@code allOf} and {@code
 *     $ref}
 * @param excluded lists of schemas that accept none of them
 * @param choices the {@code anyOf} and {@code oneOf} that {@link #alternatives} has not divided yet
 * @param values the possible values by their normalized text, if they are limited
 */
record JsonDocuments(
    Limits limits,
    Set<Subschema> schemas,
    List<List<Subschema>> excluded,
    List<Choice> choices,
    Set<JsonKind> kinds,
    @Nullable Map<String, JsonNode> values) {
  record Choice(List<Subschema> branches, boolean exclusive) {}

  /** A lower bound. An upper bound is represented as the lower bound of the negated value. */
  private record Bound(BigDecimal value, boolean exclusive) {
    static final Comparator<Bound> ORDER =
        Comparator.comparing(Bound::value).thenComparing(Bound::exclusive);

    static Bound of(String keyword, BigDecimal limit) {
      return new Bound(isLower(keyword) ? limit : limit.negate(), keyword.startsWith("exclusive"));
    }

    static boolean isLower(String keyword) {
      return keyword.startsWith("min") || keyword.endsWith("Minimum");
    }

    Bound forIntegers() {
      return new Bound(
          exclusive
              ? value.setScale(0, RoundingMode.FLOOR).add(BigDecimal.ONE)
              : value.setScale(0, RoundingMode.CEILING),
          false);
    }
  }

  private static final List<JsonNode> LITERALS =
      List.of(NullNode.instance, BooleanNode.TRUE, BooleanNode.FALSE);

  static JsonDocuments of(List<Subschema> schemas, Limits limits) {
    return new JsonDocuments(limits, Set.of(), List.of(), List.of(), Subschema.ANYTHING.kinds, null)
        .and(schemas);
  }

  /** Returns the documents that the given schemas also accept. */
  JsonDocuments and(List<Subschema> more) {
    limits.step(2L + schemas.size() + excluded.size() + choices.size());
    var all = new LinkedHashSet<>(schemas);
    var allExcluded = new ArrayList<>(excluded);
    var allChoices = new ArrayList<>(choices);
    var commonKinds = EnumSet.copyOf(kinds);
    Map<String, JsonNode> common = values;
    for (var queue = new ArrayDeque<>(more); !queue.isEmpty(); ) {
      Subschema schema = queue.remove();
      limits.step(1);
      if (all.add(schema)) {
        queue.addAll(schema.children("$ref").values());
        queue.addAll(schema.children("allOf").values());
        schema.children("not").values().forEach(not -> allExcluded.add(List.of(not)));
        for (String keyword : List.of("oneOf", "anyOf")) {
          if (schema.children.containsKey(keyword)) {
            limits.step(schema.children(keyword).size() / 8);
            var branches = List.copyOf(schema.children(keyword).values());
            allChoices.add(new Choice(branches, keyword.equals("oneOf")));
          }
        }
        commonKinds.retainAll(schema.kinds);
        common = intersection(common, schema.values);
      }
    }
    return new JsonDocuments(limits, all, allExcluded, allChoices, commonKinds, common);
  }

  private @Nullable Map<String, JsonNode> intersection(
      @Nullable Map<String, JsonNode> a, @Nullable Map<String, JsonNode> b) {
    if (a == null || b == null) {
      return a == null ? b : a;
    }
    limits.step(a.size());
    var common = new LinkedHashMap<>(a);
    common.keySet().retainAll(b.keySet());
    return common;
  }

  /** Divides the documents by the branches of the first choice, which must exist. */
  Stream<JsonDocuments> alternatives() {
    List<Subschema> branches = choices.getFirst().branches();
    return IntStream.range(0, branches.size())
        .mapToObj(i -> {
          var allExcluded = new ArrayList<>(excluded);
          if (choices.getFirst().exclusive()) {
            allExcluded.add(branches.subList(0, i));
            allExcluded.add(branches.subList(i + 1, branches.size()));
          }
          return new JsonDocuments(
                  limits, schemas, allExcluded, choices.subList(1, choices.size()), kinds, values)
              .and(List.of(branches.get(i)));
        });
  }

  /** Divides the documents into sets with one kind and, if the values are limited, one value. */
  List<JsonDocuments> cases() {
    var cases = new ArrayList<JsonDocuments>();
    for (JsonKind kind : kinds) {
      if (values != null) {
        limits.step(values.size() / 8);
        values.forEach((text, value) -> {
          limits.step(value.decimalValue().precision() / 16);
          if (kind.has(value)) {
            cases.add(only(kind, Map.of(text, value)));
          }
        });
      } else if (kind == JsonKind.NULL || kind == JsonKind.BOOLEAN) {
        LITERALS.stream()
            .filter(kind::has)
            .forEach(it -> cases.add(only(kind, Map.of(it.asText(), it))));
      } else {
        cases.add(only(kind, null));
      }
    }
    cases.removeIf(JsonDocuments::hasContradictoryBounds);
    return cases;
  }

  private JsonDocuments only(JsonKind kind, @Nullable Map<String, JsonNode> value) {
    limits.step(schemas.size());
    return new JsonDocuments(limits, schemas, excluded, choices, EnumSet.of(kind), value);
  }

  // The remaining methods apply to one case.

  JsonKind kind() {
    return kinds.iterator().next();
  }

  Optional<JsonNode> value() {
    return values == null ? Optional.empty() : values.values().stream().findFirst();
  }

  String description() {
    limits.step(values == null ? 0 : values.keySet().iterator().next().length() / 64);
    return value().map(it -> Limits.abbreviate(it.toString(), 60)).orElse(kind().description);
  }

  /** Returns whether the schema's own type or values allow none of the documents. */
  boolean isExcludedBy(Subschema schema) {
    return !schema.kinds.contains(kind())
        || (schema.values != null
            && values != null
            && !schema.values.keySet().containsAll(values.keySet()));
  }

  boolean requires(String property) {
    limits.step(schemas.size() + property.length() / 256);
    return value().map(it -> it.has(property)).orElse(false)
        || schemas.stream().anyMatch(schema -> schema.required.contains(property));
  }

  /** Returns whether all documents satisfy a bound or {@code multipleOf}. */
  boolean satisfies(String keyword, BigDecimal number) {
    limits.step(schemas.size() + number.precision() / 8 + Math.abs(number.scale()) / 8);
    if (keyword.equals("multipleOf")) {
      var factors = new ArrayList<>(value().map(JsonNode::decimalValue).stream().toList());
      schemas.forEach(it -> Optional.ofNullable(it.numbers.get(keyword)).ifPresent(factors::add));
      if (kind() != JsonKind.FRACTION) {
        factors.add(BigDecimal.ONE);
      }
      return factors.stream().anyMatch(factor -> factor.remainder(number).signum() == 0);
    }
    Bound own = bound(Bound.isLower(keyword));
    return own != null && Bound.ORDER.compare(own, Bound.of(keyword, number)) >= 0;
  }

  private boolean hasContradictoryBounds() {
    Bound lower = bound(true);
    Bound upper = bound(false);
    if (lower == null || upper == null) {
      return false;
    }
    int order = lower.value().compareTo(upper.value().negate());
    return order > 0 || (order == 0 && (lower.exclusive() || upper.exclusive()));
  }

  /** Returns the tightest bound of a number, or of the size of another value. */
  private @Nullable Bound bound(boolean lower) {
    JsonKind kind = kind();
    var bounds = new ArrayList<Bound>();
    for (Subschema schema : schemas) {
      schema.numbers.forEach((keyword, limit) -> {
        if (kind.obeys(keyword)
            && !keyword.equals("multipleOf")
            && Bound.isLower(keyword) == lower) {
          limits.step(limit.precision() / 8 + Math.abs(limit.scale()) / 8);
          bounds.add(Bound.of(keyword, limit));
        }
      });
    }
    value().ifPresent(value -> bounds.add(Bound.of(lower ? "min" : "max", measure(value))));
    if (lower && !kind.obeys("minimum")) {
      bounds.add(new Bound(BigDecimal.ZERO, false));
    }
    return bounds.stream()
        .max(Bound.ORDER)
        .map(bound -> kind == JsonKind.FRACTION ? bound : bound.forIntegers())
        .orElse(null);
  }

  private BigDecimal measure(JsonNode value) {
    String text = value.isTextual() ? value.asText() : "";
    limits.step(text.length() / 256 + Math.abs(value.decimalValue().scale()) / 8);
    return value.isNumber()
        ? value.decimalValue()
        : BigDecimal.valueOf(value.size() + (long) text.codePointCount(0, text.length()));
  }
}
