package io.dure.broker.produce;

import io.dure.broker.produce.RecordValidator.Rejection;
import io.dure.broker.request.RecordError;
import io.dure.config.TopicKeys;
import io.dure.log.format.HeaderScan;
import io.dure.metadata.TopicSettings;
import io.dure.share.core.DeliveryTime;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Rejects records whose {@link DeliveryTime} is malformed, or later than the topic retains them.
 *
 * @param retentionMs the topic's retention time; empty if records do not expire
 * @param appendTime whether the log append time replaces the producer's timestamp
 * @param compacted whether the topic is compacted. The controller rejects this combination, but a
 *     broker can be restarted with another default policy
 */
record DeliveryTimeValidator(OptionalLong retentionMs, boolean appendTime, boolean compacted) {
  private static final String MALFORMED =
      "The header "
          + DeliveryTime.HEADER
          + " is malformed. Specify the time as text: milliseconds since the epoch, or an ISO-8601"
          + " instant such as 2030-01-31T08:00:00Z.";

  /** Returns the validator of a topic, or empty if the header has no meaning there. */
  static Optional<DeliveryTimeValidator> of(TopicSettings topic, boolean appendTime) {
    if (!DeliveryTime.isEnabled(topic)) {
      return Optional.empty();
    }
    List<String> policy = topic.get(TopicKeys.CLEANUP_POLICY);
    long retentionMs = topic.get(TopicKeys.RETENTION_MS);
    boolean expires = policy.contains("delete") && retentionMs >= 0;
    return Optional.of(
        new DeliveryTimeValidator(
            expires ? OptionalLong.of(retentionMs) : OptionalLong.empty(),
            appendTime,
            policy.contains("compact")));
  }

  /** Checks a valid batch that arrives at {@code nowMs} (milliseconds since the epoch). */
  Optional<Rejection> check(ByteBuffer batch, long nowMs) {
    List<RecordError> errors = new ArrayList<>();
    Optional<String> flaw =
        HeaderScan.read(
            batch,
            DeliveryTime.HEADER,
            (index, timestampMs, value) -> {
              problem(value, timestampMs, nowMs)
                  .ifPresent(text -> errors.add(new RecordError(index, text)));
              return errors.size() < RecordError.MAX_LISTED;
            });
    if (flaw.isPresent()) {
      return rejected("the records cannot be decoded: " + flaw.get(), List.of());
    }
    // Some clients show only the message of the batch.
    return errors.isEmpty()
        ? Optional.empty()
        : rejected(
            "One or more records have been rejected. " + errors.getFirst().message(), errors);
  }

  private static Optional<Rejection> rejected(String reason, List<RecordError> errors) {
    return Optional.of(new Rejection(WireError.INVALID_RECORD, reason, errors));
  }

  private Optional<String> problem(Optional<byte[]> value, long timestampMs, long nowMs) {
    OptionalLong time = value.map(DeliveryTime::parse).orElse(OptionalLong.empty());
    if (time.isEmpty()) {
      return Optional.of(MALFORMED);
    }
    long dueMs = time.getAsLong();
    // Ten digits are epoch seconds. Stored records with such a time are still read as milliseconds.
    if (value.orElseThrow().length == 10 && dueMs >= 1_000_000_000) {
      return Optional.of(
          "The header %s is %d, which appears to be in seconds. Multiply it by 1000 to specify milliseconds since the epoch."
              .formatted(DeliveryTime.HEADER, dueMs));
    }
    if (dueMs <= nowMs) {
      return Optional.empty();
    }
    if (compacted) {
      return Optional.of(
          "The header %s cannot be used in a compacted topic. Set cleanup.policy=delete for the topic."
              .formatted(DeliveryTime.HEADER));
    }
    // Retention counts from the record's timestamp, which may be in the past.
    long retainedFromMs = appendTime || timestampMs < 0 ? nowMs : Math.min(timestampMs, nowMs);
    if (retentionMs.isEmpty() || dueMs - retainedFromMs < retentionMs.getAsLong()) {
      return Optional.empty();
    }
    return Optional.of(
        ("The header %s specifies %s, but the record can be deleted at %s. Specify an earlier"
                + " time, or raise the topic's retention.ms (%d).")
            .formatted(
                DeliveryTime.HEADER,
                Instant.ofEpochMilli(dueMs),
                Instant.ofEpochMilli(retainedFromMs + retentionMs.getAsLong()),
                retentionMs.getAsLong()));
  }
}
