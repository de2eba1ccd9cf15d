package io.dure.sim.queue;

import static io.dure.sim.queue.DeliveryRules.violation;

import io.dure.base.PartitionId;
import io.dure.log.format.LogRecord;
import io.dure.share.core.Acknowledgement;
import io.dure.sim.queue.History.Call;
import io.dure.sim.queue.History.Delivery;
import io.dure.sim.queue.History.Events;
import io.dure.sim.queue.History.RecordId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** The rules that every record is completed, and that the records of a key complete in order. */
final class CompletionRules {
  private final QueueProfile profile;
  private final History history;
  private final DeadLetters deadLetters;

  CompletionRules(QueueProfile profile, History history, DeadLetters deadLetters) {
    this.profile = profile;
    this.history = history;
    this.deadLetters = deadLetters;
  }

  /**
   * Returns the times from which on the broker may have regarded a record as completed. With a
   * dead-letter topic, a failure completes a record only when its dead letter is committed.
   */
  private LongStream completionsNs(RecordId id) {
    Events events = history.of(id);
    return LongStream.concat(
        events.submitted(Acknowledgement.Type.ACCEPT),
        profile.hasDeadLetters()
            ? deadLetters.committedNs(id)
            : events.failures(profile.maxDeliveries()));
  }

  boolean mayBeCompleted(RecordId id, long atNs) {
    return history.deletedNs(id) < atNs || completionsNs(id).anyMatch(ns -> ns < atNs);
  }

  /**
   * Returns the records with a confirmed rejection that no dead letter has followed. A late
   * rejection of a completed record has no effect.
   */
  List<RecordId> missingDeadLetters() {
    deadLetters.update();
    return history.records().stream()
        .filter(id -> profile.hasDeadLetters() && lacksDeadLetter(id))
        .toList();
  }

  private boolean lacksDeadLetter(RecordId id) {
    return history.of(id).confirmedAcks().stream()
        .filter(ack -> ack.type() == Acknowledgement.Type.REJECT)
        .map(History.Ack::call)
        .filter(call -> !mayBeCompleted(id, call.startNs()))
        .anyMatch(call -> deadLetters.committedNs(id).noneMatch(ns -> ns > call.startNs()));
  }

  /**
   * Checks a partition for which the group reports no lag.
   *
   * @param visible the records that the group must process
   * @param deleted the number of offsets that the group reports as deleted before their completion
   */
  void checkNoneForgotten(PartitionId partition, List<LogRecord> visible, long deleted) {
    long mustBeCounted = 0;
    for (LogRecord record : visible) {
      var id = new RecordId(partition, record.offset());
      long pendingSinceNs =
          history.of(id).redrives().stream()
              .filter(call -> call.isConfirmed() && call.mayHaveEffect())
              .mapToLong(Call::startNs)
              .reduce(0, Math::max);
      if (completionsNs(id).noneMatch(ns -> ns > pendingSinceNs)) {
        if (history.deletedNs(id) == History.NEVER) {
          throw violation("no record is forgotten", id, List.of(history.of(id)));
        }
        if (!mayPrecedeStart(id) && ++mustBeCounted > deleted) {
          throw violation(
              "deleted records are counted", id, List.of(deleted + " counted", history.of(id)));
        }
      }
    }
  }

  /**
   * Returns whether a deleted record may never have belonged to the group, which starts at the log
   * start offset when it first uses the partition. A confirmed delivery proves that the start is
   * stored, and that it is not after the delivered record.
   */
  private boolean mayPrecedeStart(RecordId id) {
    long deletedNs = history.deletedNs(id);
    return history.records().stream()
        .filter(other -> other.partition().equals(id.partition()))
        .noneMatch(other ->
            history.of(other).confirmedDeliveries().stream()
                .anyMatch(
                    it -> other.offset() <= id.offset() || it.call().confirmedNs() < deletedNs));
  }

  void checkKeyOrder(PartitionId partition, List<LogRecord> visible) {
    var byKey = new LinkedHashMap<ByteBuffer, List<RecordId>>();
    for (LogRecord record : visible) {
      var id = new RecordId(partition, record.offset());
      record.key().ifPresent(key -> byKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(id));
    }
    byKey.values().forEach(this::checkOrder);
  }

  /** Compares each record of a key with the first delivery of any later record. */
  private void checkOrder(List<RecordId> records) {
    Optional<Successor> first = Optional.empty();
    for (RecordId id : records.reversed()) {
      first.ifPresent(successor -> checkPrecedes(id, successor));
      for (Delivery delivery : history.of(id).confirmedDeliveries()) {
        if (first.isEmpty() || delivery.lockedNs() < first.get().delivery().lockedNs()) {
          first = Optional.of(new Successor(id, delivery));
        }
      }
    }
  }

  private record Successor(RecordId id, Delivery delivery) {}

  private void checkPrecedes(RecordId id, Successor successor) {
    Events events = history.of(id);
    long lockedNs = successor.delivery().lockedNs();
    if (!mayBeCompleted(id, lockedNs)) {
      throw violation(
          "a record is completed before the next of its key is delivered",
          id,
          List.of(events, successor));
    }
    for (Delivery again : events.confirmedDeliveries()) {
      if (again.call().startNs() > successor.delivery().call().confirmedNs()
          && history.deletedNs(id) > lockedNs
          && !events.mayBeRedriven(0, again.lockedNs())) {
        throw violation(
            "a record is not delivered after the next of its key", id, List.of(successor, again));
      }
    }
  }
}
