package io.dure.table;

import io.dure.schema.DeclaredType;
import java.text.Normalizer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** What a column of an imported file becomes. */
sealed interface CsvColumn {
  /** A column without a name, which must be empty. */
  record Unnamed() implements CsvColumn {}

  record Part(RecordColumn part) implements CsvColumn {}

  /**
   * @param path the names from the value to the field
   */
  record Field(List<String> path, DeclaredType type) implements CsvColumn {}

  /**
   * Finds the column with this title. Letter case, spaces and punctuation may differ from the
   * field's name, and a dot selects a field of a nested object. Without a schema, all fields are
   * text.
   */
  static Optional<CsvColumn> named(String title, Optional<DeclaredType> schema) {
    String name = Formulas.unguard(title.strip());
    if (name.isEmpty()) {
      return Optional.of(new Unnamed());
    }
    String field = RecordColumn.fieldOf(name);
    return RecordColumn.named(name)
        .<CsvColumn>map(Part::new)
        .or(() ->
            schema.isPresent()
                ? field(field, schema.get(), List.of())
                : Optional.of(new Field(List.of(field), DeclaredType.of(DeclaredType.Kind.TEXT))));
  }

  private static Optional<CsvColumn> field(String name, DeclaredType parent, List<String> above) {
    Map<String, DeclaredType> members = parent.members().get();
    Optional<String> whole = match(name, members.keySet());
    int dot = name.indexOf('.');
    Optional<String> member =
        whole.or(
            () -> dot < 0 ? Optional.empty() : match(name.substring(0, dot), members.keySet()));
    if (member.isEmpty()) {
      return Optional.empty();
    }
    List<String> path = Stream.concat(above.stream(), member.stream()).toList();
    DeclaredType type = Objects.requireNonNull(members.get(member.get()));
    return whole.isPresent()
        ? Optional.of(new Field(path, type))
        : field(name.substring(dot + 1), type, path);
  }

  /** Returns the name itself, or the only one that is spelled alike. */
  static Optional<String> match(String name, Collection<String> names) {
    if (names.contains(name)) {
      return Optional.of(name);
    }
    String wanted = simplified(name);
    List<String> alike = names.stream().filter(it -> simplified(it).equals(wanted)).toList();
    return alike.size() == 1 ? Optional.of(alike.getFirst()) : Optional.empty();
  }

  private static String simplified(String name) {
    var text = new StringBuilder();
    Normalizer.normalize(name, Normalizer.Form.NFKC)
        .codePoints()
        .filter(it -> it == '.' || Character.isLetterOrDigit(it))
        .forEach(it -> text.appendCodePoint(Character.toLowerCase(it)));
    return text.toString();
  }
}
