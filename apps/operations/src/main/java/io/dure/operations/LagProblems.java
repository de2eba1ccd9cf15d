package io.dure.operations;

import io.dure.model.LagProblem;
import java.util.List;
import java.util.function.Predicate;

/**
 * The problems of the consumer groups.
 *
 * @param unexamined the number of lagging groups that could not be examined in time
 * @param notReady the streams groups that have members and cannot run
 * @param isIncomplete whether some groups could not be listed
 */
public record LagProblems(
    List<LagProblem> problems, int unexamined, List<String> notReady, boolean isIncomplete) {
  /** Returns the part for a user who may describe these groups and topics. */
  LagProblems filter(Predicate<String> groups, Predicate<String> topics) {
    return new LagProblems(
        problems.stream().filter(it -> groups.test(it.group()) && topics.test(it.topic())).toList(),
        unexamined,
        notReady.stream().filter(groups).toList(),
        isIncomplete);
  }
}
