package io.dure.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dure.schema.DeclaredType;
import io.dure.schema.ExactJson;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts the text of a cell to the JSON of its field. Not thread-safe. */
final class CellValues {
  private static final Set<String> TRUE = Set.of("true", "yes", "y", "t", "1");
  private static final Set<String> FALSE = Set.of("false", "no", "n", "f", "0");
  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private final CellNumbers numbers;
  private final CellTimes times;

  CellValues(CsvOptions options, char separator) {
    numbers = new CellNumbers(options, separator);
    times = new CellTimes(options);
  }

  /**
   * Returns null if the object omits the field.
   *
   * @param isMarkedText whether quotes mark the cell as a text, even if it is empty or a number
   * @throws IllegalArgumentException with a message that continues the cell's text
   */
  @Nullable JsonNode convert(String cell, DeclaredType type, boolean isMarkedText) {
    if (type.kind() == DeclaredType.Kind.TEXT && type.symbols().isEmpty()) {
      boolean mayBeMissing = (type.isNullable() || type.isOptional()) && !isMarkedText;
      return cell.isEmpty() && mayBeMissing
          ? missing(type)
          : TextNode.valueOf(Formulas.unguard(cell));
    }
    String text = Formulas.unguard(cell.strip());
    if (isMarkedText && type.kind() == DeclaredType.Kind.OTHER && !isStructure(text)) {
      return TextNode.valueOf(Formulas.unguard(cell));
    } else if (text.isEmpty()) {
      return missing(type);
    }
    return switch (type.kind()) {
      case TEXT -> TextNode.valueOf(symbol(text, type.symbols()));
      case INTEGER -> numbers.number(text, true);
      case NUMBER ->
          NOT_FINITE.contains(text) ? TextNode.valueOf(text) : numbers.number(text, false);
      case BOOLEAN -> bool(text.toLowerCase(Locale.ROOT));
      case DATE -> TextNode.valueOf(times.date(text));
      case LOCAL_TIME -> TextNode.valueOf(times.localTime(text));
      case INSTANT -> TextNode.valueOf(times.instant(text));
      case OBJECT, OTHER -> json(text, Formulas.unguard(cell));
    };
  }

  private static @Nullable JsonNode missing(DeclaredType type) {
    return type.isNullable() ? NullNode.getInstance() : null;
  }

  private static String symbol(String text, List<String> symbols) {
    if (symbols.contains(text)) {
      return text;
    }
    List<String> alike = symbols.stream().filter(text::equalsIgnoreCase).toList();
    return alike.size() == 1 ? alike.getFirst() : text;
  }

  private static JsonNode bool(String text) {
    if (!TRUE.contains(text) && !FALSE.contains(text)) {
      throw new IllegalArgumentException("is neither true nor false");
    }
    return BooleanNode.valueOf(TRUE.contains(text));
  }

  private static boolean isStructure(String text) {
    return text.startsWith("{") || text.startsWith("[");
  }

  /** A field without a single type has JSON, or otherwise text. */
  private static JsonNode json(String stripped, String cell) {
    try {
      return ExactJson.parse(stripped);
    } catch (IllegalArgumentException e) {
      if (isStructure(stripped)) {
        throw new IllegalArgumentException("is " + e.getMessage(), e);
      }
      return TextNode.valueOf(cell);
    }
  }
}
