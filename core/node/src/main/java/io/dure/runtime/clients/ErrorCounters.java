package io.dure.runtime.clients;

import io.dure.rpc.ClientStatus.Failure;
import io.dure.wire.ClientActivity;
import io.dure.wire.WireError;

/** The occurrences of one error for one client. Thread-safe. */
final class ErrorCounters {
  /**
   * The time after which an unknown topic is no longer routine. Topics are often created late, and
   * a Java producer keeps asking for a deleted one for five minutes.
   */
  private static final long UNKNOWN_TOPIC_MS = 360_000;

  private final WireError error;
  private final Meter meter;
  private volatile String api = "";
  private volatile String topic = "";
  private volatile long sinceMs;
  private volatile long totalBefore;
  private volatile long lastMs;

  ErrorCounters(WireError error, long nowMs) {
    this.error = error;
    this.meter = new Meter(1, nowMs);
    this.sinceMs = nowMs;
    this.lastMs = nowMs;
  }

  void add(String failedApi, String failedTopic, long nowMs) {
    if (nowMs - lastMs >= Failure.QUIET_MS) {
      sinceMs = nowMs;
      totalBefore = meter.total(0);
    }
    lastMs = nowMs;
    // Metadata requests often fail along with the writes, but do not tell the topic.
    if (!failedTopic.isEmpty() || topic.isEmpty() || sinceMs == nowMs) {
      api = failedApi;
      topic = ClientActivity.shorten(failedTopic);
    }
    meter.advance(nowMs);
    meter.add(0, 1);
  }

  boolean isFailing(long nowMs) {
    return nowMs - lastMs < Failure.QUIET_MS && !isRoutine();
  }

  /** The problems of the cluster itself are routine here, because they have their own findings. */
  private boolean isRoutine() {
    return switch (error) {
      case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID -> lastMs - sinceMs < UNKNOWN_TOPIC_MS;
      // Leaders and coordinators move
      case NOT_LEADER_OR_FOLLOWER,
          LEADER_NOT_AVAILABLE,
          FENCED_LEADER_EPOCH,
          UNKNOWN_LEADER_EPOCH,
          OFFSET_NOT_AVAILABLE,
          NOT_CONTROLLER,
          NOT_COORDINATOR,
          COORDINATOR_NOT_AVAILABLE,
          COORDINATOR_LOAD_IN_PROGRESS,
          REBOOTSTRAP_REQUIRED,
          FENCED_STATE_EPOCH ->
          true;
      // Groups rebalance, and sessions and transactions end
      case REBALANCE_IN_PROGRESS,
          MEMBER_ID_REQUIRED,
          UNKNOWN_MEMBER_ID,
          ILLEGAL_GENERATION,
          FENCED_MEMBER_EPOCH,
          STALE_MEMBER_EPOCH,
          FETCH_SESSION_ID_NOT_FOUND,
          INVALID_FETCH_SESSION_EPOCH,
          FETCH_SESSION_TOPIC_ID_ERROR,
          SHARE_SESSION_NOT_FOUND,
          INVALID_SHARE_SESSION_EPOCH,
          INVALID_RECORD_STATE,
          UNKNOWN_SUBSCRIPTION_ID,
          CONCURRENT_TRANSACTIONS,
          UNSTABLE_OFFSET_COMMIT,
          OPERATION_NOT_ATTEMPTED ->
          true;
      // Clients repeat these requests from another offset or sequence number
      case OFFSET_OUT_OF_RANGE,
          OUT_OF_ORDER_SEQUENCE_NUMBER,
          DUPLICATE_SEQUENCE_NUMBER,
          UNKNOWN_PRODUCER_ID ->
          true;
      // The cluster is degraded, or a quota applies
      case REQUEST_TIMED_OUT,
          NOT_ENOUGH_REPLICAS,
          NOT_ENOUGH_REPLICAS_AFTER_APPEND,
          KAFKA_STORAGE_ERROR,
          BROKER_NOT_AVAILABLE,
          REPLICA_NOT_AVAILABLE,
          NETWORK_EXCEPTION,
          THROTTLING_QUOTA_EXCEEDED ->
          true;
      // Tools learn the state of the cluster from these
      case TOPIC_ALREADY_EXISTS,
          GROUP_ID_NOT_FOUND,
          RESOURCE_NOT_FOUND,
          ELECTION_NOT_NEEDED,
          TRANSACTIONAL_ID_NOT_FOUND,
          NO_REASSIGNMENT_IN_PROGRESS,
          SECURITY_DISABLED,
          PREFERRED_LEADER_NOT_AVAILABLE ->
          true;
      default -> false;
    };
  }

  Failure report(Now now) {
    return new Failure(
        error.name(),
        api,
        topic,
        isRoutine(),
        meter.count(0, now.ms()),
        meter.total(0) - totalBefore,
        now.toWallMs(sinceMs),
        now.toWallMs(lastMs));
  }
}
