package io.dure.cli.client;

import static io.dure.text.Json.object;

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
import org.apache.kafka.common.errors.PolicyViolationException;

/** The result of deleting several resources, which may succeed for some and fail for others. */
public final class DeletionResult {
  private final List<String> deleted = new ArrayList<>();
  private final Map<String, List<String>> rejected = new LinkedHashMap<>();

  /**
   * Waits for all results.
   *
   * @param requested the names, in output order
   * @param known returns the message for a failure, with {@code %s} for the names, or empty to use
   *     the failure's own message
   * @param access returns the permission required to delete a resource
   */
  public DeletionResult(
      List<String> requested,
      Map<String, KafkaFuture<Void>> results,
      Function<Throwable, Optional<String>> known,
      Function<String, RequiredAccess> access)
      throws InterruptedException {
    for (String name : new LinkedHashSet<>(requested)) {
      try {
        Objects.requireNonNull(results.get(name), name).get();
        deleted.add(name);
      } catch (ExecutionException failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        String message =
            known
                .apply(cause)
                .orElseGet(() ->
                    (cause instanceof AuthorizationException
                                || cause instanceof PolicyViolationException
                            ? "not deleted: %s; "
                            : "deletion not confirmed: %s; ")
                        + FailureText.of(cause, () -> access.apply(name)).replace("%", "%%"));
        rejected.computeIfAbsent(message, _ -> new ArrayList<>()).add(name);
      }
    }
  }

  public List<String> deleted() {
    return List.copyOf(deleted);
  }

  /** Prints the deleted resources, and throws with the reasons if any deletion failed. */
  public void report(ClusterOptions cluster) {
    report(cluster, Map.of());
  }

  /** Like {@link #report(ClusterOptions)}, with more fields for the JSON output. */
  public void report(ClusterOptions cluster, Map<String, Object> details) {
    Map<String, Object> json = object("deleted", deleted);
    json.putAll(details);
    if (!deleted.isEmpty()) {
      cluster.format().print(json, "deleted " + String.join(", ", deleted));
    }
    if (!rejected.isEmpty()) {
      throw new CommandException(
          String.join(
              System.lineSeparator(),
              rejected.entrySet().stream()
                  .map(each -> each.getKey().formatted(String.join(", ", each.getValue())))
                  .toList()));
    }
  }
}
