package io.dure.mirror.check;

import io.dure.mirror.core.MirrorSelection;
import io.dure.mirror.source.SourceErrors;
import io.dure.model.MirrorFinding;
import io.dure.rpc.SourceReport;
import io.dure.text.PrintableText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the findings of a check, and merges those that differ only in their subject. */
final class Findings {
  private static final int MAX_FINDINGS = 100;
  private static final int MAX_NAMED = 10;
  private static final int MAX_MESSAGE_CHARS = 1_000;

  /** The first names of the subjects of a finding, and their number. */
  private static final class Subjects {
    private final List<String> names = new ArrayList<>();
    private int count;
  }

  private final Map<SourceReport.Finding, Subjects> findings = new LinkedHashMap<>();
  private final Map<MirrorFinding.Code, Integer> counts = new EnumMap<>(MirrorFinding.Code.class);
  private boolean omitted;
  private boolean omittedBlocking;

  /**
   * Adds a condition that would make the migration fail or incomplete.
   *
   * @param message a sentence; the subjects are listed after it
   */
  void block(String message, String remedy, String... subjects) {
    add(true, message, remedy, subjects);
  }

  /** Adds a condition that the operator should know of; see {@link #block}. */
  void note(String message, String remedy, String... subjects) {
    add(false, message, remedy, subjects);
  }

  /** Adds a finding of the promotion's rules. Beyond the first of a code, only names are listed. */
  void add(MirrorFinding found) {
    String remedy =
        found.blocking()
            ? "A promotion would wait with %s.".formatted(found.code())
            : "The code of this note is %s.".formatted(found.code());
    if (counts.merge(found.code(), 1, Integer::sum) <= MAX_NAMED) {
      add(found.blocking(), found.message(), remedy);
    } else {
      add(found.blocking(), "There are further findings of this kind.", remedy, found.name());
    }
  }

  void noteUnmatched(String option, List<String> patterns, Collection<String> names) {
    String message = "Patterns of " + option + " match nothing that the mirror's user can see.";
    String remedy = "Patterns are regular expressions. Repeat the option instead of using commas.";
    MirrorSelection.unmatched(patterns, names).forEach(it -> note(message, remedy, it));
  }

  void add(boolean blocking, String message, String remedy, String... subjects) {
    String shortened =
        message.length() > MAX_MESSAGE_CHARS
            ? message.substring(0, MAX_MESSAGE_CHARS) + "..."
            : message;
    var finding = new SourceReport.Finding(blocking, PrintableText.escape(shortened), remedy);
    if (findings.size() >= MAX_FINDINGS && !findings.containsKey(finding)) {
      omitted = true;
      omittedBlocking |= blocking;
      return;
    }
    Subjects known = findings.computeIfAbsent(finding, _ -> new Subjects());
    for (String subject : subjects) {
      if (known.count++ < MAX_NAMED) {
        known.names.add(SourceErrors.quote(subject));
      }
    }
  }

  /** Returns the findings, with the blocking ones first. */
  List<SourceReport.Finding> list() {
    var list = new ArrayList<SourceReport.Finding>();
    findings.forEach((finding, subjects) ->
        list.add(
            new SourceReport.Finding(
                finding.blocking(), finding.message() + text(subjects), finding.remedy())));
    if (omitted) {
      list.add(
          new SourceReport.Finding(
              omittedBlocking,
              "Further findings were omitted.",
              "Check fewer topics at a time with --topics."));
    }
    list.sort(Comparator.comparing(it -> !it.blocking()));
    return List.copyOf(list);
  }

  private static String text(Subjects subjects) {
    if (subjects.count == 0) {
      return "";
    }
    int more = subjects.count - subjects.names.size();
    return " Affected: "
        + String.join(", ", subjects.names)
        + (more > 0 ? " and " + more + " more." : ".");
  }
}
