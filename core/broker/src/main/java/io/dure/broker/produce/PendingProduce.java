package io.dure.broker.produce;

import io.dure.broker.request.Allowance;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Ids;
import io.dure.broker.request.LeaderHints;
import io.dure.broker.request.RecordChecks;
import io.dure.broker.request.RecordError;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.wire.ClientActivity;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;

/**
 * A produce request in flight, which collects the result of each partition. Confined to the
 * connection's event loop.
 */
final class PendingProduce {
  private static final short FIRST_VERSION_WITH_HINTS = 10;

  /**
   * Once a response lists this many invalid records, only one is listed for each additional batch.
   */
  private static final int MAX_RECORD_ERRORS = 1_000;

  private final short acks;
  private final short version;
  private final ClusterImage image;
  private final LeaderHints hints;
  private final Allowance allowance;
  private final ClientActivity activity;
  private final Reply<ProduceResponseData> reply;
  private final Cluster cluster;
  private final ConnectionSignals signals;
  private final ProduceResponseData response = new ProduceResponseData();
  private int inFlight = 1; // includes the handler itself until it has started all appends
  private Optional<String> firstFailure = Optional.empty();
  private int recordErrors;

  PendingProduce(
      ProduceRequestData request,
      RequestContext context,
      ClientActivity activity,
      Cluster cluster,
      ClusterImage image,
      Reply<ProduceResponseData> reply) {
    this.acks = request.acks();
    this.version = context.version();
    this.image = image;
    this.hints = new LeaderHints(cluster, image, context.arrivedAt());
    this.allowance = context.allowance();
    this.activity = activity;
    this.reply = reply;
    this.cluster = cluster;
    this.signals = context.signals();
  }

  /**
   * Adds a partition of the request to the response.
   *
   * @param known empty if the topic does not exist
   */
  Slot slot(TopicProduceData topic, Optional<TopicImage> known, PartitionProduceData data) {
    TopicProduceResponse of = response.responses().find(topic.name(), topic.topicId());
    if (of == null) {
      of = new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
      response.responses().add(of);
    }
    var into = new PartitionProduceResponse().setIndex(data.index()).setBaseOffset(-1);
    of.partitionResponses().add(into);
    inFlight++;
    return new Slot(topic, known, into);
  }

  private String nameOf(TopicProduceData topic) {
    if (!topic.name().isEmpty()) {
      return topic.name();
    }
    return image
        .topic(Ids.topic(topic.topicId()))
        .map(TopicImage::name)
        .orElseGet(() -> topic.topicId().toString());
  }

  void allStarted() {
    finishOne();
  }

  private void finishOne() {
    inFlight--;
    if (inFlight > 0) {
      return;
    }
    if (acks != 0) {
      hints.addresses().forEach(leader -> response.nodeEndpoints().add(endpoint(leader)));
      reply.send(
          response.setThrottleTimeMs(Math.max(allowance.waitMs(), signals.requestedPauseMs())));
      if (firstFailure.isPresent() && !cluster.isCurrent()) {
        signals.closeAfterResponses(); // the other brokers know the current leader, if one exists
      }
    } else if (firstFailure.isPresent()) {
      reply.closeConnection("a produce request with acks=0 failed: " + firstFailure.get());
    } else {
      reply.completeWithoutResponse();
    }
  }

  private static NodeEndpoint endpoint(LeaderHints.Address leader) {
    return new NodeEndpoint()
        .setNodeId(leader.broker().node().value())
        .setHost(leader.endpoint().host())
        .setPort(leader.endpoint().port())
        .setRack(leader.broker().rack().orElse(null));
  }

  /** The result of a partition. It is set exactly once. */
  final class Slot {
    private final TopicProduceData topic;
    private final PartitionProduceResponse into;
    private final Optional<TopicImage> known;
    private int records;
    private int bytes;
    private RecordChecks.Checked checked = RecordChecks.Checked.VALID;
    private Optional<AppendOutcome.Rejected> objection = Optional.empty();
    private Runnable onResult = () -> {};

    private Slot(
        TopicProduceData topic, Optional<TopicImage> known, PartitionProduceResponse into) {
      this.known = known;
      this.topic = topic;
      this.into = into;
    }

    /** Sets what counts for the client if the batch is committed. */
    void setSize(int batchRecords, int batchBytes) {
      records = batchRecords;
      bytes = batchBytes;
    }

    void setContents(RecordChecks.Result contents) {
      if (contents instanceof RecordChecks.Unavailable(String reason)) {
        // All clients retry this error, without a metadata request.
        object(WireError.NOT_ENOUGH_REPLICAS, reason);
      } else if (contents instanceof RecordChecks.Checked found) {
        checked = found;
        if (!found.rejected().isEmpty()) {
          RecordError first = found.rejected().getFirst();
          object(
              WireError.INVALID_RECORD,
              "Record %d of the batch is invalid: %s".formatted(first.index(), first.message()));
        }
      }
    }

    private void object(WireError error, String reason) {
      objection = Optional.of(new AppendOutcome.Rejected(error, reason, Optional.empty()));
    }

    /** See {@link Partitions.Batch#objection}. */
    Optional<AppendOutcome.Rejected> objection() {
      return objection;
    }

    private void countInvalid() {
      if (checked.invalid() > 0) {
        activity.onInvalidRecords(known.orElseThrow().id(), checked.invalid(), checked.reason());
      }
    }

    /** Sets the action to run when the batch is committed or rejected. */
    void onResult(Runnable action) {
      onResult = action;
    }

    void outcome(AppendOutcome outcome) {
      switch (outcome) {
        case AppendOutcome.Committed c -> {
          into.setBaseOffset(c.baseOffset())
              .setLogAppendTimeMs(c.appendTimeMs())
              .setLogStartOffset(c.logStart());
          activity.onBatchCommitted(known.orElseThrow().id(), records, bytes);
          if (objection.isEmpty()) {
            countInvalid();
          }
          onResult.run();
          finishOne();
        }
        case AppendOutcome.Rejected r -> {
          into.setLogStartOffset(r.logStart());
          if (r.error() == WireError.INVALID_RECORD) {
            countInvalid();
            list(checked.rejected());
          }
          rejected(r.error(), r.reason(), r.where());
        }
      }
    }

    /**
     * Rejects the whole batch because of individual invalid records, which are listed in the
     * response.
     */
    void rejectedRecords(RecordValidator.Rejection rejection) {
      list(rejection.records());
      rejected(rejection.error(), rejection.reason(), Optional.empty());
    }

    private void list(List<RecordError> errors) {
      int listed = Math.min(errors.size(), Math.max(1, MAX_RECORD_ERRORS - recordErrors));
      recordErrors += listed;
      for (RecordError each : errors.subList(0, listed)) {
        into.recordErrors()
            .add(
                new BatchIndexAndErrorMessage()
                    .setBatchIndex(each.index())
                    .setBatchIndexErrorMessage(each.message()));
      }
    }

    void rejected(WireError error, String reason, Optional<Leadership> leadership) {
      activity.onBatchRejected(
          known.map(TopicImage::id), known.map(TopicImage::name).orElse(topic.name()), error);
      into.setErrorCode(error.code());
      if (!reason.isEmpty()) {
        into.setErrorMessage(reason);
      }
      if (version >= FIRST_VERSION_WITH_HINTS) {
        hints
            .leaderFor(error, leadership)
            .ifPresent(leader ->
                into.setCurrentLeader(
                    new LeaderIdAndEpoch()
                        .setLeaderId(leader.leader().value())
                        .setLeaderEpoch(leader.epoch())));
      }
      // With acks=0, closing the connection for an objection would lose other records as well.
      if (firstFailure.isEmpty() && objection.filter(it -> it.error() == error).isEmpty()) {
        firstFailure =
            Optional.of(
                error
                    + " for "
                    + nameOf(topic)
                    + "-"
                    + into.index()
                    + (reason.isEmpty() ? "" : ", " + reason));
      }
      onResult.run();
      finishOne();
    }
  }
}
