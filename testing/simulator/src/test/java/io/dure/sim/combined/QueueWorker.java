package io.dure.sim.combined;

import io.dure.base.StepException;
import io.dure.broker.request.Ids;
import io.dure.broker.request.InternalTopics;
import io.dure.log.format.LogRecord;
import io.dure.runtime.loop.Async;
import io.dure.share.core.Acknowledgement;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.broker.Connections;
import io.dure.sim.queue.History;
import io.dure.sim.queue.QueueProfile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** A share consumer of one partition. After any error, it opens a new share session. */
final class QueueWorker {
  private static final int VERSION = 2;
  private static final int MAX_WAIT_MS = 300;
  private static final int REJECTED_INTERVAL = 9;
  private static final int POISON_INTERVAL = 23;

  /** An acquired offset. It has no record if that is a marker or has been compacted. */
  private record Held(long offset, int count, Optional<LogRecord> record) {}

  private final Run run;
  private final Site site;
  private final QueueModel model;
  private final Partition partition;
  private final String id;
  private final SimRng rng;
  private final Connections connections;

  /** The processes that may still handle a request of an earlier session. */
  private final Set<SimNode> unanswered = new HashSet<>();

  private Optional<CompleteBrokers.Broker> leader = Optional.empty();
  private int memberEpoch;
  private int sessionEpoch;
  private boolean isReliable;

  QueueWorker(Run run, Site site, QueueModel model, Partition partition, String id) {
    this.run = run;
    this.site = site;
    this.model = model;
    this.partition = partition;
    this.id = id;
    rng = run.rng().split();
    connections = site.brokers.connect(Users.WORKER);
  }

  /** Sets whether the worker accepts every record. */
  void setReliable(boolean reliable) {
    isReliable = reliable;
  }

  Async<?> step() {
    if (memberEpoch == 0 || rng.chance(50)) {
      return heartbeat(memberEpoch)
          .accept(it -> {
            memberEpoch = Heartbeats.isExpelled(it.errorCode()) ? 0 : memberEpoch;
            Heartbeats.require(it.errorCode());
            memberEpoch = it.memberEpoch();
          });
    }
    if (leader.filter(it -> !it.sim().isDead()).isEmpty()) {
      leader = site.brokers.leaderOf(site.idOf(partition));
      sessionEpoch = 0;
    }
    SimNode node = leader.orElseThrow(() -> new StepException("no leader")).sim();
    return fetch(node)
        .then(it -> it.isEmpty() ? Async.DONE : acknowledge(node, it))
        .onFailure(e -> {
          if (e.text().equals(Connections.NO_RESPONSE)) {
            unanswered.add(node);
          }
          leader = Optional.empty();
        });
  }

  /** A session continues as long as its requests succeed on one connection. */
  private void requireSession(SimNode node, short code) {
    Errors error = Errors.forCode(code);
    Violation.require(
        unanswered.contains(node)
            || (error != Errors.INVALID_SHARE_SESSION_EPOCH
                && error != Errors.SHARE_SESSION_NOT_FOUND),
        "a share session continues",
        () -> id + " receives " + error);
    Client.require(code);
  }

  Async<Async.Unit> leave() {
    return heartbeat(Heartbeats.LEAVE).accept(it -> Heartbeats.requireLeft(it.errorCode()));
  }

  private Async<ShareGroupHeartbeatResponseData> heartbeat(int epoch) {
    return site.brokers
        .as(Users.WORKER)
        .call(
            site.brokers.coordinatorOf(InternalTopics.OFFSETS, QueueProfile.GROUP),
            1,
            new ShareGroupHeartbeatRequestData()
                .setGroupId(QueueProfile.GROUP)
                .setMemberId(id)
                .setMemberEpoch(epoch)
                .setSubscribedTopicNames(List.of(Profile.JOBS)));
  }

  private Async<List<Held>> fetch(SimNode node) {
    var request =
        new ShareFetchRequestData()
            .setGroupId(QueueProfile.GROUP)
            .setMemberId(id)
            .setShareSessionEpoch(sessionEpoch++)
            .setMaxWaitMs(MAX_WAIT_MS)
            .setMinBytes(1)
            .setMaxRecords(isReliable ? 100 : rng.pick(List.of(3, 30)))
            .setShareAcquireMode((byte) rng.below(2));
    var topic =
        new ShareFetchRequestData.FetchTopic().setTopicId(Ids.wire(site.idOf(partition).topic()));
    topic
        .partitions()
        .add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(partition.index()));
    // Like Kafka's consumer, the worker names its partition only when it opens the session.
    if (request.shareSessionEpoch() == 0) {
      request.topics().add(topic);
    }
    History.Call call = run.history().begin(node, id);
    return connections
        .<ShareFetchResponseData>call(leader, VERSION, request)
        .map(response -> {
          requireSession(node, response.errorCode());
          run.history().confirm(call);
          return response.responses().stream()
              .flatMap(it -> it.partitions().stream())
              .flatMap(it -> onFetched(call, it).stream())
              .toList();
        });
  }

  private List<Held> onFetched(History.Call call, ShareFetchResponseData.PartitionData data) {
    Client.require(data.errorCode());
    Map<Long, LogRecord> records = new HashMap<>();
    LogRecord.in(((MemoryRecords) data.records()).buffer()).stream()
        .filter(it -> it.marker().isEmpty())
        .forEach(it -> records.put(it.offset(), it));
    List<Held> held = new ArrayList<>();
    for (ShareFetchResponseData.AcquiredRecords range : data.acquiredRecords()) {
      site.log(() -> "%s acquires %s of %s".formatted(id, range, partition));
      for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
        Optional<LogRecord> record = Optional.ofNullable(records.get(offset));
        record.ifPresent(it -> model.onDelivery(call, partition, it, range.deliveryCount()));
        held.add(new Held(offset, range.deliveryCount(), record));
      }
    }
    return held;
  }

  /** Some records fail at each delivery, until they are redriven. */
  private Acknowledgement.Type outcomeOf(Held held, History.Events events) {
    if (held.record().isEmpty()) {
      return Acknowledgement.Type.GAP;
    } else if (isReliable || !events.redrives().isEmpty()) {
      return Acknowledgement.Type.ACCEPT;
    }
    int number = Integer.parseInt(RecordModel.valueOf(held.record().get()));
    if (number % REJECTED_INTERVAL == REJECTED_INTERVAL - 1) {
      return Acknowledgement.Type.REJECT;
    }
    boolean isPoison = number % POISON_INTERVAL == POISON_INTERVAL - 1;
    return isPoison || rng.chance(80) ? Acknowledgement.Type.RELEASE : Acknowledgement.Type.ACCEPT;
  }

  private Async<Async.Unit> acknowledge(SimNode node, List<Held> all) {
    if (!isReliable && rng.chance(20)) {
      connections.disconnect();
      throw new StepException("a crash");
    }
    History.Call call = run.history().begin(node, id);
    var acks =
        new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(partition.index());
    for (Held held : all.stream().sorted(Comparator.comparingLong(Held::offset)).toList()) {
      History.Events events = run.history().of(QueueModel.idOf(partition, held.offset()));
      Acknowledgement.Type type = outcomeOf(held, events);
      events.acks().add(new History.Ack(call, type, held.count()));
      site.log(
          () -> "%s sends %s for offset %d of %s".formatted(id, type, held.offset(), partition));
      acks.acknowledgementBatches()
          .add(
              new ShareAcknowledgeRequestData.AcknowledgementBatch()
                  .setFirstOffset(held.offset())
                  .setLastOffset(held.offset())
                  .setAcknowledgeTypes(List.of(codeOf(type))));
    }
    var topic =
        new ShareAcknowledgeRequestData.AcknowledgeTopic()
            .setTopicId(Ids.wire(site.idOf(partition).topic()));
    topic.partitions().add(acks);
    var request =
        new ShareAcknowledgeRequestData()
            .setGroupId(QueueProfile.GROUP)
            .setMemberId(id)
            .setShareSessionEpoch(sessionEpoch++);
    request.topics().add(topic);
    return connections
        .<ShareAcknowledgeResponseData>call(leader, VERSION, request)
        .accept(response -> {
          requireSession(node, response.errorCode());
          Client.require(
              response.responses().iterator().next().partitions().getFirst().errorCode(),
              Errors.INVALID_RECORD_STATE);
          run.history().confirm(call);
          run.coverage().count(Feature.QUEUES);
        });
  }

  private static byte codeOf(Acknowledgement.Type type) {
    return switch (type) {
      case GAP -> 0;
      case ACCEPT -> 1;
      case RELEASE -> 2;
      case REJECT -> 3;
      case RENEW -> 4;
    };
  }
}
