package io.dure.doctor;

import static io.dure.text.ProgramName.DURE;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.model.LagProblem;
import io.dure.text.PrintableText;
import io.dure.text.ShellWord;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reports the groups that are stuck, far behind or not ready. */
public final class LagCheck {
  private LagCheck() {}

  /**
   * @param unexamined the number of groups that may have a problem as well
   */
  public static List<Finding> of(List<LagProblem> problems, int unexamined, List<String> notReady) {
    var findings = new ArrayList<>(problems.stream().map(LagCheck::of).toList());
    for (String group : notReady) {
      var facts = Map.of("group", PrintableText.escape(group), "command", describeCommand(group));
      findings.add(new Finding(Code.GROUP_NOT_READY, Severity.MEDIUM, facts));
    }
    if (unexamined > 0) {
      findings.add(
          Finding.of(Code.GROUPS_UNEXAMINED, Severity.LOW, "count", String.valueOf(unexamined)));
    }
    return findings;
  }

  public static Finding of(LagProblem problem) {
    String group = problem.group();
    Code code =
        switch (problem.kind()) {
          case STUCK -> Code.GROUP_STUCK;
          case FAR_BEHIND -> Code.GROUP_FAR_BEHIND;
          case STOPPED -> Code.GROUP_STOPPED;
        };
    return new Finding(
        code,
        Severity.MEDIUM,
        Map.of(
            "group",
            PrintableText.escape(group),
            "partition",
            problem.topic() + "-" + problem.partition(),
            "time",
            Units.formatDuration(problem.durationMs() / 60_000 * 60_000),
            "command",
            describeCommand(group)));
  }

  private static String describeCommand(String group) {
    return DURE
        + " group describe "
        + (group.startsWith("-") ? "-- " : "")
        + ShellWord.quote(group);
  }
}
