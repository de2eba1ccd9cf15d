package io.dure.sim.history;

import io.dure.config.BackupKeys;
import io.dure.config.CoordinatorKeys;
import io.dure.config.GroupKeys;
import io.dure.config.Setting;
import io.dure.config.TopicKeys;
import io.dure.sim.history.SettingHistory.View;
import java.util.Map;

/** Predicts which combinations of valid values the controller accepts. */
final class SettingRules {
  private static final long SAME_AS_TOTAL = -2;

  private SettingRules() {}

  static boolean acceptsTopic(View before, View after) {
    if (TopicKeys.MIN_COMPACTION_LAG_MS.get(after.own())
        > TopicKeys.MAX_COMPACTION_LAG_MS.get(after.own())) {
      return false;
    }
    if (!after.isTiered()) {
      return !before.isTiered() || after.get(TopicKeys.REMOTE_LOG_DELETE_ON_DISABLE);
    }
    View inherited =
        before.isTiered() ? new View(after.own(), Map.of(), Map.of(), after.untilMs()) : after;
    return !after.get(BackupKeys.URL).isEmpty()
        && inherited.get(TopicKeys.BACKUP)
        && !inherited.get(TopicKeys.CLEANUP_POLICY).contains("compact")
        && isWithin(after, TopicKeys.LOCAL_RETENTION_MS, TopicKeys.RETENTION_MS)
        && isWithin(after, TopicKeys.LOCAL_RETENTION_BYTES, TopicKeys.RETENTION_BYTES);
  }

  private static boolean isWithin(View view, Setting<Long> localLimit, Setting<Long> totalLimit) {
    long total = view.get(totalLimit);
    long local = view.get(localLimit) == SAME_AS_TOTAL ? total : view.get(localLimit);
    // As an unsigned number, -1 exceeds every limit.
    return view.get(TopicKeys.REMOTE_LOG_COPY_DISABLE)
        ? local == total
        : Long.compareUnsigned(local, total) <= 0;
  }

  static boolean acceptsGroup(View view) {
    int sessionMs = view.get(GroupKeys.SESSION_TIMEOUT_MS);
    return view.own().isEmpty()
        || (sessionMs >= view.get(CoordinatorKeys.CONSUMER_MIN_SESSION_MS)
            && sessionMs <= view.get(CoordinatorKeys.CONSUMER_MAX_SESSION_MS)
            && sessionMs > view.get(GroupKeys.HEARTBEAT_INTERVAL_MS));
  }
}
