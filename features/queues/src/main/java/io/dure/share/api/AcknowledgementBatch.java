package io.dure.share.api;

import io.dure.share.core.Acknowledgement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An acknowledgement batch of either request, before validation. Both offsets are inclusive.
 *
 * @param types the protocol's codes of the acknowledgement types
 */
record AcknowledgementBatch(long first, long last, List<Byte> types) {
  private static final byte RENEW = 4;
  private static final List<Acknowledgement.Type> BY_CODE = List.of(Acknowledgement.Type.values());

  /**
   * Returns why the batches of a partition are invalid.
   *
   * @param isRenewal whether the request has IsRenewAck set
   */
  static Optional<String> problem(List<AcknowledgementBatch> batches, boolean isRenewal) {
    long previous = -1;
    for (AcknowledgementBatch batch : batches) {
      Optional<String> problem = batch.problem(previous, isRenewal);
      if (problem.isPresent()) {
        return Optional.of(
            "The acknowledgement of offsets %d to %d is invalid: %s."
                .formatted(batch.first, batch.last, problem.get()));
      }
      previous = batch.last;
    }
    return Optional.empty();
  }

  private Optional<String> problem(long previous, boolean isRenewal) {
    if (first <= previous || first > last || last == Long.MAX_VALUE) {
      return Optional.of("offsets must be valid and ascending, and batches must not overlap");
    }
    if (types.size() != 1 && types.size() != last - first + 1) {
      return Optional.of("it must have one type, or one type for each offset");
    }
    for (byte type : types) {
      if (type < 0 || type > RENEW) {
        return Optional.of("type " + type + " is unknown");
      }
      if (type == RENEW && !isRenewal) {
        return Optional.of("a renewal requires version 2 and IsRenewAck");
      }
    }
    return Optional.empty();
  }

  boolean renews() {
    return types.contains(RENEW);
  }

  /** Converts a valid batch. */
  Acknowledgement decode() {
    var decoded = new ArrayList<Acknowledgement.Type>(types.size());
    for (byte type : types) {
      decoded.add(BY_CODE.get(type));
    }
    return new Acknowledgement(first, last, decoded);
  }
}
