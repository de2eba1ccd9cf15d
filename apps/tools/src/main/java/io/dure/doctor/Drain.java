package io.dure.doctor;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What remains until a broker is drained, which it is only when it leads no partition.
 *
 * @param leads the number of partitions that it leads
 * @param stranded the names of those that it keeps, because no other broker in service has a
 *     replica. They go offline when it stops
 */
public record Drain(int leads, List<String> stranded) {
  private static final int MAX_NAMES = 5;

  /** A partition that the broker leads, with the replicas that are being added. */
  public record Led(String topic, int index, List<Integer> replicas) {}

  /**
   * Returns the state of a broker that leads these partitions.
   *
   * @param isInService whether a broker is live, and neither drained nor decommissioned
   */
  public static Drain of(int broker, List<Led> partitions, IntPredicate isInService) {
    Stream<Led> stranded =
        partitions.stream()
            .filter(
                it -> it.replicas().stream().noneMatch(id -> id != broker && isInService.test(id)));
    return new Drain(partitions.size(), stranded.map(it -> it.topic() + "-" + it.index()).toList());
  }

  /** Lists the first stranded partitions, those of internal topics last. */
  public String names(Predicate<String> showsTopic) {
    List<String> shown =
        stranded.stream()
            .filter(it -> showsTopic.test(it.substring(0, it.lastIndexOf('-'))))
            .sorted(Comparator.comparing(it -> it.startsWith("__")))
            .limit(MAX_NAMES)
            .toList();
    return Stream.concat(shown.stream(), Stream.of("…"))
        .limit(stranded.size() > shown.size() ? shown.size() + 1 : shown.size())
        .collect(Collectors.joining(", "));
  }

  /** Returns the finding for a drained broker that has stranded partitions. */
  public Finding finding(int broker, Predicate<String> showsTopic) {
    return new Finding(
        Finding.Code.DRAIN_INCOMPLETE,
        Finding.Severity.MEDIUM,
        Map.of(
            "broker", String.valueOf(broker),
            "count", String.valueOf(stranded.size()),
            "partitions", names(showsTopic)));
  }
}
