package io.dure.doctor;

import io.dure.base.TopicId;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.rpc.CompactionBacklog;
import io.dure.rpc.CompactionBacklog.Retained;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Finds the reasons for which a broker's compacted logs keep growing. */
public final class BacklogCheck {
  private static final Duration BEHIND_AFTER = Duration.ofHours(1);

  private BacklogCheck() {}

  /**
   * @param names returns the name of a topic, unless the user may not describe it
   */
  public static List<Finding> of(
      int broker, CompactionBacklog backlog, Function<TopicId, Optional<String>> names) {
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
    for (Retained batch : backlog.retained()) {
      names
          .apply(batch.partition().topic())
          .ifPresent(it -> findings.add(finding(broker, it, batch)));
    }
    return findings;
  }

  private static Finding finding(int broker, String topic, Retained batch) {
    return Finding.of(
        Code.COMPACTION_KEEPS_TOMBSTONES,
        Severity.MEDIUM,
        "broker",
        String.valueOf(broker),
        "topic",
        topic,
        "partition",
        String.valueOf(batch.partition().index()),
        "offset",
        String.valueOf(batch.offset()));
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
