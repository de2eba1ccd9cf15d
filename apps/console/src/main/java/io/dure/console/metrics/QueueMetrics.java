package io.dure.console.metrics;

import io.dure.admin.QueueTotals;
import io.dure.operations.ClusterClient;
import io.dure.operations.GroupReader;
import io.dure.operations.GroupReader.Group;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The series of share groups, each of which is reported by the group's coordinator. */
final class QueueMetrics {
  private QueueMetrics() {}

  /**
   * Adds the series of the groups, in order, for as long as {@code hasTime} returns true. A value
   * that depends on a leader that did not respond is omitted, so that a total never appears to
   * decrease.
   */
  static void add(
      Series page,
      GroupReader reader,
      List<Group> groups,
      TopicLags byTopic,
      BooleanSupplier hasTime) {
    var members = gauge(page, "dure_queue_members", "Members of a share group");
    var lag = gauge(page, "dure_queue_lag_records", "Records that a share group has not completed");
    var inFlight =
        gauge(
            page,
            "dure_queue_in_flight_records",
            "Records that members of a share group have acquired");
    var delayed =
        gauge(
            page,
            "dure_queue_delayed_records",
            "Records that wait for a retry or for their delivery time");
    var blocked =
        gauge(
            page,
            "dure_queue_blocked_records",
            "Records that wait for an earlier record with the same key");
    var archiving =
        gauge(
            page,
            "dure_queue_archiving_records",
            "Records whose dead letters are not committed yet");
    var dead = gauge(page, "dure_queue_dead_records", "Records that are dead now");
    var oldest =
        gauge(
            page,
            "dure_queue_oldest_waiting_seconds",
            "Longest time for which a record has been due without a member holding it");
    Map<String, Long> failed = new HashMap<>();
    Map<String, Long> deleted = new HashMap<>();
    for (int i = 0; i < groups.size() && hasTime.getAsBoolean(); i++) {
      String id = groups.get(i).id();
      QueueTotals totals;
      try {
        var partitions = reader.queueWithAges(id).partitions();
        totals = QueueTotals.of(partitions);
        byTopic.addQueue(id, partitions);
        QueueTotals.oldestWaitingMs(partitions).ifPresent(ms -> oldest.set(id, ms / 1000.0));
        members.set(id, reader.members(groups.get(i)).size());
      } catch (ClusterClient.Rejected e) {
        continue; // the coordinator has moved, or the group was deleted
      }
      delayed.set(id, (double) totals.delayed());
      archiving.set(id, (double) totals.archiving());
      if (totals.unmeasured() == 0) {
        lag.set(id, (double) totals.lag());
        inFlight.set(id, (double) totals.inFlight());
        blocked.set(id, (double) totals.blocked());
        dead.set(id, (double) totals.dead());
        failed.put(id, totals.failed());
        deleted.put(id, totals.deleted());
      }
    }
    page.counters(
        "dure_queue_failed_records",
        "Records that were rejected or archived at the delivery limit",
        "group",
        failed);
    page.counters(
        "dure_queue_deleted_records",
        "Records that were deleted before a share group completed them",
        "group",
        deleted);
  }

  private static Series.Labelled gauge(Series page, String name, String help) {
    return page.labelled(name, help, "group");
  }
}
