import java.util.List;

/** Prints the results, one line per client and step. */
final class Table {
  private static final String ROW = "%-4s  %-14s %-24s %9s %9s %7s %8s %8s %5s %6s %6s%n";

  private static final String LEGEND =
      """
      no acks, no reads: the longest time without an acknowledgement or a consumed record in a partition
      req/s, busiest: requests per second, over the whole step and in its busiest second
      refused: refused connections per second
      twice: duplicated in the log, or redelivered after a commit; again: redelivered before a commit
      """;

  private Table() {}

  static void begin() {
    System.out.print(LEGEND);
    System.out.printf(
        ROW,
        "",
        "client",
        "step",
        "no acks",
        "no reads",
        "req/s",
        "busiest",
        "refused",
        "lost",
        "twice",
        "again");
  }

  static void row(
      String verdict,
      String client,
      String step,
      RecordTracker.Figures figures,
      RequestLog.Rate rate,
      long lost) {
    System.out.printf(
        ROW,
        verdict,
        client,
        step,
        figures.unwritten() + " ms",
        figures.unread() + " ms",
        "%.1f".formatted(rate.mean()),
        rate.busiest(),
        "%.1f".formatted(rate.refused()),
        lost,
        figures.twice(),
        figures.again());
  }

  static void remarks(List<String> remarks) {
    remarks.forEach(it -> System.out.println("      " + it));
  }
}
