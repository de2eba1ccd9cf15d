package io.dure.controller.state;

/**
 * The kinds of work that count against the budget of the {@link Backlog}. A unit corresponds to
 * about 0.1 µs of CPU time in {@code ./dev bench controller}.
 */
public enum Work {
  /** One item of a job, such as reading the next partition of a scan. */
  ITEM(1),
  /** Finding a topic, or a partition's entry in a large map. */
  LOOKUP(8),
  FENCE(12),
  /** Evaluating an election. */
  ELECTION(40),
  /** Encoding a record, and applying it to the controller's image and to the committed image. */
  RECORD(40),
  /** The cost of a batch in addition to its records. */
  BATCH(200),
  /** Validating and deciding one topic, partition or other resource of a command. */
  RESOURCE(500);

  final int units;

  Work(int units) {
    this.units = units;
  }
}
