package io.dure.broker;

import io.dure.broker.operation.Operation;
import io.dure.wire.Apis;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
   * Returns the rows of a Markdown table of the Kafka APIs, sorted by name. {@code firstCells}
   * renders the beginning of a row from that name.
   */
  public static String kafkaRows(UnaryOperator<String> firstCells) {
    return operations(true)
        .map(it -> "| %s | %s |".formatted(firstCells.apply(it.name()), lastCells(it)))
        .collect(Collectors.joining("\n"));
  }

  /**
   * Returns the rows of the admin requests. Those with the same permissions and effect share one.
   */
  public static String adminRows() {
    Map<String, String> names = new LinkedHashMap<>();
    operations(false).forEach(it -> names.merge(lastCells(it), it.name(), (a, b) -> a + ", " + b));
    return names.entrySet().stream()
        .map(it -> "| %s | %s |".formatted(it.getValue(), it.getKey()))
        .collect(Collectors.joining("\n"));
  }

  private static Stream<Operation> operations(boolean ofKafka) {
    Set<String> apis =
        Apis.table().keySet().stream().map(it -> it.name).collect(Collectors.toSet());
    return new AuthorizationFixture()
        .table.rows().stream()
            .filter(it -> apis.contains(it.name()) == ofKafka)
            .sorted(Comparator.comparing(Operation::name));
  }

  private static String lastCells(Operation operation) {
    return operation.permission().text()
        + " | "
        + operation.effect().name().toLowerCase(Locale.ROOT);
  }
}
