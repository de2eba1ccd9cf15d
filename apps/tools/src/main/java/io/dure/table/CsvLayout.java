package io.dure.table;

import de.siegmar.fastcsv.reader.CsvParseException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The separator and the header of a CSV file, as its beginning reveals them. With a schema, the
 * header is the row that names the most fields. Without one, only titles of a single cell can
 * precede it.
 *
 * @param isPadded whether a space follows each separator
 */
record CsvLayout(char separator, CsvLine header, boolean isPadded) {
  private static final String SEPARATORS = ",;\t|";
  private static final int MAX_ROWS = 200;
  private static final int MAX_TITLE_ROWS = 30;

  /** Excel's way to state the separator. */
  private static final Pattern HINT = Pattern.compile("(?i)\"?sep=(.)\"?\\R");

  private record Candidate(char separator, CsvLine header, long score) {}

  /**
   * Returns empty if the text has no row.
   *
   * @param isField tests the name of a column; empty without a schema
   */
  static Optional<CsvLayout> of(
      String start, Optional<Character> given, Optional<Predicate<String>> isField) {
    Matcher hint = HINT.matcher(start);
    boolean hasHint = hint.lookingAt();
    String separators = given.map(String::valueOf).orElse(hasHint ? hint.group(1) : SEPARATORS);
    Optional<Candidate> best = Optional.empty();
    for (int i = 0; i < separators.length(); i++) {
      char separator = separators.charAt(i);
      List<CsvLine> rows = rows(start, separator, hasHint ? 1 : 0);
      if (!rows.isEmpty()) {
        Candidate next =
            isField
                .map(it -> byNames(separator, rows, it))
                .orElseGet(() -> byWidth(separator, rows));
        best = best.filter(it -> it.score() >= next.score()).or(() -> Optional.of(next));
      }
    }
    return best.map(it -> new CsvLayout(it.separator(), it.header(), isPadded(start, it)));
  }

  private static List<CsvLine> rows(String text, char separator, int skippedLines) {
    List<CsvLine> rows = new ArrayList<>();
    try {
      Iterator<CsvLine> all = CsvLine.read(new StringReader(text), separator, true);
      while (rows.size() < MAX_ROWS && all.hasNext()) {
        CsvLine row = all.next();
        if (row.width() > 0 && row.number() > skippedLines) {
          rows.add(row);
        }
      }
    } catch (CsvParseException _) {
      // The text ends within a row, or has another separator. A real error is reported later.
    }
    return rows;
  }

  private static Candidate byNames(char separator, List<CsvLine> rows, Predicate<String> isField) {
    return rows.stream()
        .limit(MAX_TITLE_ROWS)
        .map(it -> new Candidate(separator, it, it.cells().stream().filter(isField).count()))
        .reduce((first, next) -> next.score() > first.score() ? next : first)
        .orElseThrow();
  }

  private static Candidate byWidth(char separator, List<CsvLine> rows) {
    int usual =
        rows.stream()
            .collect(Collectors.groupingBy(CsvLine::width, Collectors.counting()))
            .entrySet()
            .stream()
            .max(Map.Entry.<Integer, Long>comparingByValue().thenComparing(Map.Entry::getKey))
            .orElseThrow()
            .getKey();
    CsvLine header =
        rows.stream()
            .limit(MAX_TITLE_ROWS)
            .filter(
                it -> usual == 1 || it.cells().stream().filter(cell -> !cell.isBlank()).count() > 1)
            .findFirst()
            .orElse(rows.getFirst());
    long agreeing = rows.stream().filter(it -> it.cells().size() == header.cells().size()).count();
    return new Candidate(separator, header, header.width() > 1 ? agreeing : 0);
  }

  private static boolean isPadded(String text, Candidate found) {
    String line = text.lines().skip(found.header().number() - 1).findFirst().orElse("");
    String separator = String.valueOf(found.separator());
    return line.contains(separator + " ") && !line.replace(separator + " ", "").contains(separator);
  }
}
