package io.dure.cli.records;

import static io.dure.base.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.AuthorizationException;

/** The results of deleting several things: some may be deleted although others were refused. */
final class DeletionResult {
  private final List<String> deleted = new ArrayList<>();
  private final Map<String, List<String>> refused = new LinkedHashMap<>();

  /**
   * Waits for all results.
   *
   * @param asked in output order
   * @param known returns the message for a failure, with {@code %s} for the names; empty for the
   *     failure's own message
   * @param access returns the permission that deleting a name needs
   */
  DeletionResult(
      List<String> asked,
      Map<String, KafkaFuture<Void>> results,
      Function<Throwable, Optional<String>> known,
      Function<String, RequiredAccess> access)
      throws InterruptedException {
    for (String name : new LinkedHashSet<>(asked)) {
      try {
        Objects.requireNonNull(results.get(name), name).get();
        deleted.add(name);
      } catch (ExecutionException failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        String words =
            known
                .apply(cause)
                .orElseGet(() ->
                    (cause instanceof AuthorizationException
                            ? "not deleted: %s; "
                            : "not known to be deleted: %s; ")
                        + FailureText.of(cause, () -> access.apply(name)).replace("%", "%%"));
        refused.computeIfAbsent(words, _ -> new ArrayList<>()).add(name);
      }
    }
  }

  /** Prints what was deleted. Throws if something was not, with the reasons. */
  void tell(ClusterOptions cluster) {
    if (!deleted.isEmpty()) {
      cluster.say(object("deleted", deleted), "deleted " + String.join(", ", deleted));
    }
    if (!refused.isEmpty()) {
      throw new CommandException(
          String.join(
              System.lineSeparator(),
              refused.entrySet().stream()
                  .map(each -> each.getKey().formatted(String.join(", ", each.getValue())))
                  .toList()));
    }
  }
}
