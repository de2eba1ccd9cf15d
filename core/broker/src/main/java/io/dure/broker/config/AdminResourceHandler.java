package io.dure.broker.config;

import io.dure.base.NodeId;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.ReplicaReport;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;

/**
 * Serves the {@link AdminResources} by calling the admin API, which authorizes and audits them.
 *
 * @param next the handler of all other DescribeConfigs requests
 */
public record AdminResourceHandler(
    Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> next,
    Operations admin,
    Cluster cluster)
    implements Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> {
  private static final Pattern NODE_RESOURCE =
      Pattern.compile("(links|waits|unflushed|open)\\.(\\d{1,9})");
  private static final Pattern REPLICA = Pattern.compile("copy\\.(\\d{1,9})\\.([^ ]+)-(\\d{1,9})");
  private static final Pattern TOKEN = Pattern.compile("join\\.token\\.(\\d{1,6})");
  private static final Pattern AUTHORITIES =
      Pattern.compile("authorities(\\.add|\\.(use|drop)\\.[\\w.-]{1,1000})?");

  @Override
  public void handle(
      DescribeConfigsRequestData request,
      RequestContext context,
      Reply<DescribeConfigsResponseData> reply) {
    List<String> names = AdminResources.names(request);
    if (!isAdmin(names)) {
      next.handle(request, context, reply);
      return;
    }
    var response = new DescribeConfigsResponseData();
    names.forEach(name -> response.results().add(AdminResources.result(name)));
    var pending = new CompletionCounter(() -> reply.send(response));
    new Call(admin, cluster, context, pending).describe(response.results());
    pending.close();
  }

  private static boolean isAdmin(List<String> names) {
    if (names.size() == 1
        && (TOKEN.matcher(names.getFirst()).matches()
            || AUTHORITIES.matcher(names.getFirst()).matches())) {
      return true;
    }
    return AdminResources.isBalance(names)
        || (!names.isEmpty()
            && names.stream()
                .allMatch(
                    it -> NODE_RESOURCE.matcher(it).matches() || REPLICA.matcher(it).matches()));
  }

  /** A single DescribeConfigs request. Confined to its event loop. */
  private record Call(
      Operations admin, Cluster cluster, RequestContext context, CompletionCounter pending) {
    /**
     * Describes the resources, sending one admin request for all resources that the request covers.
     */
    void describe(List<DescribeConfigsResult> results) {
      Map<NodeId, List<DescribeConfigsResult>> statuses = new LinkedHashMap<>();
      Map<NodeId, List<DescribeConfigsResult>> replicas = new LinkedHashMap<>();
      List<DescribeConfigsResult> balance = new ArrayList<>();
      for (DescribeConfigsResult result : results) {
        String name = result.resourceName();
        String[] words = name.split("\\.", 3);
        List<DescribeConfigsResult> one = List.of(result);
        switch (words[0]) {
          case "balance" -> balance.add(result);
          case "join" ->
              send(
                  new AdminRequest.CreateJoinToken(Integer.parseInt(words[2]), Optional.empty()),
                  one,
                  (into, created) -> AdminResources.add(into, "token", created.token()));
          case "authorities" -> send(authorities(words), one, AdminResources::write);
          case "unflushed" ->
              send(
                  new AdminRequest.ListUnflushedTopics(node(words)),
                  one,
                  (into, found) -> found.topics().forEach(it -> AdminResources.add(into, it, "")));
          case "copy" -> replicas.computeIfAbsent(node(words), _ -> new ArrayList<>()).add(result);
          default -> statuses.computeIfAbsent(node(words), _ -> new ArrayList<>()).add(result);
        }
      }
      if (!balance.isEmpty()) {
        send(new AdminRequest.DescribeBalance(), balance, AdminResources::write);
      }
      statuses.forEach(
          (node, all) -> send(new AdminRequest.DescribeNode(node), all, AdminResources::write));
      replicas.forEach((node, all) ->
          all.stream()
              .gather(Gatherers.windowFixed(DescribeReplicas.MAX_PARTITIONS))
              .forEach(batch ->
                  send(
                      new DescribeReplicas(node, batch.stream().map(Call::partition).toList()),
                      batch,
                      this::write)));
    }

    private static NodeId node(String[] words) {
      return NodeId.of(Integer.parseInt(words[1]));
    }

    private static AdminRequest<AdminRequest.Authorities> authorities(String[] words) {
      return switch (words.length > 1 ? words[1] : "") {
        case "add" -> new AdminRequest.AddAuthority();
        case "use" -> new AdminRequest.UseAuthority(words[2]);
        case "drop" -> new AdminRequest.DropAuthority(words[2]);
        default -> new AdminRequest.DescribeAuthorities();
      };
    }

    private static DescribeReplicas.Partition partition(DescribeConfigsResult copy) {
      String name = copy.resourceName().split("\\.", 3)[2];
      int dash = name.lastIndexOf('-');
      return new DescribeReplicas.Partition(
          name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
    }

    private void write(DescribeConfigsResult result, DescribeReplicas.Response response) {
      DescribeReplicas.Partition partition = partition(result);
      ReplicaReport replica = response.replicas().get(partition);
      if (replica != null) {
        AdminResources.write(result, replica);
      } else if (cluster
          .image()
          .topic(partition.topic())
          .filter(topic -> partition.index() < topic.partitions().size())
          .isEmpty()) {
        result
            .setErrorCode(WireError.UNKNOWN_TOPIC_OR_PARTITION.code())
            .setErrorMessage("No such partition.");
      }
    }

    private <R> void send(
        AdminRequest<R> request,
        List<DescribeConfigsResult> results,
        BiConsumer<DescribeConfigsResult, R> write) {
      pending.open();
      admin.handle(
          request,
          context,
          response -> complete(results, each -> write.accept(each, response)),
          denial ->
              complete(
                  results,
                  each -> each.setErrorCode(denial.error().code()).setErrorMessage(denial.text())));
    }

    private void complete(
        List<DescribeConfigsResult> results, Consumer<DescribeConfigsResult> fill) {
      context
          .loop()
          .run(() -> {
            results.forEach(fill);
            pending.close();
          });
    }
  }
}
