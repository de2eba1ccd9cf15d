package io.dure.sim.cost;

/** An exception to the rule that no cost depends on the size of a log. */
enum Allowance {
  /** The step processes every segment, so its operations and freed bytes may be proportional. */
  EACH_SEGMENT,
  /** The step processes every record, in turns of a limited size. */
  EACH_RECORD,
  /** The step stores another copy of the log. */
  COPY,
  /** A log is opened, which lists its directory and checks the size of each segment. */
  OPENING,
  /** Another thread verifies a segment's whole index of aborted transactions at its first use. */
  ABORTED_SEARCH,
  /** An event loop reads from the device, a number of times that does not depend on the size. */
  BLOCKING_READS
}
