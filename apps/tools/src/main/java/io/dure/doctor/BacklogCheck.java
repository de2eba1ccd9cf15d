package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.rpc.CompactionBacklog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Finds the reasons for which a broker's compacted logs keep growing. */
public final class BacklogCheck {
  private static final Duration BEHIND_AFTER = Duration.ofHours(1);

  private BacklogCheck() {}

  public static List<Finding> of(int broker, CompactionBacklog backlog) {
    List<Finding> findings = new ArrayList<>();
    if (backlog.failed() > 0) {
      findings.add(finding(Code.COMPACTION_FAILED, broker, backlog.failed(), backlog));
    }
    if (backlog.withoutSpace() > 0) {
      findings.add(finding(Code.COMPACTION_LACKS_SPACE, broker, backlog.withoutSpace(), backlog));
    }
    if (findings.isEmpty() && backlog.delayMs() >= BEHIND_AFTER.toMillis()) {
      findings.add(finding(Code.COMPACTION_BEHIND, broker, backlog.logs(), backlog));
    }
    return findings;
  }

  private static Finding finding(Code code, int broker, int logs, CompactionBacklog backlog) {
    return Finding.of(
        code,
        Severity.MEDIUM,
        "broker",
        String.valueOf(broker),
        "count",
        String.valueOf(logs),
        "mib",
        String.valueOf(Math.ceilDiv(backlog.dirtyBytes(), 1 << 20)),
        "minutes",
        String.valueOf(Duration.ofMillis(backlog.delayMs()).toMinutes()));
  }
}
