package io.dure.acceptance.damage;

import java.util.BitSet;
import java.util.Optional;

/**
 * The records written to one partition. Each contains a sequence number and padding derived from
 * it. Tracks which records were acknowledged, aborted and consumed. Thread-safe.
 */
final class Series {
  private static final int MAX_PADDING = 100;

  private final String topic;
  private final int partition;
  private final BitSet acknowledged = new BitSet();
  private final BitSet aborted = new BitSet();
  private final BitSet read = new BitSet();
  private int next;
  private int lastRead = -1;

  Series(String topic, int partition) {
    this.topic = topic;
    this.partition = partition;
  }

  String topic() {
    return topic;
  }

  int partition() {
    return partition;
  }

  synchronized int next() {
    return next++;
  }

  String value(int number) {
    char letter = (char) ('a' + number % 26);
    return topic
        + "-"
        + partition
        + ":"
        + number
        + ":"
        + Character.toString(letter).repeat(Math.floorMod(number * 31, MAX_PADDING));
  }

  synchronized void acknowledge(int number) {
    acknowledged.set(number);
  }

  /** Marks a record as aborted, so that consuming it is an error. */
  synchronized void abort(int number) {
    aborted.set(number);
  }

  /** Validates the next consumed record of the partition, and returns the error, if any. */
  synchronized Optional<String> read(String value) {
    int number;
    try {
      number = Integer.parseInt(value.split(":", 3)[1]);
    } catch (ArrayIndexOutOfBoundsException | NumberFormatException e) {
      return Optional.of("%s contains a record that was never produced: %s".formatted(this, value));
    }
    if (number < 0 || !value.equals(value(number))) {
      return Optional.of("%s: wrong bytes in record %d: %s".formatted(this, number, value));
    }
    if (number <= lastRead) {
      return Optional.of(
          "%s: record %d is out of order after %d".formatted(this, number, lastRead));
    }
    lastRead = number;
    read.set(number);
    return aborted.get(number)
        ? Optional.of("%s: aborted record %d was consumed".formatted(this, number))
        : Optional.empty();
  }

  /** Resets the read state, so that the partition can be reread from the beginning. */
  synchronized void resetReadState() {
    read.clear();
    lastRead = -1;
  }

  /** Returns the records that were acknowledged but not consumed. */
  synchronized BitSet missing() {
    BitSet missing = (BitSet) acknowledged.clone();
    missing.andNot(read);
    return missing;
  }

  /** Removes the consumed records from {@code numbers}. */
  synchronized void removeRead(BitSet numbers) {
    numbers.andNot(read);
  }

  synchronized boolean wasRead(int number) {
    return read.get(number);
  }

  synchronized int acknowledgedCount() {
    return acknowledged.cardinality();
  }

  synchronized int count() {
    return next;
  }

  @Override
  public String toString() {
    return topic + "-" + partition;
  }
}
