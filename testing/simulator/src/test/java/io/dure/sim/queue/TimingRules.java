package io.dure.sim.queue;

import static io.dure.sim.queue.DeliveryRules.violation;
import static io.dure.sim.queue.History.NS_PER_MS;

import io.dure.log.format.LogRecord;
import io.dure.share.core.Acknowledgement;
import io.dure.share.core.DeliveryTime;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.queue.History.Ack;
import io.dure.sim.queue.History.Delivery;
import io.dure.sim.queue.History.Events;
import io.dure.sim.queue.History.RecordId;
import java.util.List;
import java.util.Optional;

/** The rules on when a record may be delivered, which need only the responses to clients. */
public record TimingRules(QueueProfile profile) {
  /** Brokers measure time in whole milliseconds. */
  static final long ROUNDING_MS = 2;

  /** Checks the confirmed deliveries of a record. */
  public void check(RecordId id, LogRecord record, Events events) {
    checkAcknowledgements(id, events);
    checkDeliveryTime(id, record, events);
  }

  private void checkAcknowledgements(RecordId id, Events events) {
    for (Ack ack : events.confirmedAcks()) {
      for (Delivery later : events.confirmedDeliveries()) {
        if (later.call().startNs() < ack.call().confirmedNs()
            || events.mayBeRedriven(ack.call().startNs(), later.lockedNs())) {
          continue;
        }
        if (ack.isFinal()) {
          throw violation("an acknowledged record is not delivered again", id, List.of(ack, later));
        }
        if (ack.type() == Acknowledgement.Type.RELEASE) {
          checkRetry(id, ack, later);
        }
      }
    }
  }

  private void checkRetry(RecordId id, Ack release, Delivery retry) {
    if (retry.count() <= release.count()) {
      throw violation("a confirmed release is counted", id, List.of(release, retry));
    }
    long delayMs = profile.delayAfterMs(release.count()) - 2 * profile.maxSkewMs() - ROUNDING_MS;
    if (retry.lockedNs() < release.call().startNs() + delayMs * NS_PER_MS) {
      throw violation("a retry waits for its delay", id, List.of(release, retry));
    }
  }

  private void checkDeliveryTime(RecordId id, LogRecord record, Events events) {
    Optional<String> header = RecordLog.header(record, DeliveryTime.HEADER);
    if (header.isEmpty() || !profile.deliversLater()) {
      return;
    }
    long dueMs = Long.parseLong(header.get()) - History.WALL_ORIGIN_MS;
    for (Delivery delivery : events.confirmedDeliveries()) {
      if (delivery.lockedNs() / NS_PER_MS < dueMs - profile.maxSkewMs() - ROUNDING_MS) {
        throw violation(
            "a record waits for its delivery time", id, List.of("due at " + dueMs, delivery));
      }
    }
  }
}
