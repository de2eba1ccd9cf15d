package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.config.StorageKeys;
import io.dure.config.TopicKeys;
import io.dure.sim.history.Replica.Segment;
import io.dure.sim.history.SettingHistory.View;
import java.util.List;
import java.util.Optional;

/** When the segments of one topic must be rolled, and when they must be compacted. */
record SegmentRules(Run run, Ledger ledger) {
  /** Checks a log whose batches were appended one by one, and whose segments were never merged. */
  void checkRolls(Replica replica) {
    for (Segment segment : replica.segments()) {
      long bytes = 0;
      for (long offset = segment.base();
          offset <= segment.end() && offset < ledger.end();
          offset = ledger.at(offset).batch().nextOffset()) {
        Entry next = ledger.at(offset);
        bytes += next.batch().sizeInBytes();
        Optional<Event> roll = rollBefore(next, segment, bytes);
        if (offset == segment.end()) {
          roll.ifPresent(run.events::count);
        } else {
          require(
              offset == segment.base() || roll.isEmpty(),
              "a full or old segment is rolled",
              () ->
                  "%s has %s in the segment at %d, despite %s"
                      .formatted(ledger.topic, next, segment.base(), roll));
        }
      }
    }
  }

  private Optional<Event> rollBefore(Entry next, Segment segment, long bytesWithNext) {
    List<View> views = run.settings.since(ledger.topic, next.sentMs());
    if (views.stream().allMatch(it -> bytesWithNext > it.segmentBytes())) {
      return Optional.of(Event.SEGMENTS_ROLLED_BY_SIZE);
    }
    if (run.hadFaultsSince(next.sentMs())) {
      return Optional.empty(); // a replay of the journal appends several batches at once
    }
    long firstMs = segment.firstTimestampMs();
    return Optional.of(Event.SEGMENTS_ROLLED_BY_TIME)
        .filter(_ ->
            firstMs >= 0
                && views.stream()
                    .allMatch(it -> next.batch().maxTimestamp() - firstMs > it.rollMs()));
  }

  /** Names a roll or a compaction that was due at the end of a pause, and is not complete. */
  Optional<String> overdue(Replica replica, Pause pause) {
    View view = run.settings.latest(ledger.topic);
    if (!view.compacts() || !run.isFrequent(StorageKeys.COMPACTION_CHECK_MS)) {
      return Optional.empty();
    }
    long stable = ledger.lastStable();
    long cleanBytes = 0;
    long dirtyBytes = 0;
    boolean isLate = false;
    for (Segment segment : replica.segments()) {
      if (segment.end() <= replica.log().cleanedEnd()) {
        cleanBytes += segment.sizeBytes();
        continue;
      }
      if (segment.end() > stable) {
        break;
      }
      long writtenMs = pause.latestWriteMs(run, replica, ledger.at(segment.end() - 1));
      long firstMs = segment.firstTimestampMs();
      boolean exceedsMaxLag =
          firstMs > 0 && pause.untilMs() - firstMs > view.get(TopicKeys.MAX_COMPACTION_LAG_MS);
      if (replica.isActive(segment)) {
        if (exceedsMaxLag || pause.untilMs() - Math.max(firstMs, writtenMs) > view.rollMs()) {
          return Optional.of(
              "%s has not rolled the segment at %d on %s"
                  .formatted(ledger.topic, segment.base(), replica));
        }
        break;
      }
      long newestMs =
          segment.isGap() ? Long.MAX_VALUE : segment.largestTimestampMs().orElse(writtenMs);
      if (!CompactionRules.isPastMinLag(newestMs, view, pause.untilMs())) {
        run.events.count(Event.LOGS_HELD_BY_THE_MINIMUM_LAG);
        break;
      }
      dirtyBytes += segment.sizeBytes();
      isLate |= exceedsMaxLag;
    }
    if (isLate) {
      run.events.count(Event.LOGS_DUE_BY_THE_MAXIMUM_LAG);
    }
    return isLate
            || dirtyBytes
                > view.get(TopicKeys.MIN_CLEANABLE_DIRTY_RATIO) * (cleanBytes + dirtyBytes)
        ? Optional.of(
            "%s has %d clean and %d dirty bytes on %s"
                .formatted(ledger.topic, cleanBytes, dirtyBytes, replica))
        : Optional.empty();
  }
}
