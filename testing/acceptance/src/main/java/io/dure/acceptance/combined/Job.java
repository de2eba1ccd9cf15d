package io.dure.acceptance.combined;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A record of the queue. Its number is its value, and determines its key and its fate. */
record Job(int number) {
  private static final int SHARED_KEYS = 31;

  enum Kind {
    /** Fails once while the retry delay is a day. */
    POSTPONED,
    /** Is due tomorrow. */
    REMINDER,
    /** Has the key of the reminder before it. */
    BEHIND_REMINDER,
    /** Is due after two seconds. */
    SOON,
    /** Fails at its first delivery. */
    FLAKY,
    /** Is rejected until the worker is repaired. */
    POISON,
    PLAIN
  }

  static Job of(ConsumerRecord<String, String> record) {
    return new Job(Integer.parseInt(record.value()));
  }

  /** Returns the jobs with the numbers below {@code end}. */
  static Stream<Job> below(int end) {
    return IntStream.range(0, end).mapToObj(Job::new);
  }

  Kind kind() {
    if (number == 0) {
      return Kind.POSTPONED;
    } else if (number % 1_000 == 1) {
      return Kind.REMINDER;
    } else if (number % 1_000 == 2) {
      return Kind.BEHIND_REMINDER;
    }
    return switch (number % 100) {
      case 7, 57 -> Kind.FLAKY;
      case 13 -> Kind.POISON;
      case 29 -> Kind.SOON;
      default -> Kind.PLAIN;
    };
  }

  /** Returns whether the job stays pending until an operator ends a delay. */
  boolean isHeld() {
    return kind() == Kind.POSTPONED || kind() == Kind.REMINDER || kind() == Kind.BEHIND_REMINDER;
  }

  String key() {
    return switch (kind()) {
      case POSTPONED, REMINDER -> "own" + number;
      case BEHIND_REMINDER -> "own" + (number - 1);
      case SOON, FLAKY, POISON, PLAIN -> "shared" + number % SHARED_KEYS;
    };
  }

  /** Returns the time from the job's creation to its delivery time, if it has one. */
  Optional<Duration> delay() {
    return switch (kind()) {
      case REMINDER -> Optional.of(Duration.ofDays(1));
      case SOON -> Optional.of(Duration.ofSeconds(2));
      case POSTPONED, BEHIND_REMINDER, FLAKY, POISON, PLAIN -> Optional.empty();
    };
  }

  /** Returns the previous job with the same key. */
  Optional<Job> predecessor() {
    return IntStream.iterate(number - 1, it -> it >= 0, it -> it - 1)
        .mapToObj(Job::new)
        .filter(it -> it.key().equals(key()))
        .findFirst();
  }
}
