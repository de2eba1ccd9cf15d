package io.dure.exchanges;

import io.dure.exchanges.LineDifference.Line;
import io.dure.exchanges.LineDifference.Side;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Prints both responses to each request and counts the differences. Not thread-safe. */
final class ComparisonReport {
  /**
   * The maximum length of a response that is printed in full, in characters. For longer responses,
   * only the differing fields are printed, with {@link #CONTEXT_FIELDS} fields of context on each
   * side.
   */
  private static final int MAX_FULL_LENGTH = 400;

  private static final int CONTEXT_FIELDS = 2;

  private final PrintStream out;
  private int same;
  private int worded;
  private int different;

  ComparisonReport(PrintStream out) {
    this.out = out;
  }

  /** Adds a request. Responses that differ only in an error message are counted separately. */
  void add(String what, String kafka, String dure) {
    if (kafka.equals(dure)) {
      same++;
      out.printf("same     %s%n         %s%n", what, kafka);
      return;
    }
    boolean onlyWords =
        Comparison.withoutErrorMessages(kafka).equals(Comparison.withoutErrorMessages(dure));
    if (onlyWords) {
      worded++;
    } else {
      different++;
    }
    out.printf("%s %s%n", onlyWords ? "worded  " : "DIFFERS ", what);
    boolean whole = Math.max(kafka.length(), dure.length()) <= MAX_FULL_LENGTH;
    List<Line> fields = whole ? List.of() : LineDifference.of(fields(kafka), fields(dure));
    out.printf("  kafka: %s%n", whole ? kafka : excerpt(fields, Side.FIRST));
    out.printf("  dure:  %s%n", whole ? dure : excerpt(fields, Side.SECOND));
  }

  private static List<String> fields(String response) {
    return List.of(response.split(", "));
  }

  private static String excerpt(List<Line> fields, Side side) {
    var shown = new ArrayList<String>();
    for (int i = 0; i < fields.size(); i++) {
      int from = Math.max(0, i - CONTEXT_FIELDS);
      int to = Math.min(fields.size(), i + CONTEXT_FIELDS + 1);
      boolean isNear = fields.subList(from, to).stream().anyMatch(each -> each.side() != Side.BOTH);
      if (!isNear) {
        if (shown.isEmpty() || !shown.getLast().equals("…")) {
          shown.add("…");
        }
      } else if (fields.get(i).side() == Side.BOTH || fields.get(i).side() == side) {
        shown.add(fields.get(i).text());
      }
    }
    return String.join(", ", shown);
  }

  /** Prints the totals and returns true if there are no differences. */
  boolean end() {
    out.printf("%d the same, %d in other words, %d different%n", same, worded, different);
    return different == 0;
  }
}
