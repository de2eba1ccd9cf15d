package io.dure.broker;

import io.dure.broker.request.ResourcePermission;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The permissions required by the requests of each API, grouped by API family. {@link
 * PermissionsTableTest} tests every row, and {@code docs/protocol.md} lists them.
 */
public final class PermissionsTable {
  private PermissionsTable() {}

  static List<PermissionsRule> rules() {
    return Stream.of(
            RecordPermissions.rules(),
            TopicPermissions.rules(),
            GroupPermissions.rules(),
            SharePermissions.rules(),
            TransactionPermissions.rules(),
            ConfigPermissions.rules(),
            ClusterPermissions.rules(),
            SecurityPermissions.rules())
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Returns the rows of a Markdown table, sorted by API key. The columns are the API, the request,
   * the required permissions and the result if one is missing.
   */
  public static List<String> rows() {
    return rules().stream()
        .sorted(Comparator.comparing(PermissionsRule::api))
        .map(rule ->
            "| %s | %s | %s | %s |"
                .formatted(rule.api().name, rule.what(), needs(rule), without(rule)))
        .toList();
  }

  private static String needs(PermissionsRule rule) {
    return rule.needs().isEmpty()
        ? "none"
        : list(rule.needs().keySet().stream().map(PermissionsTable::text));
  }

  private static String text(ResourcePermission right) {
    return right.operation()
        + " on the "
        + (right.type() == ResourceType.TRANSACTIONAL_ID
            ? "transactional ID"
            : right.type().name().toLowerCase(Locale.ROOT));
  }

  private static String without(PermissionsRule rule) {
    return list(
        rule.needs().values().stream()
            .map(error -> error == WireError.NONE ? "omitted from the response" : error.name()));
  }

  private static String list(Stream<String> texts) {
    return texts.distinct().sorted().collect(Collectors.joining(", "));
  }
}
