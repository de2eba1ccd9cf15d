package io.dure.exchanges;

import io.dure.exchanges.LineDifference.Line;
import io.dure.exchanges.LineDifference.Side;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Prints the two responses to each request, and counts the differences. Used by one thread. */
final class ComparisonReport {
  /**
   * Of responses longer than this, in characters, only the different fields are printed, with
   * {@link #AROUND} fields before and after.
   */
  private static final int WHOLE = 400;

  private static final int AROUND = 2;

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
    boolean onlyWords = Comparison.withoutWords(kafka).equals(Comparison.withoutWords(dure));
    if (onlyWords) {
      worded++;
    } else {
      different++;
    }
    out.printf("%s %s%n", onlyWords ? "worded  " : "DIFFERS ", what);
    boolean whole = Math.max(kafka.length(), dure.length()) <= WHOLE;
    List<Line> fields = whole ? List.of() : LineDifference.of(fields(kafka), fields(dure));
    out.printf("  kafka: %s%n", whole ? kafka : excerpt(fields, Side.FIRST));
    out.printf("  dure:  %s%n", whole ? dure : excerpt(fields, Side.SECOND));
  }

  private static List<String> fields(String answer) {
    return List.of(answer.split(", "));
  }

  private static String excerpt(List<Line> fields, Side side) {
    var shown = new ArrayList<String>();
    for (int i = 0; i < fields.size(); i++) {
      int from = Math.max(0, i - AROUND);
      int to = Math.min(fields.size(), i + AROUND + 1);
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

  /** Prints the counts. Returns true if there is no difference. */
  boolean end() {
    out.printf("%d the same, %d in other words, %d different%n", same, worded, different);
    return different == 0;
  }
}
