package io.dure.broker.replica;

import io.dure.base.DiskException;
import io.dure.broker.audit.Entries;
import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.request.Audit;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.wire.WireError;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * ElectLeaders (API key 43). An unclean election may lose records, so the request is written to the
 * audit log before it is executed.
 */
public final class ElectLeadersHandler
    implements Handler<ElectLeadersRequestData, ElectLeadersResponseData> {
  private final ElectLeadersApi api = new ElectLeadersApi();
  private final ControllerForwarder forwarder;
  private final Audit audit;
  private final Executor blocking;

  /**
   * @param blocking runs tasks that may block, such as writes to the audit log
   */
  public ElectLeadersHandler(Cluster cluster, Audit audit, Executor blocking) {
    this.forwarder = new ControllerForwarder(cluster);
    this.audit = audit;
    this.blocking = blocking;
  }

  @Override
  public void handle(
      ElectLeadersRequestData request,
      RequestContext context,
      Reply<ElectLeadersResponseData> reply) {
    if (ElectLeadersApi.hasUnknownType(request)) {
      reply.send(
          api.rejected(
              request,
              WireError.INVALID_REQUEST,
              "Unknown election type " + request.electionType()));
      return;
    }
    if (!ElectLeadersApi.isUnclean(request)) {
      forwarder.forward(
          api,
          request,
          context.version(),
          context.clientId(),
          context.loop(),
          response -> reply.send(ElectLeadersApi.of(context.version(), response)));
      return;
    }
    blocking.execute(() -> auditAndForward(request, context, reply));
  }

  private void auditAndForward(
      ElectLeadersRequestData request,
      RequestContext context,
      Reply<ElectLeadersResponseData> reply) {
    try {
      audit.write(
          context.actor(), "requested unclean elections for " + requestedPartitions(request));
    } catch (DiskException e) {
      reply.send(
          api.rejected(
              request,
              WireError.KAFKA_STORAGE_ERROR,
              "The election was not performed because the audit log could not be written: "
                  + e.getMessage()));
      return;
    }
    forwarder.forward(
        api, request, context.version(), context.clientId(), context.loop(), reply::send);
  }

  /** Describes the elections for the audit log. The entry of unclean ones includes the failures. */
  public static void describe(
      Entries entries, ElectLeadersRequestData request, ElectLeadersResponseData response) {
    if (ElectLeadersApi.isUnclean(request)) {
      entries.add("unclean elections: " + outcome(response));
      return;
    }
    String format = "elected the preferred leader of %s-%d";
    for (var topic : response.replicaElectionResults()) {
      for (var each : topic.partitionResult()) {
        entries.add(each.errorCode(), format, topic.topic(), each.partitionId());
      }
    }
  }

  private static String requestedPartitions(ElectLeadersRequestData request) {
    return request.topicPartitions() == null
        ? "all partitions without a leader"
        : request.topicPartitions().stream()
            .map(topic -> topic.topic() + topic.partitions())
            .collect(Collectors.joining(", "));
  }

  private static String outcome(ElectLeadersResponseData response) {
    String each =
        response.replicaElectionResults().stream()
            .flatMap(topic ->
                topic.partitionResult().stream()
                    .map(result ->
                        topic.topic()
                            + "-"
                            + result.partitionId()
                            + " "
                            + Errors.forCode(result.errorCode())))
            .collect(Collectors.joining(", "));
    return each.isEmpty() ? Errors.forCode(response.errorCode()) + ", no partitions" : each;
  }
}
