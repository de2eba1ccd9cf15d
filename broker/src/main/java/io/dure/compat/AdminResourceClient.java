package io.dure.compat;

import io.dure.base.NodeId;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.Authorities;
import io.dure.rpc.AdminRequest.CreateJoinToken;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.AdminRequest.ListUnflushedTopics;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.EarlierAdminApi;
import io.dure.rpc.NodeStatus;
import io.dure.rpc.ReplicaReport;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Translates admin requests to the {@link AdminResources} that release e4e672d3 serves. */
public final class AdminResourceClient implements EarlierAdminApi {
  /** The last version without tagged fields, so that clients and nodes get the same response. */
  private static final short VERSION = 3;

  /** The resources of a request, and the function that parses their results. */
  private record Query(List<String> names, Function<Results, Object> read) {}

  private record Results(List<DescribeConfigsResult> all) {
    List<DescribeConfigsResourceResult> settings(String prefix) {
      return all.stream()
          .filter(it -> it.resourceName().startsWith(prefix))
          .flatMap(it -> it.configs().stream())
          .toList();
    }

    Map<String, String> values(String prefix) {
      return AdminResourceClient.values(settings(prefix));
    }
  }

  @Override
  @SuppressWarnings("unchecked") // each query parses the response type of its request
  public <R> Translation<R> translate(AdminRequest<R> request, String clientId) {
    Query query = query(request);
    var body = new DescribeConfigsRequestData().setIncludeDocumentation(true);
    for (String name : query.names()) {
      body.resources()
          .add(new DescribeConfigsResource().setResourceName(name).setConfigurationKeys(null));
    }
    return new Translation<>(
        ForwardedRequestCodec.request(ApiKeys.DESCRIBE_CONFIGS, VERSION, clientId, body),
        bytes -> {
          var response =
              (DescribeConfigsResponseData)
                  ForwardedRequestCodec.response(
                      ApiKeys.DESCRIBE_CONFIGS, VERSION, bytes.duplicate());
          response.results().forEach(AdminResourceClient::check);
          return (R) query.read().apply(new Results(response.results()));
        });
  }

  private static void check(DescribeConfigsResult result) {
    short code = result.errorCode();
    if (code != WireError.NONE.code() && code != WireError.UNKNOWN_TOPIC_OR_PARTITION.code()) {
      throw Errors.forCode(code).exception(result.errorMessage());
    }
  }

  private static Query query(AdminRequest<?> request) {
    return switch (request) {
      case AdminRequest.DescribeNode(NodeId node) ->
          new Query(
              Stream.of("links.", "waits.", "open.").map(it -> it + node.value()).toList(),
              AdminResourceClient::status);
      case ListUnflushedTopics(NodeId node) ->
          new Query(
              List.of("unflushed." + node.value()),
              it -> new ListUnflushedTopics.Response(List.copyOf(it.values("").keySet())));
      case DescribeReplicas(NodeId node, List<DescribeReplicas.Partition> partitions) ->
          new Query(
              partitions.stream()
                  .map(it -> "copy.%d.%s-%d".formatted(node.value(), it.topic(), it.index()))
                  .toList(),
              AdminResourceClient::replicas);
      case AdminRequest.DescribeBalance _ ->
          new Query(AdminResources.BALANCE, AdminResourceClient::balance);
      case CreateJoinToken create when create.maxUses().isEmpty() ->
          new Query(
              List.of("join.token." + create.minutes()),
              it -> new CreateJoinToken.Response(it.values("").getOrDefault("token", "")));
      case AdminRequest.DeletedTopicRequest<?> _ ->
          throw Errors.UNSUPPORTED_VERSION.exception(
              "This broker runs a release that does not retain deleted topics.");
      case AdminRequest.DescribeAuthorities _ -> authorities("");
      case AdminRequest.AddAuthority _ -> authorities(".add");
      case AdminRequest.UseAuthority(String name) -> authorities(".use." + name);
      case AdminRequest.DropAuthority(String name) -> authorities(".drop." + name);
      default ->
          throw new UnsupportedVersionException(
              "This broker does not support the request. Upgrade all brokers first.");
    };
  }

  private static Map<String, String> values(List<DescribeConfigsResourceResult> settings) {
    Map<String, String> values = new LinkedHashMap<>();
    settings.forEach(it -> values.put(it.name(), it.value()));
    return values;
  }

  /** Returns the settings whose names consist of the given prefix and a node ID. */
  private static <T> Map<Integer, T> byNode(
      Map<String, String> values, String prefix, Function<String, T> parse) {
    Map<Integer, T> byNode = new TreeMap<>();
    values.forEach((name, value) -> {
      if (name.startsWith(prefix)) {
        byNode.put(Integer.valueOf(name.substring(prefix.length())), parse.apply(value));
      }
    });
    return byNode;
  }

  private static NodeStatus status(Results results) {
    return new NodeStatus(
        byNode(results.values("links."), "", Long::valueOf),
        results.values("waits.").values().stream()
            .flatMap(it -> StatusText.readWait(it).stream())
            .toList(),
        List.copyOf(results.values("open.").keySet()),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  /** Parses TOPIC-PARTITION. */
  static DescribeReplicas.Partition partition(String name) {
    int dash = name.lastIndexOf('-');
    return new DescribeReplicas.Partition(
        name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
  }

  private static DescribeReplicas.Response replicas(Results results) {
    Map<DescribeReplicas.Partition, ReplicaReport> replicas = new LinkedHashMap<>();
    for (DescribeConfigsResult result : results.all()) {
      Map<String, String> values = values(result.configs());
      if (!values.isEmpty()) {
        replicas.put(
            partition(result.resourceName().split("\\.", 3)[2]),
            new ReplicaReport(
                Integer.parseInt(values.getOrDefault("joined.epoch", "-1")),
                Integer.parseInt(values.getOrDefault("last.epoch", "-1")),
                Long.parseLong(values.getOrDefault("start", "0")),
                Long.parseLong(values.getOrDefault("end", "0")),
                Long.parseLong(values.getOrDefault("bytes", "0")),
                Optional.ofNullable(values.get("flaw"))));
      }
    }
    return new DescribeReplicas.Response(replicas);
  }

  private static BalanceReport balance(Results results) {
    Map<String, String> state = results.values("balance.state");
    Map<Integer, Long> traffic = byNode(state, "traffic.", Long::valueOf);
    Map<Integer, BalanceReport.Load> loads = new TreeMap<>();
    byNode(state, "disk.", Long::valueOf)
        .forEach((node, bytes) ->
            loads.put(node, new BalanceReport.Load(bytes, traffic.getOrDefault(node, 0L))));
    return new BalanceReport(
        "on".equals(state.get("balance")),
        byNode(state, "broker.", text -> text),
        loads,
        results.settings("balance.plan").stream().map(AdminResourceClient::move).toList(),
        results.settings("balance.moving").stream().map(AdminResourceClient::move).toList());
  }

  private static BalanceReport.Move move(DescribeConfigsResourceResult setting) {
    DescribeReplicas.Partition partition =
        partition(setting.name().substring(setting.name().indexOf(' ') + 1));
    String[] lists = setting.value().split(" -> ", 2);
    return new BalanceReport.Move(
        partition.topic(),
        partition.index(),
        ids(lists[0]),
        ids(lists[1]),
        Optional.ofNullable(setting.documentation())
            .orElse("")
            .lines()
            .map(ReasonText::read)
            .toList());
  }

  private static List<Integer> ids(String text) {
    return Stream.of(text.split(",", -1)).map(Integer::valueOf).toList();
  }

  private static Query authorities(String step) {
    return new Query(
        List.of("authorities" + step),
        results ->
            new Authorities(
                byNode(
                    results.values(""),
                    "node.",
                    names -> names.isEmpty() ? List.of() : List.of(names.split(" ", -1))),
                results.values("").getOrDefault("certificates", "")));
  }
}
