package io.dure.sim.mirror;

import io.dure.log.format.BatchFormat;
import io.dure.sim.SimRng;
import io.dure.sim.mirror.SourcePermissions.Permission;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Serves a source broker's Fetch requests as Kafka does: with sessions, incremental responses,
 * waiting, divergence checks, and size limits that cut the last batch.
 */
final class SourceFetches {
  private static final int FIRST_WITH_TOPIC_IDS = 13;
  private static final int MAX_THROTTLE_MS = 300;

  /** A partition as a request identifies it: by name or by topic ID. */
  private record Target(String name, Uuid topicId, int index) {}

  private static final class Session {
    private final Map<Target, FetchPartition> partitions = new LinkedHashMap<>();

    /** The high watermark and log start offset in the last response for each partition. */
    private final Map<Target, List<Long>> reported = new HashMap<>();

    private int id;
    private int nextEpoch = 1;
  }

  /** A request that waits for records. */
  private final class Fetch {
    private final FetchRequestData request;
    private final Session session;
    private final Consumer<ApiMessage> respond;

    Fetch(FetchRequestData request, Session session, Consumer<ApiMessage> respond) {
      this.request = request;
      this.session = session;
      this.respond = respond;
    }

    void completeIfReady() {
      if (session.partitions.entrySet().stream()
          .anyMatch(it -> isReady(it.getKey(), it.getValue(), request))) {
        complete();
      }
    }

    void complete() {
      if (waiting.remove(this)) {
        boolean isThrottled = cluster.scheduler.nowMs() < broker.throttledUntilMs;
        respond.accept(isThrottled ? throttled(request, session) : response(request, session));
      }
    }
  }

  private final SourceCluster cluster;
  private final SourceBroker broker;
  private final SimRng rng;
  private final Map<Integer, Session> sessions = new HashMap<>();
  private final List<Fetch> waiting = new ArrayList<>();
  private int lastSessionId;

  SourceFetches(SourceCluster cluster, SourceBroker broker, SimRng rng) {
    this.cluster = cluster;
    this.broker = broker;
    this.rng = rng;
  }

  void evictSessions() {
    sessions.clear();
  }

  void completeAll() {
    List.copyOf(waiting).forEach(Fetch::complete);
  }

  void wake() {
    List.copyOf(waiting).forEach(Fetch::completeIfReady);
  }

  void handle(FetchRequestData request, short version, Consumer<ApiMessage> respond) {
    Session session =
        request.sessionEpoch() > 0 ? sessions.get(request.sessionId()) : open(request);
    if (session == null
        || (request.sessionEpoch() > 0 && request.sessionEpoch() != session.nextEpoch)) {
      Errors error =
          session == null ? Errors.FETCH_SESSION_ID_NOT_FOUND : Errors.INVALID_FETCH_SESSION_EPOCH;
      cluster.coverage.count(Coverage.Case.LOST_SESSIONS);
      respond.accept(new FetchResponseData().setErrorCode(error.code()));
      return;
    }
    session.nextEpoch = request.sessionEpoch() + 1;
    boolean byId = version >= FIRST_WITH_TOPIC_IDS;
    request
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(it ->
                    session.partitions.put(
                        new Target(byId ? "" : topic.topic(), topic.topicId(), it.partition()),
                        it)));
    request
        .forgottenTopicsData()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(index -> {
                  var target = new Target(byId ? "" : topic.topic(), topic.topicId(), index);
                  session.partitions.remove(target);
                  session.reported.remove(target);
                }));
    var fetch = new Fetch(request, session, respond);
    waiting.add(fetch);
    if (session.partitions.isEmpty()) {
      sessions.remove(session.id);
      session.id = 0;
    }
    if (session.partitions.isEmpty() || request.minBytes() <= 0 || request.maxWaitMs() <= 0) {
      fetch.complete();
    } else {
      cluster.scheduler.afterMs(request.maxWaitMs(), fetch::complete);
      fetch.completeIfReady();
    }
  }

  private Session open(FetchRequestData request) {
    sessions.remove(request.sessionId());
    var session = new Session();
    if (request.sessionEpoch() == 0 && cluster.profile.hasSessions()) {
      session.id = ++lastSessionId;
      sessions.put(session.id, session);
    }
    return session;
  }

  private SourceBroker.Lookup find(Target target, FetchPartition asked) {
    if (target.topicId().equals(Uuid.ZERO_UUID)) {
      return broker.find(
          target.name(), target.index(), asked.currentLeaderEpoch(), Permission.READ_TOPIC);
    }
    return broker.view().topics().values().stream()
        .filter(it -> it.topic().id.equals(target.topicId()))
        .findFirst()
        .map(it ->
            broker.find(
                it.topic().name, target.index(), asked.currentLeaderEpoch(), Permission.READ_TOPIC))
        .orElse(SourceBroker.Lookup.failed(Errors.UNKNOWN_TOPIC_ID));
  }

  private boolean isReady(Target target, FetchPartition asked, FetchRequestData request) {
    return find(target, asked)
        .log()
        .map(log ->
            isExceptional(check(log, asked)) || asked.fetchOffset() < visibleEnd(log, request))
        .orElse(true);
  }

  private static long visibleEnd(SourceLog log, FetchRequestData request) {
    return request.isolationLevel() == 0 ? log.highWatermark() : log.lastStable();
  }

  private static boolean isExceptional(PartitionData data) {
    return data.errorCode() != 0 || data.divergingEpoch().epoch() >= 0;
  }

  private static PartitionData failed(Errors error) {
    return new PartitionData().setErrorCode(error.code()).setHighWatermark(-1);
  }

  /** Returns the result for a partition, without its records. */
  private static PartitionData check(SourceLog log, FetchPartition asked) {
    var data =
        new PartitionData()
            .setHighWatermark(log.highWatermark())
            .setLastStableOffset(log.lastStable())
            .setLogStartOffset(log.start());
    if (asked.fetchOffset() < log.start()) {
      return failed(Errors.OFFSET_OUT_OF_RANGE);
    }
    if (asked.lastFetchedEpoch() >= 0) {
      Optional<SourceLog.EpochEnd> found = log.endOf(asked.lastFetchedEpoch());
      if (found.isEmpty()) {
        return failed(Errors.OFFSET_OUT_OF_RANGE);
      }
      if (found.get().epoch() < asked.lastFetchedEpoch()
          || found.get().end() < asked.fetchOffset()) {
        return data.setDivergingEpoch(
            new EpochEndOffset().setEpoch(found.get().epoch()).setEndOffset(found.get().end()));
      }
    }
    return asked.fetchOffset() > log.end() ? failed(Errors.OFFSET_OUT_OF_RANGE) : data;
  }

  /** The response has no partitions. It continues a session, but does not create one. */
  private FetchResponseData throttled(FetchRequestData request, Session session) {
    cluster.coverage.count(Coverage.Case.THROTTLED_FETCHES);
    boolean isIncremental = request.sessionEpoch() > 0;
    if (!isIncremental) {
      sessions.remove(session.id);
    }
    return new FetchResponseData()
        .setSessionId(isIncremental ? session.id : 0)
        .setThrottleTimeMs((int) rng.between(1, MAX_THROTTLE_MS));
  }

  private FetchResponseData response(FetchRequestData request, Session session) {
    var response = new FetchResponseData().setSessionId(session.id);
    int limit = Math.min(request.maxBytes(), cluster.profile.fetchMaxBytes());
    int used = 0;
    for (Target target : List.copyOf(session.partitions.keySet())) {
      FetchPartition asked = session.partitions.get(target);
      SourceBroker.Lookup found = find(target, asked);
      PartitionData data =
          found.log().map(log -> check(log, asked)).orElseGet(() -> failed(found.error()));
      ByteBuffer records =
          isExceptional(data)
              ? ByteBuffer.allocate(0)
              : read(
                  found.log().orElseThrow(),
                  asked,
                  request,
                  Math.clamp(asked.partitionMaxBytes(), 0, Math.max(0, limit - used)),
                  used == 0);
      used += records.remaining();
      if (request.isolationLevel() != 0 && records.hasRemaining()) {
        data.setAbortedTransactions(abortedFrom(found.log().orElseThrow(), asked.fetchOffset()));
      }
      List<Long> offsets = List.of(data.highWatermark(), data.logStartOffset());
      boolean hasChanged = !offsets.equals(session.reported.put(target, offsets));
      if (records.hasRemaining()) {
        session.partitions.put(
            target, session.partitions.remove(target)); // it is read last next time
      }
      if (hasChanged || records.hasRemaining() || isExceptional(data)) {
        data.setPartitionIndex(target.index()).setRecords(MemoryRecords.readableRecords(records));
        response
            .responses()
            .add(
                new FetchableTopicResponse()
                    .setTopic(target.name())
                    .setTopicId(target.topicId())
                    .setPartitions(List.of(data)));
      }
    }
    return response;
  }

  /** The transaction index loses an entry when compaction has removed all of its batches. */
  private static List<AbortedTransaction> abortedFrom(SourceLog log, long offset) {
    return log.transactions().aborted().stream()
        .filter(it -> it.marker().end() > offset)
        .filter(it ->
            it.marker().end() > log.cleanedEnd
                || it.batches().stream().anyMatch(batch -> log.stored().containsKey(batch.end())))
        .map(it ->
            new AbortedTransaction()
                .setProducerId(it.marker().writer().id())
                .setFirstOffset(it.batches().getFirst().base()))
        .toList();
  }

  private ByteBuffer read(
      SourceLog log,
      FetchPartition asked,
      FetchRequestData request,
      int maxBytes,
      boolean isFirst) {
    var out = new ByteArrayOutputStream();
    if (asked.fetchOffset() < log.end() && log.stored().higherKey(asked.fetchOffset()) == null) {
      cluster.coverage.count(Coverage.Case.FETCHES_IN_END_GAPS);
    }
    for (SourceLog.Stored each : log.stored().tailMap(asked.fetchOffset(), false).values()) {
      byte[] bytes = each.bytes().array().clone();
      int room =
          isFirst && out.size() == 0 ? Math.max(maxBytes, bytes.length) : maxBytes - out.size();
      if (each.batch().end() > visibleEnd(log, request) || room <= 0) {
        break;
      }
      if (log.corrupt && rng.below(3) == 0) {
        bytes[(int) rng.between(BatchFormat.COVERED_FROM, bytes.length - 1)] ^= 0x10;
        log.servedCorrupt = true;
      }
      if (room < bytes.length) {
        cluster.coverage.count(Coverage.Case.CUT_BATCHES);
        // Kafka omits a first batch that does not fit.
        out.write(bytes, 0, out.size() == 0 ? 0 : room);
        break;
      }
      out.writeBytes(bytes);
      log.servedEnd = Math.max(log.servedEnd, each.batch().end());
    }
    return ByteBuffer.wrap(out.toByteArray());
  }
}
