package io.dure.sim.combined;

import static io.dure.sim.Violation.require;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.format.LogRecord;
import io.dure.rpc.QueueReport;
import io.dure.share.core.Acknowledgement;
import io.dure.share.core.DeliveryTime;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.queue.History;
import io.dure.sim.queue.History.Call;
import io.dure.sim.queue.History.Events;
import io.dure.sim.queue.History.RecordId;
import io.dure.sim.queue.TimingRules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The state of each record of the queue. A move only withdraws the confirmations after its cut, so
 * the same rules apply within one cluster and across several.
 */
final class QueueModel {
  /** The delay of a reminder, which no run reaches. */
  static final long REMINDER_MS = 86_400_000;

  final DeadLetterModel letters;
  private final Run run;
  private final History history;
  private final RecordModel records;
  private final TimingRules timing;
  private final Set<String> delivered = new HashSet<>();
  private long movedNs;

  QueueModel(Run run, RecordModel records) {
    this.run = run;
    this.history = run.history();
    this.records = records;
    timing = new TimingRules(run.profile().queue());
    letters = new DeadLetterModel(run, records);
  }

  /** Identifies a record of {@link Profile#JOBS} in all clusters. */
  static RecordId idOf(Partition partition, long offset) {
    return new RecordId(new PartitionId(TopicId.ZERO, partition.index()), offset);
  }

  static Partition partitionOf(RecordId id) {
    return new Partition(Profile.JOBS, id.partition().index());
  }

  boolean hasDeliveredAny() {
    return !delivered.isEmpty();
  }

  boolean hasDelivered(String value) {
    return delivered.contains(value);
  }

  /** Returns whether this time precedes the last change of the cluster. */
  boolean isBeforeMove(long ns) {
    return ns < movedNs;
  }

  /** Checks a record in the response to a fetch, which has been confirmed. */
  void onDelivery(Call fetch, Partition partition, LogRecord record, int count) {
    if (records.checkRecord(partition, record)) {
      run.coverage().count(Coverage.Case.REMOTE_DELIVERIES);
    }
    RecordId id = idOf(partition, record.offset());
    Events events = history.of(id);
    events.deliveries().add(new History.Delivery(fetch, count, -1, run.nowNs()));
    timing.check(id, record, events);
    require(
        count <= run.profile().queue().deliveryLimit(),
        "the delivery count does not exceed the limit",
        () -> id + ": " + events);
    if (run.profile().queue().keyOrder()) {
      checkKeyOrder(fetch, partition, record);
    }
    delivered.add(RecordModel.valueOf(record));
    if (RecordLog.header(record, DeliveryTime.HEADER).isPresent()) {
      run.coverage().count(Coverage.Case.DELAYED_DELIVERIES);
    }
    if (count > 1 && isBeforeMove(events.deliveries().getFirst().lockedNs())) {
      run.coverage().count(Coverage.Case.RETRIES_AFTER_A_MOVE);
    }
  }

  private void checkKeyOrder(Call fetch, Partition partition, LogRecord record) {
    RecordId id = idOf(partition, record.offset());
    for (LogRecord other : records.visible(partition)) {
      if (!other.key().equals(record.key())) {
        continue;
      }
      Events events = history.of(idOf(partition, other.offset()));
      Supplier<String> detail = () -> "%s and offset %d: %s".formatted(id, other.offset(), events);
      if (other.offset() < record.offset()) {
        require(
            mayBeCompleted(partition, other, 0),
            "a record is completed before the next of its key is delivered",
            detail);
        run.coverage().count(Coverage.Case.DELIVERIES_IN_KEY_ORDER);
      } else if (other.offset() > record.offset()) {
        require(
            history.of(id).mayBeRedriven(0, History.NEVER)
                || events.confirmedDeliveries().stream()
                    .noneMatch(it -> it.call().confirmedNs() < fetch.startNs()),
            "a record is not delivered after the next of its key",
            detail);
      }
    }
  }

  private boolean mayBeCompleted(Partition partition, LogRecord record, long sinceNs) {
    RecordId id = idOf(partition, record.offset());
    return history.of(id).submitted(Acknowledgement.Type.ACCEPT).anyMatch(ns -> ns > sinceNs)
        || letters.of(id).stream().anyMatch(it -> it.seenNs() > sinceNs)
        || records.mayBeCompacted(partition, record);
  }

  private static boolean isReminder(LogRecord record) {
    return RecordLog.header(record, DeliveryTime.HEADER)
        .filter(it -> Long.parseLong(it) >= History.WALL_ORIGIN_MS + REMINDER_MS)
        .isPresent();
  }

  /** Returns whether a report shows that only the reminders are pending. */
  boolean isDrained(QueueReport report) {
    return report.partitions().size() == run.profile().queue().partitions()
        && report.partitions().stream()
            .allMatch(it -> {
              var partition = new Partition(it.topic(), it.index());
              long reminders =
                  records.visible(partition).stream().filter(QueueModel::isReminder).count();
              return it.logEnd().equals(Optional.of(records.log(partition).end()))
                  && it.lag().equals(Optional.of(reminders));
            });
  }

  /** Returns the total lag in a report, or the largest value if any part of it is unknown. */
  static long lagOf(QueueReport report) {
    List<Long> lags = report.partitions().stream().flatMap(it -> it.lag().stream()).toList();
    return lags.isEmpty() || lags.size() < report.partitions().size()
        ? Long.MAX_VALUE
        : lags.stream().mapToLong(it -> it).sum();
  }

  /** Checks a queue that is drained, and returns the records that must be dead. */
  List<RecordId> checkNoneForgotten() {
    List<RecordId> dead = new ArrayList<>();
    for (Partition partition : run.profile().partitionsOf(Profile.JOBS)) {
      for (LogRecord record : records.visible(partition)) {
        RecordId id = idOf(partition, record.offset());
        Events events = history.of(id);
        long pendingSinceNs =
            events.redrives().stream()
                .filter(Call::isConfirmed)
                .mapToLong(Call::startNs)
                .reduce(0, Math::max);
        if (!isReminder(record)) {
          require(
              mayBeCompleted(partition, record, pendingSinceNs),
              "no record is forgotten",
              () -> id + ": " + events);
          if (!mayBeCompleted(partition, record, History.NEVER)
              && events.submitted(Acknowledgement.Type.ACCEPT).findAny().isEmpty()) {
            dead.add(id);
          }
        }
      }
    }
    return dead;
  }

  /** Must be called after the records have moved. */
  void rewind(Cut cut) {
    if (run.profile().has(Feature.QUEUES)) {
      Predicate<RecordId> exists =
          id ->
              id.offset() < cut.endOf(partitionOf(id))
                  && records.visibleAt(partitionOf(id), id.offset()).isPresent();
      history.rewind(cut.sinceNs(), cut.untilNs(), exists);
      letters.rewind(cut, exists);
      movedNs = run.nowNs();
    }
  }
}
