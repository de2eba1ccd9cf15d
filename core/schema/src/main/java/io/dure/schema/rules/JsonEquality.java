package io.dure.schema.rules;

import java.util.Map;
import java.util.Objects;

/**
 * Finds a reader's subschema or keyword in the writer. Annotations may differ, and references are
 * compared by their targets.
 */
final class JsonEquality {
  private final Limits limits;
  private final Verdicts<Boolean> same;

  JsonEquality(Limits limits) {
    this.limits = limits;
    same = new Verdicts<>(limits, true);
  }

  boolean has(JsonDocuments writer, Subschema reader) {
    return writer.schemas().stream().anyMatch(schema -> isSame(schema, reader));
  }

  boolean has(JsonDocuments writer, Subschema reader, String keyword) {
    limits.step(writer.schemas().size() + reader.texts.getOrDefault(keyword, "").length() / 1_024);
    // The meaning of these keywords depends on all keywords beside them.
    return !keyword.startsWith("unevaluated")
        && writer.schemas().stream()
            .anyMatch(schema ->
                Objects.equals(schema.texts.get(keyword), reader.texts.get(keyword))
                    && isSame(schema.children(keyword), reader.children(keyword)));
  }

  private boolean isSame(Subschema first, Subschema second) {
    limits.step(1);
    Subschema a = first.target();
    Subschema b = second.target();
    return a.kinds.equals(b.kinds)
        && same.of(
            a,
            b,
            () -> {
              limits.step(b.size() / 8);
              return a.hasSameKeywords(b)
                  && a.children.keySet().stream()
                      .allMatch(it -> isSame(a.children(it), b.children(it)));
            });
  }

  private boolean isSame(Map<String, Subschema> a, Map<String, Subschema> b) {
    if (a.size() != b.size()) {
      return false;
    }
    for (var child : a.entrySet()) {
      Subschema other = b.get(child.getKey());
      if (other == null || !isSame(child.getValue(), other)) {
        return false;
      }
    }
    return true;
  }
}
