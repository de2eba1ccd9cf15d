package io.dure.broker.produce;

import io.dure.base.CheckFailed;
import io.dure.base.PartitionId;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RecordChecks;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.log.compression.Decompressor;
import io.dure.log.format.BatchFormat;
import io.dure.log.producer.VerificationGuard;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner.Action;
import io.dure.runtime.clients.ClientTable;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.txn.NamedPartition;
import io.dure.wire.ClientActivity;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords;
import io.dure.writes.WriteQueue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;

/**
 * Produce (API key 0): appends batches to partitions that this node leads, and responds when they
 * are committed.
 *
 * <p>Runs on the connection's event loop without blocking it. acks=1 is treated as acks=all, so
 * records are acknowledged only once a majority of replicas has them. With acks=0 no response is
 * sent, and an error closes the connection, as in Kafka. Unlike in Kafka, a former leader forwards
 * batches without a producer ID.
 */
public final class ProduceHandler implements Handler<ProduceRequestData, ProduceResponseData> {
  private static final short FIRST_VERSION_WITH_TOPIC_IDS = 13;

  /** The client ID that Kafka allows to write to internal topics, for use by tools. */
  private static final String ADMIN_CLIENT_ID = "__admin_client";

  private final Cluster cluster;
  private final Partitions partitions;
  private final BrokerSettings settings;
  private final TransactionVerifier verifier;
  private final ClientTable clients;
  private final ValidationThreads threads;
  private final RecordChecks checks;
  private final Queue<Decompressor> spareDecompressors = new ConcurrentLinkedQueue<>();

  /** The validation queues of each event loop, accessed only by that loop. */
  private final Map<Loop, ValidationQueues> validationQueues = new ConcurrentHashMap<>();

  /** The transactional produce queues of each event loop, accessed only by that loop. */
  private final Map<Loop, TransactionalProduceQueues> transactionalQueues =
      new ConcurrentHashMap<>();

  /** The settings cache of each event loop, accessed only by that loop. */
  private final Map<Loop, ProduceSettingsCache> settingsCaches = new ConcurrentHashMap<>();

  public ProduceHandler(
      Cluster cluster,
      Partitions partitions,
      BrokerSettings settings,
      TransactionVerifier verifier,
      ClientTable clients,
      ValidationThreads threads,
      RecordChecks checks) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.settings = settings;
    this.verifier = verifier;
    this.clients = clients;
    this.threads = threads;
    this.checks = checks;
  }

  @Override
  public void handle(
      ProduceRequestData request, RequestContext context, Reply<ProduceResponseData> reply) {
    context.allowance().countProduce();
    if (request.acks() != 0 || knowsAllPartitions(request, context.version())) {
      produce(request, context, reply);
      return;
    }
    // Another broker may have told the client of a new partition, and a rejection would lose the
    // records of this request and of those behind it.
    Runnable release = context.signals().holdLaterRequests();
    cluster.awaitLatestMetadata(
        context.loop(),
        _ -> {
          produce(request, context, reply);
          release.run();
        });
  }

  private boolean knowsAllPartitions(ProduceRequestData request, short version) {
    ClusterImage image = cluster.image();
    for (TopicProduceData data : request.topicData()) {
      int count = topic(image, data, version).map(it -> it.partitions().size()).orElse(0);
      if (data.partitionData().stream().anyMatch(it -> it.index() >= count)) {
        return false;
      }
    }
    return true;
  }

  private void produce(
      ProduceRequestData request, RequestContext context, Reply<ProduceResponseData> reply) {
    ClusterImage image = cluster.image();
    var round = new PendingProduce(request, context, activityOf(context), cluster, image, reply);
    boolean mayUseId = mayUseTransactionalId(request, context.access());
    String transactionalId = Optional.ofNullable(request.transactionalId()).orElse("");
    var appends =
        new Appends(
            context,
            transactionalId,
            request.acks() != 0,
            cluster.nowMs() + Math.max(0, request.timeoutMs()));
    for (TopicProduceData topicData : request.topicData()) {
      Optional<TopicImage> topic = topic(image, topicData, context.version());
      Optional<WireError> rejection =
          mayUseId
              ? rejection(request, topicData, topic, context)
              : Optional.of(WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      for (PartitionProduceData data : topicData.partitionData()) {
        PendingProduce.Slot slot = round.slot(topicData, topic, data);
        if (rejection.isPresent()) {
          slot.rejected(rejection.get(), "", Optional.empty());
        } else {
          validate(context, image, topic.orElseThrow(), data, slot, appends);
        }
      }
    }
    appends.finishOne();
    round.allStarted();
  }

  private ClientActivity activityOf(RequestContext context) {
    ClientActivity ofConnection = context.signals().activity();
    return ofConnection.equals(ClientActivity.NONE)
        ? clients.withoutConnection(
            new ClientActivity.Source(
                context.principal(),
                context.clientId(),
                context.software(),
                context.clientHost(),
                0))
        : ofConnection;
  }

  /**
   * Returns false if the request contains transactional batches and its transactional ID is missing
   * or unauthorized. In that case the whole request is rejected.
   */
  private static boolean mayUseTransactionalId(ProduceRequestData request, Access access) {
    String id = request.transactionalId();
    return (id != null && access.allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id))
        || !isTransactional(request);
  }

  /**
   * Returns the error that applies to all batches of a topic, if any. The error does not reveal to
   * an unauthorized client whether the topic exists.
   */
  private static Optional<WireError> rejection(
      ProduceRequestData request,
      TopicProduceData data,
      Optional<TopicImage> topic,
      RequestContext context) {
    if (topic.isEmpty() && context.version() >= FIRST_VERSION_WITH_TOPIC_IDS) {
      return Optional.of(WireError.UNKNOWN_TOPIC_ID);
    }
    String name = topic.isPresent() ? topic.get().name() : data.name();
    if (!context.access().allows(AclOperation.WRITE, ResourceType.TOPIC, name)) {
      return Optional.of(WireError.TOPIC_AUTHORIZATION_FAILED);
    }
    if (topic.isEmpty()) {
      return Optional.of(WireError.UNKNOWN_TOPIC_OR_PARTITION);
    }
    return request.acks() < -1 || request.acks() > 1
        ? Optional.of(WireError.INVALID_REQUIRED_ACKS)
        : Optional.empty();
  }

  private static boolean isTransactional(ProduceRequestData request) {
    for (TopicProduceData topic : request.topicData()) {
      for (PartitionProduceData data : topic.partitionData()) {
        Optional<ByteBuffer> batches = WireRecords.of(data);
        if (batches.isPresent() && BatchValidator.isTransactional(batches.get())) {
          return true;
        }
      }
    }
    return false;
  }

  private void validate(
      RequestContext context,
      ClusterImage image,
      TopicImage topic,
      PartitionProduceData data,
      PendingProduce.Slot slot,
      Appends appends) {
    if (data.index() < 0 || data.index() >= topic.partitions().size()) {
      slot.rejected(WireError.UNKNOWN_TOPIC_OR_PARTITION, "", Optional.empty());
      return;
    }
    var owned = Action.PRODUCE.rejection(image, topic.id());
    if (owned.isPresent() && !(topic.internal() && context.clientId().equals(ADMIN_CLIENT_ID))) {
      slot.rejected(owned.get().error(), owned.get().reason(), Optional.empty());
      return;
    }
    ByteBuffer batches = WireRecords.of(data).orElseGet(() -> ByteBuffer.allocate(0));
    ProduceSettings rules =
        settingsCaches
            .computeIfAbsent(
                context.loop(),
                _ -> new ProduceSettingsCache(cluster.self(), settings.staticDefaults()))
            .of(topic, image);
    long nowMs = cluster.wallMs();
    Optional<BatchValidator.Rejection> invalid =
        BatchValidator.check(batches, context.version(), rules.limits(nowMs));
    if (invalid.isPresent()) {
      slot.rejected(invalid.get().error(), invalid.get().reason(), Optional.empty());
      return;
    }
    int receivedBytes = batches.remaining();
    appends.validating++;
    validationQueues
        .computeIfAbsent(
            context.loop(), loop -> new ValidationQueues(loop, threads, spareDecompressors))
        .validate(
            context,
            new RecordValidator(batches, rules, nowMs, topic.name(), data.index()).with(checks),
            outcome -> {
              switch (outcome) {
                case RecordValidator.Parked _ -> throw new CheckFailed("a batch is still parked");
                case RecordValidator.Accepted(ByteBuffer batch, RecordChecks.Result contents) -> {
                  if (tryReserveGrowth(batch.remaining() - receivedBytes, slot)) {
                    slot.setContents(contents);
                    appends.append(topic, data.index(), batch, slot);
                  }
                }
                case RecordValidator.Rejection rejection -> slot.rejectedRecords(rejection);
              }
              appends.finishOne();
            });
  }

  /**
   * Accounts for a batch that recompression has made larger than its part of the request's memory.
   * Returns false after rejecting it if there is no room.
   */
  private boolean tryReserveGrowth(int bytes, PendingProduce.Slot slot) {
    if (bytes <= 0) {
      return true;
    }
    MemoryBudget growth = threads.growth();
    if (!growth.fitsOrIsEmpty(bytes)) {
      slot.rejected(
          WireError.REQUEST_TIMED_OUT,
          "Too many recompressed batches are waiting to be written. Retry, or produce with the"
              + " topic's compression.type.",
          Optional.empty());
      return false;
    }
    growth.add(bytes);
    slot.onResult(() -> growth.release(bytes));
    return true;
  }

  private static Optional<TopicImage> topic(
      ClusterImage image, TopicProduceData data, short version) {
    if (version < FIRST_VERSION_WITH_TOPIC_IDS) {
      return image.topic(data.name());
    }
    return data.topicId().equals(Uuid.ZERO_UUID)
        ? Optional.empty()
        : image.topic(Ids.topic(data.topicId()));
  }

  /** Passes the batches of a request to their partitions, when all have been validated. */
  private final class Appends {
    private final RequestContext context;
    private final String transactionalId;
    private final boolean isAcknowledged;
    private final long deadlineMs;
    private final TransactionalProduce transactional;
    private final List<Partitions.Batch> plain = new ArrayList<>();
    private Optional<WriteQueue.Origin> origin = Optional.empty();
    private int validating = 1; // includes the handler itself until it has seen all batches

    Appends(
        RequestContext context, String transactionalId, boolean isAcknowledged, long deadlineMs) {
      this.isAcknowledged = isAcknowledged;
      this.context = context;
      this.transactionalId = transactionalId;
      this.deadlineMs = deadlineMs;
      this.transactional =
          new TransactionalProduce(verifier, partitions, context, transactionalId, deadlineMs);
    }

    void append(TopicImage topic, int index, ByteBuffer batch, PendingProduce.Slot slot) {
      slot.setSize(BatchFormat.count(batch, batch.position()), batch.remaining());
      var partition = new PartitionId(topic.id(), index);
      if (BatchValidator.isTransactional(batch)) {
        transactional.add(partition, new NamedPartition(topic.storageName(), index), batch, slot);
        return;
      }
      boolean hasId = BatchFormat.producerId(batch, batch.position()) != BatchFormat.NO_PRODUCER;
      if (!hasId && slot.objection().isPresent()) {
        slot.outcome(slot.objection().get());
        return;
      }
      plain.add(
          new Partitions.Batch(
              partition,
              batch,
              -1, // produce requests do not specify a leader epoch
              VerificationGuard.NONE,
              hasId ? Optional.empty() : origin(),
              slot.objection(),
              deadlineMs,
              slot::outcome));
    }

    private Optional<WriteQueue.Origin> origin() {
      if (origin.isEmpty()) {
        context.signals().onUnsequencedWrite(isAcknowledged);
        origin = Optional.of(new WriteQueue.Origin(connectionId(), isAcknowledged));
      }
      return origin;
    }

    private long connectionId() {
      int client = 31 * context.clientHost().hashCode() + context.clientId().hashCode();
      return ((long) client << 32) + context.clientPort();
    }

    void finishOne() {
      validating--;
      if (validating == 0 && !plain.isEmpty()) {
        partitions.append(plain, context.loop());
      }
      if (validating == 0 && !transactional.isEmpty()) {
        transactionalQueues
            .computeIfAbsent(context.loop(), TransactionalProduceQueues::new)
            .start(transactionalId, transactional);
      }
    }
  }
}
