package io.dure.broker.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.rpc.AdminRequest.Authorities;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.BalanceReport.Move;
import io.dure.rpc.NodeStatus;
import io.dure.rpc.ReplicaReport;
import io.dure.text.MoveTexts;
import io.dure.text.QuotaWait;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;

/**
 * Writes admin responses as read-only settings of DescribeConfigs resources of type 0, for programs
 * that have only a Kafka client. The set of resources is closed: new requests use the admin API.
 *
 * <pre>
 *   balance.state, balance.plan, balance.moving
 *   links.NODE, waits.NODE, unflushed.NODE, open.NODE
 *   copy.NODE.TOPIC-PARTITION
 *   join.token.MINUTES
 *   authorities, authorities.add, authorities.use.NAME, authorities.drop.NAME
 * </pre>
 */
final class AdminResources {
  /** Kafka's resource type UNKNOWN. */
  private static final byte TYPE = 0;

  private static final List<String> BALANCE =
      List.of("balance.state", "balance.plan", "balance.moving");

  private static final byte SOURCE_DEFAULT = 5;
  private static final byte TEXT = 2;

  private AdminResources() {}

  /**
   * Returns the names of a request's resources, or an empty list if any of them has a different
   * type.
   */
  static List<String> names(DescribeConfigsRequestData request) {
    return request.resources().stream().allMatch(each -> each.resourceType() == TYPE)
        ? request.resources().stream().map(each -> each.resourceName()).toList()
        : List.of();
  }

  static boolean isBalance(List<String> names) {
    return !names.isEmpty() && BALANCE.containsAll(names);
  }

  static DescribeConfigsResult result(String name) {
    return new DescribeConfigsResult().setResourceType(TYPE).setResourceName(name);
  }

  static void add(DescribeConfigsResult result, String name, Object value) {
    result
        .configs()
        .add(
            new DescribeConfigsResourceResult()
                .setName(name)
                .setValue(value.toString())
                .setReadOnly(true)
                .setConfigSource(SOURCE_DEFAULT)
                .setConfigType(TEXT)
                .setDocumentation(""));
  }

  static void write(DescribeConfigsResult result, BalanceReport report) {
    switch (result.resourceName()) {
      case "balance.plan" ->
          report
              .plan()
              .forEach(move ->
                  add(result, move)
                      .synonyms()
                      .add(
                          new DescribeConfigsSynonym()
                              .setName("ko")
                              .setValue(reasons(move, MoveTexts.KOREAN))
                              .setSource(SOURCE_DEFAULT)));
      case "balance.moving" -> report.moving().forEach(move -> add(result, move));
      default -> {
        add(result, "balance", report.enabled() ? "on" : "paused");
        report.brokers().forEach((node, state) -> add(result, "broker." + node, state));
        report
            .loads()
            .forEach((node, load) -> {
              add(result, "disk." + node, load.bytes());
              add(result, "traffic." + node, load.bytesPerSecond());
            });
      }
    }
  }

  private static DescribeConfigsResourceResult add(DescribeConfigsResult result, Move move) {
    add(
        result,
        "%05d %s".formatted(result.configs().size(), move.name()),
        Move.text(move.from()) + " -> " + Move.text(move.to()));
    return result.configs().getLast().setDocumentation(reasons(move, MoveTexts.ENGLISH));
  }

  private static String reasons(Move move, MoveTexts language) {
    return move.reasons().stream()
        .map(it -> language.of(it.code(), it.values()))
        .collect(Collectors.joining("\n"));
  }

  static void write(DescribeConfigsResult result, NodeStatus status) {
    if (result.resourceName().startsWith("links.")) {
      status.unheard().forEach((node, silentMs) -> add(result, node.toString(), silentMs));
    } else if (result.resourceName().startsWith("waits.")) {
      status.waits().forEach(it -> add(result, "" + result.configs().size(), text(it)));
    } else {
      status.openAddresses().forEach(address -> add(result, address, ""));
    }
  }

  /** Encodes a quota wait as a single line without spaces. Names are URL-encoded. */
  private static String text(QuotaWait wait) {
    String client = URLEncoder.encode(wait.client(), UTF_8);
    return "client=%s&quota=%s&limit=%s&waitedMs=%d&overForMs=%d"
            .formatted(client, wait.quota(), wait.limit(), wait.waitedMs(), wait.overForMs())
        + Stream.of("user", "client-id", "ip")
            .filter(wait.target()::containsKey)
            .map(kind -> "&" + kind + "=" + URLEncoder.encode(wait.target().get(kind), UTF_8))
            .collect(Collectors.joining());
  }

  static void write(DescribeConfigsResult result, ReplicaReport replica) {
    add(result, "joined.epoch", replica.joinedEpoch());
    add(result, "last.epoch", replica.lastEpoch());
    add(result, "start", replica.start());
    add(result, "end", replica.end());
    add(result, "bytes", replica.sizeBytes());
    replica.flaw().ifPresent(flaw -> add(result, "flaw", flaw));
  }

  static void write(DescribeConfigsResult result, Authorities authorities) {
    authorities
        .nodes()
        .forEach((node, names) -> add(result, "node." + node, String.join(" ", names)));
    add(result, "certificates", authorities.certificates());
  }
}
