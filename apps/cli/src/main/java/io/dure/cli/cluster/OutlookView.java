package io.dure.cli.cluster;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.doctor.BalanceCheck;
import io.dure.doctor.Finding;
import io.dure.doctor.FindingTexts;
import io.dure.model.BalanceOutlook;
import io.dure.model.BalanceOutlook.Broker;
import io.dure.model.BalanceOutlook.Rates;
import io.dure.model.DiskReport;
import io.dure.rpc.BalanceReport;
import io.dure.text.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the disks and the traffic of the brokers, and what prevents balance. */
record OutlookView(BalanceReport report) {
  List<Finding> findings() {
    return BalanceCheck.of(Optional.of(report.outlook()), _ -> true);
  }

  static String percent(Optional<Long> value) {
    return value.map(it -> it + "%").orElse("-");
  }

  static String rate(Optional<Long> bytes) {
    return bytes.map(it -> Bytes.text(it) + "/s").orElse("-");
  }

  /** Prints each value, and its planned one if that differs. */
  void printBrokers(TerminalOutput out) {
    var rows = new ArrayList<List<Cell>>();
    for (int id : report.brokers().keySet()) {
      report
          .outlookOf(id)
          .ifPresent(it ->
              rows.add(
                  List.of(
                      new Cell(String.valueOf(id), Style.NAME),
                      change(OutlookView::percent, it.diskPercent(), it.plannedDiskPercent()),
                      change(
                          OutlookView::rate,
                          it.rates().map(Rates::received),
                          it.plannedRates().map(Rates::received)),
                      change(
                          OutlookView::rate,
                          it.rates().map(Rates::sent),
                          it.plannedRates().map(Rates::sent)))));
    }
    if (!rows.isEmpty()) {
      out.table(List.of("BROKER", "DISK USED", "BYTES IN", "BYTES OUT"), rows);
    }
  }

  private static Cell change(
      Function<Optional<Long>, String> text, Optional<Long> now, Optional<Long> planned) {
    return Cell.of(
        Stream.of(now, planned.or(() -> now))
            .map(text)
            .distinct()
            .collect(Collectors.joining(" -> ")));
  }

  void printFindings(TerminalOutput out) {
    for (Finding finding : findings()) {
      String label =
          finding.severity() == Finding.Severity.LOW
              ? "note: "
              : out.style(Style.WARN, "warning: ");
      out.line(label + FindingTexts.ENGLISH.description(finding));
      out.line("  " + FindingTexts.ENGLISH.remedy(finding));
    }
  }

  /** Fails if nothing moves although replicas have to, of a broker if one is given. */
  void requireSpace(Optional<Integer> broker) {
    Optional<Finding> waiting =
        report
            .outlook()
            .problem(BalanceOutlook.Kind.REPLICAS_WAIT_FOR_SPACE)
            .filter(_ -> report.plan().isEmpty() && report.moving().isEmpty())
            .filter(it -> broker.map(it.brokers()::contains).orElse(true))
            .map(it -> BalanceCheck.finding(it, _ -> true));
    if (waiting.isPresent()) {
      throw new CommandException(
          FindingTexts.ENGLISH.description(waiting.get())
              + " "
              + FindingTexts.ENGLISH.remedy(waiting.get())
              + broker
                  .map(id ->
                      " Broker %d must keep its data until then. To cancel, run: %s broker undrain %1$d"
                          .formatted(id, DURE))
                  .orElse(""));
    }
  }

  /** Returns the JSON fields of a broker, which are null if unknown. */
  Map<String, Object> fieldsOf(int id) {
    Optional<Broker> broker = report.outlookOf(id);
    Optional<DiskReport> disk = broker.flatMap(Broker::disk);
    return object(
        "diskTotalBytes",
        disk.map(DiskReport::totalBytes),
        "diskUsedBytes",
        disk.map(DiskReport::usedBytes),
        "diskFullInMs",
        broker.flatMap(Broker::fullInMs),
        "receivedBytesPerSecond",
        broker.flatMap(Broker::rates).map(Rates::received),
        "sentBytesPerSecond",
        broker.flatMap(Broker::rates).map(Rates::sent),
        "planned",
        object(
            "diskUsedBytes",
            broker.flatMap(Broker::plannedUsedBytes),
            "receivedBytesPerSecond",
            broker.flatMap(Broker::plannedRates).map(Rates::received),
            "sentBytesPerSecond",
            broker.flatMap(Broker::plannedRates).map(Rates::sent)));
  }

  List<Map<String, Object>> findingsAsMaps() {
    return findings().stream()
        .map(it ->
            object(
                "code",
                it.code().name(),
                "severity",
                it.severity().name(),
                "what",
                FindingTexts.ENGLISH.description(it),
                "remedy",
                FindingTexts.ENGLISH.remedy(it)))
        .toList();
  }
}
