package io.dure.bench;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Prints a Markdown table with the median result of each system, and each system's ratio to the
 * last one. With several runs, it includes the range of the ratio.
 */
final class Report {
  private Report() {}

  static String format(Map<String, Double> figures) {
    return figures.entrySet().stream()
        .map(e -> e.getKey() + " " + number(e.getValue()))
        .collect(Collectors.joining(", "));
  }

  static void print(Map<String, Map<String, List<Map<String, Double>>>> results) {
    List<String> systems =
        results.values().stream()
            .flatMap(bySystem -> bySystem.keySet().stream())
            .distinct()
            .toList();
    System.out.println();
    // Kafka is last by default, so it is the baseline.
    List<String> compared = systems.subList(0, Math.max(0, systems.size() - 1));
    String last = systems.isEmpty() ? "" : systems.getLast();
    System.out.println(
        "| measurement | figure | "
            + String.join(" | ", systems)
            + compared.stream()
                .map(each -> " | " + each + " / " + last)
                .collect(Collectors.joining())
            + " |");
    System.out.println("|---|---|" + "---|".repeat(systems.size() + compared.size()));
    results.forEach((measurement, bySystem) -> {
      for (String figure : bySystem.values().iterator().next().getFirst().keySet()) {
        var row = new StringBuilder("| " + measurement + " | " + figure + " |");
        for (String system : systems) {
          row.append(' ').append(number(median(bySystem, system, figure))).append(" |");
        }
        for (String system : compared) {
          double ratio = median(bySystem, system, figure) / median(bySystem, last, figure);
          row.append(
              Double.isFinite(ratio)
                  ? String.format(" %.2f%s |", ratio, spread(bySystem, system, last, figure))
                  : " - |");
        }
        System.out.println(row);
      }
    });
  }

  private static double median(
      Map<String, List<Map<String, Double>>> bySystem, String system, String figure) {
    return median(bySystem.getOrDefault(system, List.of()), figure);
  }

  private static String spread(
      Map<String, List<Map<String, Double>>> bySystem, String one, String other, String figure) {
    List<Map<String, Double>> first = bySystem.getOrDefault(one, List.of());
    List<Map<String, Double>> second = bySystem.getOrDefault(other, List.of());
    DoubleSummaryStatistics ratios =
        IntStream.range(0, Math.min(first.size(), second.size()))
            .mapToDouble(run ->
                first.get(run).getOrDefault(figure, Double.NaN)
                    / second.get(run).getOrDefault(figure, Double.NaN))
            .filter(Double::isFinite)
            .summaryStatistics();
    return ratios.getCount() < 2
        ? ""
        : String.format(" (%.2f to %.2f)", ratios.getMin(), ratios.getMax());
  }

  static double median(List<Map<String, Double>> runs, String figure) {
    double[] sorted =
        runs.stream().mapToDouble(run -> run.getOrDefault(figure, Double.NaN)).sorted().toArray();
    return sorted.length == 0 ? Double.NaN : sorted[sorted.length / 2];
  }

  static String number(double value) {
    if (Double.isNaN(value)) {
      return "-";
    }
    return value >= 100 || value == Math.rint(value)
        ? String.format("%,.0f", value)
        : String.format("%.2f", value);
  }
}
