package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.model.MirrorProblem;
import io.dure.text.PrintableText;
import java.util.List;
import java.util.Map;

/** Turns the problems of mirrors into findings. */
public final class MirrorCheck {
  private MirrorCheck() {}

  public static List<Finding> of(List<MirrorProblem> problems) {
    return problems.stream().map(MirrorCheck::finding).toList();
  }

  private static Finding finding(MirrorProblem problem) {
    return switch (problem.condition()) {
      case SOURCE_AHEAD -> finding(Code.MIRROR_SOURCE_AHEAD, Severity.HIGH, problem);
      case STOPPED -> finding(Code.MIRROR_STOPPED, Severity.HIGH, problem);
      case SOURCE_UNREACHABLE -> finding(Code.MIRROR_SOURCE_UNREACHABLE, Severity.MEDIUM, problem);
      case WAITING -> finding(Code.MIRROR_WAITING, Severity.MEDIUM, problem);
      case BEHIND -> finding(Code.MIRROR_BEHIND, Severity.MEDIUM, problem);
      case PROMOTION_BLOCKED -> finding(Code.MIRROR_PROMOTION_BLOCKED, Severity.MEDIUM, problem);
      case NOT_COPIED -> finding(Code.MIRROR_NOT_COPIED, Severity.MEDIUM, problem);
      case PAUSED -> finding(Code.MIRROR_PAUSED, Severity.LOW, problem);
    };
  }

  private static Finding finding(Code code, Severity severity, MirrorProblem problem) {
    return new Finding(
        code,
        severity,
        Map.of(
            "mirror", PrintableText.escape(problem.mirror()),
            "count", String.valueOf(problem.amount()),
            "partition", PrintableText.escape(problem.subject()),
            "detail", PrintableText.escape(problem.detail())));
  }
}
