package io.dure.broker.replica;

import io.dure.base.DiskException;
import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.request.Audit;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ElectLeaders (API key 43). An unclean election may lose records, so the request is written to the
 * audit log before it is executed, and the outcome is written afterward.
 */
public final class ElectLeadersHandler
    implements Handler<ElectLeadersRequestData, ElectLeadersResponseData> {
  private static final Logger LOG = LoggerFactory.getLogger(ElectLeadersHandler.class);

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
    Optional<Denial> denial = Denial.onCluster(context.access(), AclOperation.ALTER);
    if (denial.isPresent()) {
      send(api.rejected(request, denial.get().error(), denial.get().text()), context, reply);
      return;
    }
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
          response -> send(response, context, reply));
      return;
    }
    blocking.execute(() -> auditAndForward(request, context, reply));
  }

  private static void send(
      ElectLeadersResponseData response,
      RequestContext context,
      Reply<ElectLeadersResponseData> reply) {
    reply.send(ElectLeadersApi.of(context.version(), response));
  }

  private void auditAndForward(
      ElectLeadersRequestData request,
      RequestContext context,
      Reply<ElectLeadersResponseData> reply) {
    String client = context.actor();
    try {
      audit.write(client, "requested unclean elections for " + requestedPartitions(request));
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
        api,
        request,
        context.version(),
        context.clientId(),
        context.loop(),
        response -> {
          String outcome = outcome(response);
          blocking.execute(() -> auditOutcome(client, outcome));
          reply.send(response);
        });
  }

  /**
   * Writes the outcome to the audit log. If that fails, the outcome appears only in the broker's
   * log. The election has already happened, and the audit log contains the request.
   */
  private void auditOutcome(String client, String outcome) {
    try {
      audit.write(client, "unclean elections: " + outcome);
    } catch (DiskException e) {
      LOG.error(
          "failed to write the outcome of unclean elections to the audit log: {}", outcome, e);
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
