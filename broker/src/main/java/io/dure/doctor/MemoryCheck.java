package io.dure.doctor;

import io.dure.base.MemoryShare;
import io.dure.base.MemoryUse;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the heap shares of each broker that are nearly full or have rejected requests. */
final class MemoryCheck {
  private static final int NEARLY_FULL_PERCENT = 90;

  private MemoryCheck() {}

  /**
   * Returns one finding for each such share.
   *
   * @param memory the shares of each broker
   */
  static List<Finding> of(Map<Integer, List<MemoryUse>> memory) {
    List<Finding> findings = new ArrayList<>();
    new TreeMap<>(memory)
        .forEach((broker, shares) -> {
          for (MemoryUse use : shares) {
            long percent = 100 * use.usedBytes() / Math.max(1, use.limitBytes());
            // These shares can reject requests below the threshold, because they keep reserves and
            // each coordinator has its own limit.
            boolean rejected = rejectsWhenFull(use.share()) && use.rejections() > 0;
            // A mirror that is catching up uses all of its share for fetches.
            boolean full = percent >= NEARLY_FULL_PERCENT && use.share() != MemoryShare.MIRRORS;
            if (full || rejected) {
              findings.add(finding(broker, use, percent));
            }
          }
        });
    return findings;
  }

  private static Finding finding(int broker, MemoryUse use, long percent) {
    boolean rejects = rejectsWhenFull(use.share());
    return Finding.of(
        rejects ? Code.MEMORY_NEARLY_FULL : Code.MEMORY_BUSY,
        rejects ? Severity.MEDIUM : Severity.LOW,
        "broker",
        String.valueOf(broker),
        "share",
        use.share().label(),
        "percent",
        String.valueOf(percent),
        "mib",
        String.valueOf(use.limitBytes() >> 20),
        "rejections",
        String.valueOf(use.rejections()),
        "evictions",
        String.valueOf(use.evictions()));
  }

  /**
   * Returns whether a full share rejects requests. The other shares free memory automatically by
   * delaying clients or evicting entries.
   */
  private static boolean rejectsWhenFull(MemoryShare share) {
    return switch (share) {
      case GROUPS, TRANSACTIONS, METADATA -> true;
      case REQUESTS, RESPONSES, PRODUCERS, FETCH_SESSIONS, QUEUES, MIRRORS -> false;
    };
  }
}
