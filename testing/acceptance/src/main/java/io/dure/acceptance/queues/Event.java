package io.dure.acceptance.queues;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A worker's report about some jobs, sent as one line of its standard output.
 *
 * @param timeNs from {@link System#nanoTime}, which is the same clock in all processes on Linux
 */
record Event(Type type, long timeNs, List<Integer> jobs) {
  /** What happened to the jobs. */
  enum Type {
    /** A poll that was called at the event's time returned the jobs. */
    POLLED,
    /** The worker has just received the jobs. */
    RECEIVED,
    /** The worker holds the jobs and waits to be killed. */
    HANGING,
    /** The worker has done the jobs and is about to acknowledge them. */
    PROCESSED,
    /** The broker has confirmed the acknowledgement. */
    CONFIRMED
  }

  /** Marks a complete line. A killed worker can leave an incomplete one. */
  private static final String END = " .";

  String toLine() {
    return jobs.stream()
        .map(job -> " " + job)
        .collect(Collectors.joining("", type + " " + timeNs, END));
  }

  static Optional<Event> parse(String line) {
    if (!line.endsWith(END)) {
      return Optional.empty();
    }
    String[] words = line.split(" ", -1);
    List<Integer> jobs = Arrays.stream(words, 2, words.length - 1).map(Integer::valueOf).toList();
    return Optional.of(new Event(Type.valueOf(words[0]), Long.parseLong(words[1]), jobs));
  }
}
