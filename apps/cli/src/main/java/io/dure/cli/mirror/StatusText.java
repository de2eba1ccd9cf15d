package io.dure.cli.mirror;

import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.model.CopySeal;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.MirrorRow;
import io.dure.rpc.MirrorState;
import io.dure.rpc.MirrorSummary;
import io.dure.rpc.SyncStatus;
import io.dure.text.Bytes;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Prints the status of a mirror for an operator. */
record StatusText(TerminalOutput output, MirrorReport mirror) {
  /** The maximum number of partitions shown that need no attention. */
  static final int MAX_ROWS = 20;

  private static final int BAR_WIDTH = 30;

  void print() {
    MirrorSummary total = MirrorSummary.of(mirror);
    output.line(
        "%s  from %s  %s  %s, %s"
            .formatted(
                output.style(Style.BOLD, "mirror " + mirror.name()),
                mirror.bootstrap(),
                output.style(style(total.state()), total.state().label()),
                Plural.count(mirror.topics().size(), "topic"),
                Plural.count(total.partitions(), "partition")));
    if (!TopicPatterns.readOnly(mirror.topics()).isEmpty()) {
      output.line(progress(total));
      output.line(copiedState());
    }
    if (mirror.topics().stream().anyMatch(it -> it.phase().isWritable())) {
      output.line(
          mirror
              .sync()
              .flatMap(SyncStatus::grownAgeMs)
              .map(ms ->
                  "source last checked for further writes " + Units.formatDuration(ms) + " ago")
              .orElse("source not checked for further writes"));
    }
    List<MirrorRow> rows = MirrorRow.of(mirror).toList();
    printPartitions(rows);
    printNotes(total, rows);
  }

  private String progress(MirrorSummary total) {
    String rate =
        "%s/s (limit %s/s per broker)"
            .formatted(
                Bytes.text(total.bytesPerSecond()), Bytes.text(mirror.options().bytesPerSecond()));
    if (total.lag().isEmpty()) {
      return output.style(Style.WARN, "lag unknown")
          + total
              .contactAgeMs()
              .map(ms -> ", last contact " + Units.formatDuration(ms) + " ago")
              .orElse("")
          + "  "
          + rate;
    }
    long lag = total.lag().get();
    if (total.state() == MirrorState.INCOMPLETE) {
      return "no lag in the topics that are being copied  " + rate;
    }
    int percent = mirror.percentCopied(lag);
    int filled = percent * BAR_WIDTH / 100;
    return "[%s%s] %d%%  lag %s, %s behind  %s"
        .formatted(
            "#".repeat(filled),
            ".".repeat(BAR_WIDTH - filled),
            percent,
            Plural.count(lag, "record"),
            behind(total),
            rate);
  }

  private String copiedState() {
    if (mirror.sync().isEmpty()) {
      return "group offsets, settings and ACLs: unknown, because the controller did not respond";
    }
    SyncStatus sync = mirror.sync().get();
    return sync.offsetsAgeMs()
            .map(ms ->
                "offsets of %s copied %s ago"
                    .formatted(Plural.count(sync.groups(), "group"), Units.formatDuration(ms)))
            .orElse("age of the group offsets unknown")
        + (mirror.options().copyAcls() ? ", " + Plural.count(sync.acls(), "ACL") : "");
  }

  private void printPartitions(List<MirrorRow> all) {
    List<MirrorRow> shown =
        new ArrayList<>(all.stream().filter(MirrorRow::needsAttention).toList());
    boolean hasReasons = !shown.isEmpty();
    all.stream()
        .filter(row -> !row.needsAttention())
        .sorted(
            Comparator.comparingLong((MirrorRow row) -> row.summary().lag().orElse(-1L)).reversed())
        .limit(MAX_ROWS)
        .forEach(shown::add);
    if (shown.isEmpty()) {
      return;
    }
    output.blank();
    List<String> columns =
        List.of("PARTITION", "STATE", "END", "SOURCE END", "LAG", "BEHIND", "REASON");
    output.table(
        hasReasons ? columns : columns.subList(0, columns.size() - 1),
        shown.stream().map(this::cells).toList());
    if (shown.size() < all.size()) {
      output.line(
          "and %s with the same or a smaller lag; -o json lists all"
              .formatted(Plural.count(all.size() - shown.size(), "other partition")));
    }
  }

  private List<Cell> cells(MirrorRow row) {
    MirrorSummary summary = row.summary();
    Optional<CopyProgress> progress = row.partition().progress();
    boolean isWritable = summary.state().isWritable();
    return List.of(
        new Cell(row.name(), Style.NAME),
        new Cell(summary.state().label(), style(summary.state())),
        number(progress.map(CopyProgress::end).or(() -> row.partition().seal().map(CopySeal::end))),
        number(
            isWritable
                ? watchedEnd(mirror, row.topic().name(), row.partition())
                : progress
                    .flatMap(CopyProgress::sourceEnd)
                    .or(() -> row.partition().seal().flatMap(CopySeal::sourceEnd))),
        Cell.of(isWritable ? "-" : summary.lag().map(String::valueOf).orElse("unknown")),
        Cell.of(isWritable ? "-" : behind(summary)),
        Cell.of(summary.reason().orElse("")));
  }

  /** Returns the source's end of a writable partition at the last check, if it is known. */
  static Optional<Long> watchedEnd(MirrorReport mirror, String topic, MirrorReport.Partition at) {
    Optional<SyncStatus> sync = mirror.sync();
    var gone = mirror.remaining().stream().filter(it -> it.code() == Code.TOPIC_GONE);
    Set<String> names = Set.of(topic, topic + "-" + at.index());
    return sync.stream()
        .flatMap(it -> it.grown().stream())
        .filter(it -> it.topic().equals(topic) && it.partition() == at.index())
        .map(SyncStatus.Growth::sourceEnd)
        .findFirst()
        .or(() ->
            sync.filter(
                    it -> it.grownAgeMs().isPresent() && it.grown().size() < SyncStatus.MAX_ENTRIES)
                .map(it -> Stream.concat(it.problemCodes().stream(), gone))
                .filter(problems -> problems.noneMatch(it -> names.contains(it.name())))
                .flatMap(_ -> at.seal().map(CopySeal::end)));
  }

  private void printNotes(MirrorSummary total, List<MirrorRow> rows) {
    List<String> notes = new ArrayList<>();
    String problem = output.style(Style.BAD, "problem: ");
    rows.stream()
        .filter(row -> row.summary().state() == MirrorState.STOPPED)
        .flatMap(row ->
            row.partition().stop().stream()
                .map(stop ->
                    "%s has stopped. %s"
                        .formatted(
                            row.topic().name(), stop.remedy(mirror.name(), row.topic().name()))))
        .distinct()
        .forEach(it -> notes.add(problem + it));
    Optional<String> sourceProblem = mirror.sync().flatMap(SyncStatus::sourceProblem);
    if (sourceProblem.isPresent()) {
      notes.add(
          (mirror.finished() ? "the source is not being watched: " : problem)
              + sourceProblem.get());
    } else if (total.state() != MirrorState.INCOMPLETE
        && rows.stream().noneMatch(MirrorRow::needsAttention)) {
      total.reason().ifPresent(notes::add);
    }
    mirror
        .sync()
        .ifPresent(sync -> {
          notes.addAll(problems(sync, problem));
          sync.blockers()
              .forEach(it -> notes.add(output.style(Style.WARN, "promotion waits: ") + it));
          notes.addAll(growth(sync.grown()));
        });
    notes.addAll(remaining(mirror, mirror.topics()));
    if (!notes.isEmpty()) {
      output.blank();
      notes.forEach(output::line);
    }
  }

  /** Returns a line for each problem. Those that need action begin with the label. */
  static List<String> problems(SyncStatus sync, String label) {
    List<String> unresolved = sync.unresolved();
    return sync.problems().stream()
        .map(it -> (unresolved.contains(it) ? label : "note: ") + it)
        .toList();
  }

  /** Returns a line for each finding at a switch, except for partitions of other topics. */
  static List<String> remaining(MirrorReport mirror, List<MirrorReport.Topic> topics) {
    var others = MirrorRow.of(mirror).filter(it -> !topics.contains(it.topic())).toList();
    return mirror.remaining().stream()
        .filter(it -> others.stream().noneMatch(row -> row.name().equals(it.name())))
        .map(it -> "at the switch: [%s] %s".formatted(it.code(), it.message()))
        .toList();
  }

  List<String> growth(List<SyncStatus.Growth> grown) {
    if (grown.isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        output.style(
            Style.BAD,
            "WARNING: the source has records that this cluster lacks and will not copy."));
    for (SyncStatus.Growth each : grown) {
      lines.add(
          "  %s-%d: offsets %d to %d"
              .formatted(each.topic(), each.partition(), each.copiedEnd(), each.sourceEnd() - 1));
    }
    lines.add(
        "Stop the producers that still use the source. Then read these offsets there, and write the"
            + " records to this cluster if they are needed.");
    return lines;
  }

  private static String behind(MirrorSummary summary) {
    return summary.behindMs().map(Units::formatDuration).orElse("unknown");
  }

  private static Cell number(Optional<Long> value) {
    return Cell.of(value.map(String::valueOf).orElse("-"));
  }

  private static Style style(MirrorState state) {
    return switch (state) {
      case STOPPED -> Style.BAD;
      case FAILING_OVER, PAUSED, WAITING, INCOMPLETE -> Style.WARN;
      case PROMOTING, COPYING -> Style.PLAIN;
      case IN_SYNC, FAILED_OVER, PROMOTED -> Style.GOOD;
    };
  }
}
