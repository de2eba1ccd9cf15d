package io.dure.sim.queue;

import static io.dure.sim.queue.History.NS_PER_MS;

import io.dure.base.PartitionId;
import io.dure.log.format.LogRecord;
import io.dure.share.core.Acknowledgement;
import io.dure.sim.Violation;
import io.dure.sim.queue.History.Ack;
import io.dure.sim.queue.History.Delivery;
import io.dure.sim.queue.History.Events;
import io.dure.sim.queue.History.RecordId;
import java.util.HashMap;
import java.util.List;

/** The rules on when a single record may be delivered, and to which member. */
final class DeliveryRules {
  private final QueueProfile profile;
  private final History history;
  private final CompletionRules completion;

  DeliveryRules(QueueProfile profile, History history, CompletionRules completion) {
    this.completion = completion;
    this.profile = profile;
    this.history = history;
  }

  /**
   * Checks the history of a partition.
   *
   * @param visible the records that the group must process
   */
  void check(PartitionId partition, List<LogRecord> visible) {
    var byOffset = new HashMap<Long, LogRecord>();
    visible.forEach(record -> byOffset.put(record.offset(), record));
    for (RecordId id : history.records()) {
      Events events = history.of(id);
      if (id.partition().equals(partition) && !events.deliveries().isEmpty()) {
        LogRecord record = byOffset.get(id.offset());
        if (record == null) {
          throw violation("only visible records are delivered", id, events.deliveries());
        }
        new TimingRules(profile).check(id, record, events);
        checkCounts(id, events);
        checkLocks(id, events);
        checkHolders(id, events);
      }
    }
  }

  private void checkCounts(RecordId id, Events events) {
    int acquisitions = 0;
    for (Delivery delivery : events.deliveries()) {
      if (delivery.count() > Math.min(acquisitions + 1, profile.maxDeliveries())) {
        throw violation(
            "the delivery count exceeds neither the deliveries nor the limit",
            id,
            events.deliveries());
      }
      acquisitions++;
    }
  }

  /** Checks that a leader delivers a record again only after the previous lock has ended. */
  private void checkLocks(RecordId id, Events events) {
    List<Delivery> deliveries = events.confirmedDeliveries();
    for (int i = 1; i < deliveries.size(); i++) {
      Delivery held = deliveries.get(i - 1);
      Delivery next = deliveries.get(i);
      if (held.call().isToSameProcess(next.call())
          && held.leaderEpoch() == next.leaderEpoch()
          && !mayBeUnlocked(events, held, next.lockedNs())) {
        throw violation("a record has one holder", id, List.of(held, next));
      }
    }
  }

  private boolean mayBeUnlocked(Events events, Delivery held, long atNs) {
    String member = held.call().member();
    long fromNs = held.call().startNs();
    long lockedNs =
        events.confirmedAcks().stream()
            .filter(ack ->
                ack.type() == Acknowledgement.Type.RENEW && ack.call().isToSameProcess(held.call()))
            .filter(ack -> ack.call().member().equals(member) && ack.call().confirmedNs() < atNs)
            .mapToLong(ack -> ack.call().startNs())
            .reduce(fromNs, Math::max);
    return atNs >= lockedNs + (profile.lockMs() - TimingRules.ROUNDING_MS) * NS_PER_MS
        || history.hasSessionEnded(member, fromNs, atNs)
        || events.acks().stream()
            .filter(ack ->
                ack.type() != Acknowledgement.Type.RENEW && ack.call().member().equals(member))
            .anyMatch(ack -> fromNs < ack.call().startNs() && ack.call().startNs() < atNs);
  }

  /**
   * Checks that a leader confirms only acknowledgements from the member that acquired last. As in
   * Kafka, an acknowledgement of a completed record may be confirmed without any effect.
   */
  private void checkHolders(RecordId id, Events events) {
    for (Ack ack : events.confirmedAcks()) {
      if (completion.mayBeCompleted(id, ack.call().startNs())) {
        continue;
      }
      List<Delivery> before =
          events.deliveries().stream()
              .filter(each -> each.call().isToSameProcess(ack.call()))
              .filter(each -> each.call().startNs() < ack.call().startNs())
              .toList();
      if (before.isEmpty() || !before.getLast().call().member().equals(ack.call().member())) {
        throw violation("only the holder acknowledges a record", id, List.of(before, ack));
      }
    }
  }

  static Violation violation(String rule, RecordId id, List<?> evidence) {
    return new Violation("%s: %s: %s".formatted(rule, id, evidence));
  }
}
