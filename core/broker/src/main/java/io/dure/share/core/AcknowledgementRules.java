package io.dure.share.core;

import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;

/** Decides whether a member may make its acknowledgements. */
final class AcknowledgementRules {
  private AcknowledgementRules() {}

  /**
   * Returns why the acknowledgements are rejected as a whole. As in Kafka, offsets below the first
   * pending record are ignored.
   */
  static Optional<ShareError> rejection(Window window, String memberId, List<Acknowledgement> all) {
    long start = window.start();
    for (Acknowledgement each : all) {
      if (each.last() >= window.end()) {
        WireError error =
            start == window.end() ? WireError.INVALID_RECORD_STATE : WireError.INVALID_REQUEST;
        return Optional.of(new ShareError(error, "Offset " + each.last() + " was not delivered."));
      }
      for (long offset = Math.max(each.first(), start); offset <= each.last(); ) {
        PendingRecord record = window.records.find(offset);
        if (record != null) {
          Lock lock = record.lock();
          if (lock == null || !lock.memberId.equals(memberId)) {
            return notAcquired(offset);
          }
          offset++;
        } else if (each.typeOf(offset) != Acknowledgement.Type.GAP) {
          return notAcquired(offset);
        } else if (each.types().size() > 1) {
          offset++;
        } else {
          PendingRecord next = window.records.next(offset);
          offset = next == null ? window.end() : next.offset();
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<ShareError> notAcquired(long offset) {
    String message =
        "The record at offset %d is not acquired by this member. Its lock may have expired."
            .formatted(offset);
    return Optional.of(new ShareError(WireError.INVALID_RECORD_STATE, message));
  }
}
