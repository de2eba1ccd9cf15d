package io.dure.broker.config;

import io.dure.base.Check;
import io.dure.base.MemoryUse;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.QuotaWait;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Denial;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.runtime.partition.api.Partitions;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Describes state that only one node has. It is returned by DescribeConfigs as read-only settings
 * of resource type 0, which Kafka does not use, so that any client can read it:
 *
 * <pre>
 *   links.NODE                  live nodes from which it receives nothing, and for how many milliseconds
 *   waits.NODE                  which clients had to wait lately, and because of which quota
 *   unflushed.NODE              topics of which it acknowledges records before it flushes them
 *   open.NODE                   addresses at which everybody on other machines may do everything
 *   memory.NODE                 the shares of its heap
 *   copy.NODE.TOPIC-PARTITION   state of its replica; no settings if it has none open
 * </pre>
 *
 * <p>As for the log folders that Kafka describes, the client needs DESCRIBE on the cluster. Any
 * node accepts the request and asks NODE; if the link to NODE is broken, it asks through the
 * controller.
 */
public final class DescribeNodeHandler
    implements Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> {
  private static final Pattern OF_NODE =
      Pattern.compile("(?<what>links|waits|unflushed|open|memory)\\.(?<node>\\d{1,9})");
  private static final Pattern COPY =
      Pattern.compile("copy\\.(?<node>\\d{1,9})\\.(?<topic>[^ ]+)-(?<index>\\d{1,9})");

  private static final long ANSWER_WITHIN_MS = 1_000;

  private final Cluster cluster;
  private final Partitions partitions;
  private final Supplier<List<QuotaWait>> waits;
  private final List<String> openToAll;
  private final Supplier<List<MemoryUse>> memory;

  /**
   * @param waits the clients that had to wait lately because of quotas
   * @param openToAll addresses at which everybody on other machines may do everything
   */
  public DescribeNodeHandler(
      Cluster cluster,
      Partitions partitions,
      Supplier<List<QuotaWait>> waits,
      List<String> openToAll,
      Supplier<List<MemoryUse>> memory) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.waits = waits;
    this.openToAll = List.copyOf(openToAll);
    this.memory = memory;
  }

  public static boolean isAsked(DescribeConfigsRequestData request) {
    return !request.resources().isEmpty()
        && request.resources().stream()
            .allMatch(
                each -> each.resourceType() == DescribeBalanceApi.TYPE && node(each).isPresent());
  }

  /** The node that has the requested state; empty if the resource name is not one of these. */
  private static Optional<NodeId> node(DescribeConfigsResource resource) {
    for (Pattern pattern : List.of(OF_NODE, COPY)) {
      Matcher name = pattern.matcher(resource.resourceName());
      if (name.matches()) {
        return Optional.of(new NodeId(Integer.parseInt(name.group("node"))));
      }
    }
    return Optional.empty();
  }

  @Override
  public void handle(
      DescribeConfigsRequestData request,
      RequestContext context,
      Reply<DescribeConfigsResponseData> reply) {
    Optional<Denial> denial = Denial.onCluster(context.access(), AclOperation.DESCRIBE);
    if (denial.isPresent()) {
      var refused = new DescribeConfigsResponseData();
      request
          .resources()
          .forEach(each ->
              refused.results().add(refused(each, denial.get().error(), denial.get().text())));
      reply.send(refused);
      return;
    }
    Map<NodeId, List<DescribeConfigsResource>> byNode = new TreeMap<>();
    for (DescribeConfigsResource resource : request.resources()) {
      node(resource)
          .ifPresent(node -> byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(resource));
    }
    var response = new DescribeConfigsResponseData();
    var completionCounter = new CompletionCounter(() -> reply.send(response));
    byNode.forEach((node, resources) -> {
      if (node.equals(cluster.self())) {
        resources.forEach(each -> describe(each, context, response, completionCounter));
      } else {
        completionCounter.open();
        askOrHaveAsked(
            node,
            resources,
            context,
            results -> {
              response.results().addAll(results);
              completionCounter.close();
            });
      }
    });
    completionCounter.close();
  }

  private void describe(
      DescribeConfigsResource resource,
      RequestContext context,
      DescribeConfigsResponseData response,
      CompletionCounter completionCounter) {
    Matcher ofNode = OF_NODE.matcher(resource.resourceName());
    if (ofNode.matches()) {
      DescribeConfigsResult result = DescribeBalanceApi.found(resource);
      told(ofNode.group("what")).forEach((name, value) -> add(result, name, value));
      response.results().add(result);
      return;
    }
    Matcher copy = COPY.matcher(resource.resourceName());
    Check.that(copy.matches(), "%s was not to be asked", resource.resourceName());
    int index = Integer.parseInt(copy.group("index"));
    Optional<PartitionId> partition =
        cluster
            .image()
            .topic(copy.group("topic"))
            .filter(topic -> index < topic.partitions().size())
            .map(topic -> new PartitionId(topic.id(), index));
    if (partition.isEmpty()) {
      response
          .results()
          .add(refused(resource, WireError.UNKNOWN_TOPIC_OR_PARTITION, "No such partition."));
      return;
    }
    completionCounter.open();
    partitions.holding(
        partition.get(),
        context.loop(),
        holding -> {
          response.results().add(copy(resource, holding));
          completionCounter.close();
        });
  }

  /** Names and values of what this node tells of itself. */
  private Map<String, String> told(String what) {
    var told = new LinkedHashMap<String, String>();
    switch (what) {
      case "links" ->
          cluster.unheard().forEach((node, silentMs) -> told.put("" + node.value(), "" + silentMs));
      case "waits" -> waits.get().forEach(each -> told.put("" + told.size(), each.text()));
      case "unflushed" ->
          cluster.image().topics().stream()
              .filter(cluster::acknowledgesUnflushed)
              .forEach(topic -> told.put(topic.name(), ""));
      case "memory" -> memory.get().forEach(use -> told.put(use.share().label(), use.text()));
      default -> openToAll.forEach(address -> told.put(address, ""));
    }
    return told;
  }

  private static DescribeConfigsResult copy(
      DescribeConfigsResource resource, Optional<Partitions.Holding> holding) {
    DescribeConfigsResult result = DescribeBalanceApi.found(resource);
    holding.ifPresent(held -> {
      add(result, "joined.epoch", "" + held.joinedEpoch());
      add(result, "last.epoch", "" + held.lastEpoch());
      add(result, "start", "" + held.start());
      add(result, "end", "" + held.end());
      add(result, "bytes", "" + held.sizeBytes());
      held.flaw().ifPresent(flaw -> add(result, "flaw", flaw));
    });
    return result;
  }

  private static void add(DescribeConfigsResult result, String name, String value) {
    DescribeBalanceApi.add(result, name, value, "");
  }

  /**
   * Asks a node and, if it does not answer, asks it through the controller. A request that another
   * node sent is not passed on to the controller.
   */
  private void askOrHaveAsked(
      NodeId node,
      List<DescribeConfigsResource> resources,
      RequestContext context,
      Consumer<List<DescribeConfigsResult>> done) {
    Optional<NodeId> other =
        cluster
            .controller()
            .filter(it -> !context.isOfNode() && !it.equals(cluster.self()) && !it.equals(node));
    ask(
        node,
        resources,
        context,
        told -> {
          if (told.isPresent() || other.isEmpty()) {
            done.accept(told.orElseGet(() -> silent(node, resources)));
          } else {
            ask(
                other.get(),
                resources,
                context,
                passedOn -> done.accept(passedOn.orElseGet(() -> silent(node, resources))));
          }
        });
  }

  private void ask(
      NodeId to,
      List<DescribeConfigsResource> resources,
      RequestContext context,
      Consumer<Optional<List<DescribeConfigsResult>>> done) {
    short version = context.version();
    var request = new DescribeConfigsRequestData().setResources(resources);
    cluster.requestBroker(
        to,
        ForwardedRequestCodec.request(ApiKeys.DESCRIBE_CONFIGS, version, "", request),
        cluster.nowMs() + ANSWER_WITHIN_MS,
        context.loop(),
        answer ->
            done.accept(
                answer
                    .map(bytes ->
                        ForwardedRequestCodec.response(ApiKeys.DESCRIBE_CONFIGS, version, bytes))
                    .map(body -> ((DescribeConfigsResponseData) body).results())));
  }

  private static List<DescribeConfigsResult> silent(
      NodeId node, List<DescribeConfigsResource> resources) {
    String reason = "Node " + node.value() + " does not answer.";
    return resources.stream()
        .map(each -> refused(each, WireError.REQUEST_TIMED_OUT, reason))
        .toList();
  }

  private static DescribeConfigsResult refused(
      DescribeConfigsResource resource, WireError error, String reason) {
    return DescribeBalanceApi.found(resource).setErrorCode(error.code()).setErrorMessage(reason);
  }
}
