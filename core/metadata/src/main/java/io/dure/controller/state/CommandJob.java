package io.dure.controller.state;

import io.dure.controller.api.CommandResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The work of a command. Commands run one at a time, but elections continue between its items.
 *
 * @param result returns the result once the job is complete
 */
public record CommandJob(Job job, Supplier<CommandResult> result) {
  /** Returns the job of a command that is already decided. */
  public static CommandJob decided(CommandResult result) {
    return new CommandJob(Job.none(), () -> result);
  }

  /** Returns a job that decides the resources of a command one at a time, in order. */
  public static <T, R> CommandJob forEach(
      ControllerContext context,
      List<T> resources,
      Function<T, R> decide,
      Function<List<R>, CommandResult> combine) {
    List<R> results = new ArrayList<>();
    return new CommandJob(
        Job.forEach(
            resources,
            resource -> {
              context.backlog().spend(Work.RESOURCE);
              results.add(decide.apply(resource));
            }),
        () -> combine.apply(results));
  }
}
