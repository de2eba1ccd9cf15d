package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.model.QueueProblem;
import io.dure.text.PrintableText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the share groups that cannot make progress or have lost records. */
final class QueueCheck {
  private QueueCheck() {}

  /** Returns at most one finding of each kind for a group. */
  static List<Finding> of(List<QueueProblem> problems) {
    Map<String, List<QueueProblem>> byGroup = new TreeMap<>();
    problems.stream()
        .distinct() // two brokers may report a group while its coordinator moves
        .forEach(it -> byGroup.computeIfAbsent(it.group(), _ -> new ArrayList<>()).add(it));
    List<Finding> findings = new ArrayList<>();
    byGroup.forEach((group, partitions) -> {
      String name = PrintableText.escape(group);
      partitions.stream()
          .filter(it -> it.problem().isPresent())
          .findFirst()
          .ifPresent(it ->
              findings.add(
                  Finding.of(
                      Code.QUEUE_PROBLEM,
                      Severity.MEDIUM,
                      "group",
                      name,
                      "partition",
                      it.partition(),
                      "problem",
                      PrintableText.escape(it.problem().orElseThrow()))));
      long deleted = partitions.stream().mapToLong(QueueProblem::deleted).sum();
      if (deleted > 0) {
        // The total never decreases, so a higher severity would fail every later checkup.
        findings.add(
            Finding.of(
                Code.QUEUE_RECORDS_DELETED,
                Severity.LOW,
                "group",
                name,
                "count",
                String.valueOf(deleted)));
      }
    });
    return findings;
  }
}
