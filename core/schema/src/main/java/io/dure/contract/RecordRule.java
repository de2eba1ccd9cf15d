package io.dure.contract;

import io.dure.schema.DeclaredType;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.search.CelCondition;
import io.dure.text.SimilarName;
import java.util.List;
import java.util.Optional;

/** The {@code record.rule} of a topic. Thread-safe. */
public record RecordRule(String text, CelCondition condition) {
  /**
   * @throws IllegalArgumentException with a message for the user if the rule is not accepted
   */
  public static RecordRule compile(String text) {
    var rule = new RecordRule(text, new CelCondition(text));
    if (rule.uses("offset")) {
      throw new IllegalArgumentException(
          "a rule cannot use offset, because a record is checked before it has one");
    }
    return rule;
  }

  public boolean uses(String variable) {
    return condition.paths().contains(List.of(variable));
  }

  /**
   * Describes a field that the rule names, and that none of a schema's types has.
   *
   * @param mayBeTested whether a field may be missing if the rule tests it with {@code has}
   */
  public Optional<String> unknownField(
      RecordPart part, List<DeclaredType> types, boolean mayBeTested) {
    return condition.paths().stream()
        .filter(path -> path.getFirst().equals(part.label))
        .filter(path -> !(mayBeTested && condition.tests(path)))
        .filter(path -> types.stream().allMatch(type -> lacks(type, path)))
        .findFirst()
        .map(path -> String.join(".", path) + suggestion(types, path));
  }

  private static boolean lacks(DeclaredType root, List<String> path) {
    return find(root, path).isEmpty();
  }

  /** Returns the type at a path, or the first on the way whose members are not declared. */
  private static Optional<DeclaredType> find(DeclaredType root, List<String> path) {
    DeclaredType type = root;
    for (int i = 1; i < path.size() && type.kind() != DeclaredType.Kind.OTHER; i++) {
      type = type.members().get().get(path.get(i));
      if (type == null) {
        return Optional.empty();
      }
    }
    return Optional.of(type);
  }

  private static String suggestion(List<DeclaredType> types, List<String> path) {
    List<String> known =
        types.stream()
            .flatMap(type -> find(type, path.subList(0, path.size() - 1)).stream())
            .flatMap(parent -> parent.members().get().keySet().stream())
            .toList();
    return SimilarName.of(path.getLast(), known)
        .map(it -> " (did you mean " + it + "?)")
        .orElse("");
  }
}
