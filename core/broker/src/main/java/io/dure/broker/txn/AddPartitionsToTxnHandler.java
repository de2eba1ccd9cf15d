package io.dure.broker.txn;

import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.coordinator.ProducerRef;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicOwner;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.txn.NamedPartition;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;

/**
 * AddPartitionsToTxn (API key 24): adds partitions to a transaction, or verifies that they belong
 * to it. Up to version 3, clients send this request before they write. Starting with version 4,
 * partition leaders send it when they receive a batch, possibly for several transactions in one
 * request. The leader has already authorized its client, so these versions require CLUSTER_ACTION.
 *
 * <p>Only partitions in this node's image are added. A partition that is missing when the markers
 * are written has therefore been erased.
 */
public final class AddPartitionsToTxnHandler
    implements Handler<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData> {
  private static final short LAST_CLIENT_VERSION = 3;
  private static final short FIRST_WITH_TRANSACTION_ABORTABLE = 5;
  private static final short VERSION_2 = 2;

  private final Cluster cluster;
  private final TxnShards transactions;

  public AddPartitionsToTxnHandler(Cluster cluster, TxnShards transactions) {
    this.cluster = cluster;
    this.transactions = transactions;
  }

  @Override
  public void handle(
      AddPartitionsToTxnRequestData request,
      RequestContext context,
      Reply<AddPartitionsToTxnResponseData> reply) {
    if (context.version() <= LAST_CLIENT_VERSION) {
      addForClient(
          request,
          context,
          errors ->
              reply.send(
                  new AddPartitionsToTxnResponseData()
                      .setResultsByTopicV3AndBelow(
                          results(request.v3AndBelowTopics(), errors, context.version()))));
      return;
    }
    var response = new AddPartitionsToTxnResponseData();
    if (!context.access().allowsOnCluster(AclOperation.CLUSTER_ACTION)) {
      reply.send(response.setErrorCode(WireError.CLUSTER_AUTHORIZATION_FAILED.code()));
      return;
    }
    var completionCounter = new CompletionCounter(() -> reply.send(response));
    for (AddPartitionsToTxnTransaction each : request.transactions()) {
      completionCounter.open();
      decide(
          each.transactionalId(),
          new ProducerRef(each.producerId(), each.producerEpoch()),
          each.topics(),
          Set.of(),
          each.verifyOnly(),
          context,
          errors -> {
            response
                .resultsByTransaction()
                .add(
                    new AddPartitionsToTxnResult()
                        .setTransactionalId(each.transactionalId())
                        .setTopicResults(results(each.topics(), errors, context.version())));
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  private void addForClient(
      AddPartitionsToTxnRequestData request,
      RequestContext context,
      Consumer<Map<NamedPartition, WireError>> done) {
    String id = request.v3AndBelowTransactionalId();
    AddPartitionsToTxnTopicCollection topics = request.v3AndBelowTopics();
    if (!context.access().allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id)) {
      done.accept(all(partitions(topics), WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
      return;
    }
    decide(
        id,
        new ProducerRef(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch()),
        topics,
        denied(topics, context.access()),
        false,
        context,
        done);
  }

  private void decide(
      String transactionalId,
      ProducerRef producer,
      AddPartitionsToTxnTopicCollection topics,
      Set<String> denied,
      boolean verifyOnly,
      RequestContext context,
      Consumer<Map<NamedPartition, WireError>> done) {
    Set<NamedPartition> partitions = partitions(topics);
    Map<NamedPartition, NamedPartition> stored = stored(partitions, context);
    Map<NamedPartition, WireError> rejected = rejected(partitions, stored.keySet(), denied);
    if (transactionalId.isEmpty()) {
      done.accept(all(partitions, WireError.INVALID_REQUEST));
    } else if (!rejected.isEmpty()) {
      done.accept(rejected);
    } else {
      boolean fromClient = context.version() <= LAST_CLIENT_VERSION;
      Set<NamedPartition> targets = Set.copyOf(stored.values());
      TxnCommand command =
          verifyOnly
              ? new TxnCommand.Verify(transactionalId, producer, targets)
              : new TxnCommand.Add(transactionalId, producer, targets, fromClient ? 0 : VERSION_2);
      transactions.submit(
          transactionalId,
          command,
          context.loop(),
          coordinatorReply ->
              done.accept(
                  switch (coordinatorReply) {
                    case CoordinatorReply.Answered<TxnResponse>(
                            TxnResponse.Partitions(var errors)) ->
                        asRequested(errors, stored);
                    case CoordinatorReply.Answered<TxnResponse> _ ->
                        all(partitions, WireError.UNKNOWN_SERVER_ERROR);
                    case CoordinatorReply.Unavailable<TxnResponse>(WireError error) ->
                        all(partitions, error);
                  }));
    }
  }

  /**
   * Maps each requested partition that exists to the partition under its topic's storage name. A
   * partition leader already sends storage names, because in its image a name may still belong to a
   * topic that has been deleted.
   */
  private Map<NamedPartition, NamedPartition> stored(
      Set<NamedPartition> partitions, RequestContext context) {
    ClusterImage image = cluster.image();
    Map<NamedPartition, NamedPartition> stored = new HashMap<>();
    for (NamedPartition part : partitions) {
      (context.isFromNode() ? image.topicByStorageName(part.topic()) : image.topic(part.topic()))
          .filter(topic -> !topic.isDeleted())
          .filter(topic -> part.partition() >= 0 && part.partition() < topic.partitions().size())
          .ifPresent(
              topic -> stored.put(part, new NamedPartition(topic.storageName(), part.partition())));
    }
    return stored;
  }

  private static Map<NamedPartition, WireError> asRequested(
      Map<NamedPartition, WireError> errors, Map<NamedPartition, NamedPartition> stored) {
    Map<NamedPartition, WireError> requested = new HashMap<>();
    stored.forEach((part, target) ->
        requested.put(part, errors.getOrDefault(target, WireError.UNKNOWN_SERVER_ERROR)));
    return requested;
  }

  private static Set<NamedPartition> partitions(AddPartitionsToTxnTopicCollection topics) {
    Set<NamedPartition> partitions = new HashSet<>();
    for (AddPartitionsToTxnTopic topic : topics) {
      topic.partitions().forEach(index -> partitions.add(new NamedPartition(topic.name(), index)));
    }
    return partitions;
  }

  /**
   * Returns the topics that the client may not write to. Only a broker may add internal topics,
   * which it does for offsets committed in a transaction.
   */
  private static Set<String> denied(AddPartitionsToTxnTopicCollection topics, Access access) {
    Set<String> denied = new HashSet<>();
    for (AddPartitionsToTxnTopic topic : topics) {
      if (TopicOwner.isInternal(topic.name())
          || !access.allows(AclOperation.WRITE, ResourceType.TOPIC, topic.name())) {
        denied.add(topic.name());
      }
    }
    return denied;
  }

  /**
   * Returns an error for every partition if any of them cannot be added, or an empty map otherwise.
   */
  private static Map<NamedPartition, WireError> rejected(
      Set<NamedPartition> partitions, Set<NamedPartition> existing, Set<String> denied) {
    Map<NamedPartition, WireError> errors = new HashMap<>();
    for (NamedPartition part : partitions) {
      WireError error = WireError.OPERATION_NOT_ATTEMPTED;
      if (denied.contains(part.topic())) {
        error = WireError.TOPIC_AUTHORIZATION_FAILED;
      } else if (!existing.contains(part)) {
        error = WireError.UNKNOWN_TOPIC_OR_PARTITION;
      }
      errors.put(part, error);
    }
    boolean addable =
        errors.values().stream().allMatch(error -> error == WireError.OPERATION_NOT_ATTEMPTED);
    return addable ? Map.of() : errors;
  }

  private static Map<NamedPartition, WireError> all(
      Set<NamedPartition> partitions, WireError error) {
    Map<NamedPartition, WireError> errors = new HashMap<>();
    partitions.forEach(part -> errors.put(part, error));
    return errors;
  }

  /**
   * Returns one result for each topic and partition. Partitions are added in descending order,
   * because in ascending order Kafka's message collections take quadratic time, both here and when
   * the response is parsed.
   */
  private static AddPartitionsToTxnTopicResultCollection results(
      AddPartitionsToTxnTopicCollection topics,
      Map<NamedPartition, WireError> errors,
      short version) {
    var results = new AddPartitionsToTxnTopicResultCollection();
    for (AddPartitionsToTxnTopic topic : topics) {
      if (results.find(topic.name()) == null) {
        results.add(new AddPartitionsToTxnTopicResult().setName(topic.name()));
      }
    }
    errors.keySet().stream()
        .sorted(Comparator.reverseOrder())
        .forEach(part ->
            results
                .find(part.topic())
                .resultsByPartition()
                .add(
                    new AddPartitionsToTxnPartitionResult()
                        .setPartitionIndex(part.partition())
                        .setPartitionErrorCode(
                            errorForVersion(
                                    errors.getOrDefault(part, WireError.UNKNOWN_SERVER_ERROR),
                                    version)
                                .code())));
    return results;
  }

  private static WireError errorForVersion(WireError error, short version) {
    return error == WireError.TRANSACTION_ABORTABLE && version < FIRST_WITH_TRANSACTION_ABORTABLE
        ? WireError.INVALID_TXN_STATE
        : TxnResponses.fencing(error, version);
  }
}
