package io.dure.broker;

import io.dure.broker.request.Right;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rights that the requests of each API need, by family. {@link RightsTableTest} tries every
 * row, and {@code docs/protocol.md} shows them.
 */
public final class RightsTable {
  private RightsTable() {}

  static List<RightsRule> rules() {
    return Stream.of(
            RecordRights.rules(),
            TopicRights.rules(),
            GroupRights.rules(),
            TransactionRights.rules(),
            ConfigRights.rules(),
            ClusterRights.rules(),
            SecurityRights.rules())
        .flatMap(List::stream)
        .toList();
  }

  /** The rows of a table in Markdown, sorted by API key: API, request, rights, answer without. */
  public static List<String> rows() {
    return rules().stream()
        .sorted(Comparator.comparing(RightsRule::api))
        .map(rule ->
            "| %s | %s | %s | %s |"
                .formatted(rule.api().name, rule.what(), needs(rule), without(rule)))
        .toList();
  }

  private static String needs(RightsRule rule) {
    return rule.needs().isEmpty()
        ? "nothing"
        : list(rule.needs().keySet().stream().map(RightsTable::text));
  }

  private static String text(Right right) {
    return right.operation()
        + " on the "
        + (right.type() == ResourceType.TRANSACTIONAL_ID
            ? "transactional id"
            : right.type().name().toLowerCase(Locale.ROOT));
  }

  private static String without(RightsRule rule) {
    return list(
        rule.needs().values().stream()
            .map(error -> error == WireError.NONE ? "left out" : error.name()));
  }

  private static String list(Stream<String> texts) {
    return texts.distinct().sorted().collect(Collectors.joining(", "));
  }
}
