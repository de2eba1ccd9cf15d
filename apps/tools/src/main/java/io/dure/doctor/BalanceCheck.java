package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.model.BalanceOutlook;
import io.dure.text.Bytes;
import io.dure.text.PrintableText;
import io.dure.text.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reports the disks that lack space now, after a loss or soon, and what prevents balance. */
public final class BalanceCheck {
  private static final long URGENT_MS = Duration.ofDays(1).toMillis();

  /** The other problems may be intended. */
  private static final Set<Code> WARNINGS =
      Set.of(
          Code.REPLICAS_WAIT_FOR_SPACE,
          Code.BROKER_LOSS_LACKS_SPACE,
          Code.DISK_CANNOT_SHED,
          Code.COPIES_PAUSED);

  private BalanceCheck() {}

  /** Returns the findings, most urgent first. */
  public static List<Finding> of(Optional<BalanceOutlook> outlook, Predicate<String> showsTopic) {
    if (outlook.isEmpty()) {
      return List.of(Finding.of(Code.BALANCE_UNKNOWN, Severity.LOW));
    }
    List<Finding> findings = new ArrayList<>(filling(outlook.get().brokers()));
    outlook.get().problems().forEach(it -> findings.add(finding(it, showsTopic)));
    return Checkup.sorted(findings);
  }

  public static Finding finding(BalanceOutlook.Problem problem, Predicate<String> showsTopic) {
    List<String> names = new ArrayList<>(problem.partitions());
    names.removeIf(it -> !showsTopic.test(it.substring(0, it.lastIndexOf('-'))));
    if (names.size() < Math.max(problem.replicas(), problem.partitions().size())) {
      names.add("…");
    }
    return Stream.of(Code.values())
        .filter(code -> code.name().equals(problem.kind()))
        .findFirst()
        .map(code ->
            Finding.of(
                code,
                WARNINGS.contains(code) ? Severity.MEDIUM : Severity.LOW,
                "brokers",
                Checkup.numbers(problem.brokers()),
                "racks",
                PrintableText.escape(String.join(", ", problem.racks())),
                "partitions",
                String.join(", ", names),
                "count",
                String.valueOf(problem.replicas()),
                "size",
                Bytes.text(problem.bytes())))
        .orElseGet(() ->
            Finding.of(
                Code.FINDING_UNKNOWN, Severity.LOW, "code", PrintableText.escape(problem.kind())));
  }

  /**
   * Names the earliest time of each severity. A disk that is already full has a finding of its own.
   */
  private static List<Finding> filling(Map<Integer, BalanceOutlook.Broker> brokers) {
    Map<Severity, Map<Integer, Long>> times = new EnumMap<>(Severity.class);
    brokers.forEach((id, broker) ->
        broker
            .fullInMs()
            .filter(ms -> ms > 0)
            .ifPresent(ms ->
                times
                    .computeIfAbsent(
                        ms <= URGENT_MS ? Severity.MEDIUM : Severity.LOW, _ -> new TreeMap<>())
                    .put(id, ms)));
    return times.entrySet().stream()
        .map(it ->
            Finding.of(
                Code.DISK_FILLING,
                it.getKey(),
                "brokers",
                Checkup.numbers(List.copyOf(it.getValue().keySet())),
                "time",
                Units.formatDuration(rounded(Collections.min(it.getValue().values())))))
        .toList();
  }

  private static long rounded(long ms) {
    long unit =
        Stream.of(TimeUnit.DAYS, TimeUnit.HOURS)
            .filter(it -> ms >= it.toMillis(2))
            .findFirst()
            .orElse(TimeUnit.MINUTES)
            .toMillis(1);
    return Math.max(1, (ms + unit / 2) / unit) * unit;
  }
}
