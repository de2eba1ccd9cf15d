package io.dure.broker;

import io.dure.broker.operation.Operation;
import io.dure.wire.Apis;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The example requests of each Kafka API, with the permissions that they require. {@link
 * OperationsTest} verifies the broker's table of operations with them, and {@link
 * PermissionsTableTest} their error codes.
 */
public final class PermissionsTable {
  private PermissionsTable() {}

  static List<PermissionsRule> rules() {
    return Stream.of(
            RecordPermissions.rules(),
            TopicPermissions.rules(),
            GroupPermissions.rules(),
            SharePermissions.rules(),
            StreamsPermissions.rules(),
            TransactionPermissions.rules(),
            ConfigPermissions.rules(),
            ClusterPermissions.rules(),
            SecurityPermissions.rules())
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Returns the rows of a Markdown table of the Kafka APIs or the admin requests, sorted by name.
   * {@code firstCells} renders the beginning of a row from that name.
   */
  public static String rows(boolean ofKafka, UnaryOperator<String> firstCells) {
    Set<String> apis =
        Apis.table().keySet().stream().map(it -> it.name).collect(Collectors.toSet());
    return new AuthorizationFixture()
        .table.rows().stream()
            .filter(it -> apis.contains(it.name()) == ofKafka)
            .sorted(Comparator.comparing(Operation::name))
            .map(it ->
                "| %s | %s | %s |"
                    .formatted(
                        firstCells.apply(it.name()),
                        it.permission().text(),
                        it.effect().name().toLowerCase(Locale.ROOT)))
            .collect(Collectors.joining("\n"));
  }
}
