package io.dure.broker.fetch;

import static io.dure.memory.Budget.FETCH_SESSIONS;

import io.dure.base.Rng;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.memory.MemoryBudgets;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * The fetch sessions of an event loop. Confined to that loop. If a client reconnects to a different
 * loop, its session is not found and it creates a new one, which costs one full request.
 *
 * <p>There are at most {@code max} sessions, and the sessions of all loops combined stay within
 * their memory budget. When space runs out, sessions that have been idle for more than two minutes
 * are evicted in LRU order. If that is not enough, new clients are served without a session, and
 * sessions that grow are closed.
 */
public final class FetchSessions {
  public static final long EVICTABLE_AFTER_MS = 120_000;
  private static final short FIRST_VERSION_WITH_TOPIC_IDS = 13;

  private final int max;
  private final MemoryBudget memory;
  private final Rng rng;

  /** The sessions by ID, least recently used first. */
  private final LinkedHashMap<Integer, FetchSession> sessions = new LinkedHashMap<>();

  FetchSessions(int max, MemoryBudgets memory, Rng rng) {
    this.memory = memory.of(FETCH_SESSIONS);
    this.max = max;
    this.rng = rng;
  }

  FetchPlan plan(FetchRequestData request, short version, long nowMs) {
    var metadata = new FetchMetadata(request.sessionId(), request.sessionEpoch());
    boolean byTopicId = version >= FIRST_VERSION_WITH_TOPIC_IDS;
    // Evict proactively, because a loop cannot evict the idle sessions of another loop.
    while (memory.usedBytes() > memory.limitBytes() / 4 * 3
        && evictIdle(nowMs, request.sessionId())) {
      memory.countEvictions(1);
    }
    if (metadata.isFull()) {
      remove(request.sessionId());
      List<FetchItem> items = items(request, byTopicId);
      if (metadata.epoch() == FetchMetadata.FINAL_EPOCH) {
        return new FetchPlan.Sessionless(items);
      }
      return create(items, byTopicId, nowMs)
          .<FetchPlan>map(FetchPlan.Full::new)
          .orElseGet(() -> new FetchPlan.Sessionless(items));
    }
    return continueSession(request, byTopicId, nowMs);
  }

  private FetchPlan continueSession(FetchRequestData request, boolean byTopicId, long nowMs) {
    FetchSession session = sessions.get(request.sessionId());
    if (session == null) {
      return new FetchPlan.Rejected(WireError.FETCH_SESSION_ID_NOT_FOUND);
    }
    if (session.epoch() != request.sessionEpoch()) {
      return new FetchPlan.Rejected(WireError.INVALID_FETCH_SESSION_EPOCH);
    }
    if (session.byTopicId() != byTopicId) {
      return new FetchPlan.Rejected(WireError.FETCH_SESSION_TOPIC_ID_ERROR);
    }
    long beforeBytes = session.sizeBytes();
    session.update(items(request, byTopicId), forgotten(request, byTopicId));
    long growth = session.sizeBytes() - beforeBytes;
    if (!reserve(growth, nowMs, session.id())) {
      sessions.remove(session.id());
      memory.release(beforeBytes);
      memory.countEvictions(1);
      return new FetchPlan.Rejected(WireError.FETCH_SESSION_ID_NOT_FOUND);
    }
    if (session.isEmpty()) {
      remove(session.id());
      return new FetchPlan.Sessionless(List.of());
    }
    sessions.remove(session.id());
    sessions.put(session.id(), session);
    session.markUsed(nowMs);
    return new FetchPlan.Incremental(session, session.epoch());
  }

  /** Removes a session whose ID has not been sent to the client. */
  void discard(FetchSession session) {
    remove(session.id());
  }

  private Optional<FetchSession> create(List<FetchItem> items, boolean byTopicId, long nowMs) {
    if (sessions.size() >= max && !evictIdle(nowMs, FetchMetadata.INVALID_SESSION_ID)) {
      return Optional.empty();
    }
    int id = 1 + rng.below(Integer.MAX_VALUE - 1);
    while (sessions.containsKey(id)) {
      id = 1 + rng.below(Integer.MAX_VALUE - 1);
    }
    var session = new FetchSession(id, byTopicId, items, nowMs);
    if (!reserve(session.sizeBytes(), nowMs, id)) {
      memory.countRejection("a fetch session");
      return Optional.empty();
    }

    sessions.put(id, session);
    return Optional.of(session);
  }

  /** Reserves memory, and evicts idle sessions other than {@code keptId} if that is necessary. */
  private boolean reserve(long bytes, long nowMs, int keptId) {
    while (!memory.tryReserve(Growth.OPERATION, bytes)) {
      if (!evictIdle(nowMs, keptId)) {
        return false;
      }
      memory.countEvictions(1);
    }
    return true;
  }

  /** Evicts the least recently used session other than {@code keptId}, if it is idle. */
  private boolean evictIdle(long nowMs, int keptId) {
    for (FetchSession oldest : sessions.values()) {
      if (oldest.id() != keptId) {
        boolean idle = nowMs - oldest.lastUsedMs() > EVICTABLE_AFTER_MS;
        if (idle) {
          remove(oldest.id());
        }
        return idle;
      }
    }
    return false;
  }

  private void remove(int id) {
    FetchSession session = sessions.remove(id);
    if (session != null) {
      memory.release(session.sizeBytes());
    }
  }

  private static List<FetchItem> items(FetchRequestData request, boolean byTopicId) {
    List<FetchItem> items = new ArrayList<>();
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition partition : topic.partitions()) {
        items.add(
            new FetchItem(
                key(topic.topic(), topic.topicId(), partition.partition(), byTopicId),
                partition.fetchOffset(),
                partition.partitionMaxBytes(),
                partition.currentLeaderEpoch(),
                partition.lastFetchedEpoch()));
      }
    }
    return items;
  }

  private static List<FetchItem.Key> forgotten(FetchRequestData request, boolean byTopicId) {
    List<FetchItem.Key> keys = new ArrayList<>();
    for (ForgottenTopic topic : request.forgottenTopicsData()) {
      for (int partition : topic.partitions()) {
        keys.add(key(topic.topic(), topic.topicId(), partition, byTopicId));
      }
    }
    return keys;
  }

  private static FetchItem.Key key(String topic, Uuid topicId, int partition, boolean byTopicId) {
    return new FetchItem.Key(
        byTopicId ? "" : topic, byTopicId ? topicId : Uuid.ZERO_UUID, partition);
  }
}
