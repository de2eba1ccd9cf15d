package io.dure.cli.mirror;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DefaultTimeout;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.SourceReport;
import io.dure.text.Bytes;
import io.dure.text.Json;
import io.dure.text.JsonWriter.Inline;
import io.dure.text.ProgramName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dure mirror check}: reports whether a cluster can be mirrored. */
@Command(
    name = "check",
    defaultValueProvider = DefaultTimeout.OfRequest.class,
    mixinStandardHelpOptions = true,
    description =
        "Check whether a cluster can be mirrored, without changing either cluster. Fails if a"
            + " finding would block the migration.")
final class MirrorCheckCommand implements Callable<Integer> {
  private static final int MAX_ROWS = 20;

  @Mixin ClusterOptions cluster = new ClusterOptions();
  @Mixin SourceOptions source = new SourceOptions();
  @Mixin SelectionOptions selection = new SelectionOptions();

  private final TerminalOutput output = TerminalOutput.standard();

  @Override
  public Integer call() throws Exception {
    MirrorSource from = source.read(cluster, Optional.empty());
    AdminCalls admin = AdminCalls.to(cluster);
    if (StandardStreams.isInteractive()) {
      TerminalOutput.standardError()
          .line("reading " + from.bootstrap() + "; this can take a minute");
    }
    SourceReport report =
        admin.call(
            new MirrorAdminRequest.CheckSource(from, selection.applyTo(MirrorOptions.DEFAULTS)));
    long blocking = report.findings().stream().filter(SourceReport.Finding::blocking).count();
    if (cluster.json()) {
      output.line(Json.write(new Result(blocking == 0, report)));
    } else {
      showContents(from, report);
      showFindings(report, blocking);
    }
    return blocking == 0 ? 0 : 1;
  }

  private void showContents(MirrorSource from, SourceReport report) {
    output.line(
        "%s  cluster %s  %s  %s"
            .formatted(
                output.style(Style.BOLD, "source " + from.bootstrap()),
                report.clusterId(),
                report.version(),
                Plural.count(report.brokers(), "broker")));
    List<SourceReport.Topic> topics = report.topics();
    boolean isSizeKnown = topics.stream().allMatch(topic -> topic.sizeBytes().isPresent());
    long bytes = topics.stream().mapToLong(topic -> topic.sizeBytes().orElse(0L)).sum();
    output.line(
        "%s, %s, %s, %s, %s"
            .formatted(
                Plural.count(topics.size(), "topic"),
                Plural.count(
                    topics.stream().mapToLong(SourceReport.Topic::partitions).sum(), "partition"),
                isSizeKnown ? Bytes.text(bytes) + " per replica" : "size unknown",
                Plural.count(report.groups(), "group"),
                report.acls().map(it -> Plural.count(it, "ACL")).orElse("no ACLs to copy")));
    if (!topics.isEmpty()) {
      output.blank();
      output.table(
          List.of("TOPIC", "PARTITIONS", "RECORDS", "SIZE", "COMPACTED"),
          topics.stream()
              .sorted(
                  Comparator.comparingLong((SourceReport.Topic it) -> it.sizeBytes().orElse(0L))
                      .thenComparingLong(SourceReport.Topic::offsets)
                      .reversed())
              .limit(MAX_ROWS)
              .map(MirrorCheckCommand::row)
              .toList());
    }
    if (topics.size() > MAX_ROWS) {
      output.line(
          "and %s; -o json lists all"
              .formatted(Plural.count(topics.size() - MAX_ROWS, "smaller topic")));
    }
  }

  private static List<Cell> row(SourceReport.Topic topic) {
    return List.of(
        new Cell(topic.name(), Style.NAME),
        Cell.of(topic.partitions()),
        Cell.of(topic.offsets()),
        Cell.of(topic.sizeBytes().map(Bytes::text).orElse("-")),
        Cell.of(topic.compacted() ? "yes" : "no"));
  }

  private void showFindings(SourceReport report, long blocking) {
    output.blank();
    report.findings().forEach(it -> show(it, output));
    String blocked = Plural.count(blocking, "finding") + " would block the migration.";
    String ok =
        report.topics().isEmpty()
            ? output.style(Style.WARN, "No topic is selected. Check the patterns and permissions.")
            : output.style(Style.GOOD, "The source can be mirrored.")
                + " To start, run %s mirror create NAME with the same options."
                    .formatted(ProgramName.DURE);
    output.line(blocking == 0 ? ok : output.style(Style.BAD, blocked));
  }

  static void show(SourceReport.Finding finding, TerminalOutput output) {
    output.line(
        (finding.blocking()
                ? output.style(Style.BAD, "blocking: ")
                : output.style(Style.WARN, "note: "))
            + finding.message());
    finding.remedy().lines().forEach(line -> output.line("  " + line));
  }

  /** The JSON output. */
  record Result(boolean ok, @Inline SourceReport report) {}
}
