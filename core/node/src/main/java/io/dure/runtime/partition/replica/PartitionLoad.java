package io.dure.runtime.partition.replica;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.model.LoadReport;
import java.util.List;
import java.util.Optional;

/**
 * The size and traffic of one replica, and the values last reported to the controller. Followers
 * also measure the write rate, so that a new leader has it immediately. Times are multiples of a
 * round, the usual interval between two measurements, which is 10 s. Accessed only from the
 * partition's event loop.
 *
 * <p>Followers see no fetches, so the controller keeps a fetch rate until the new leader has
 * measured for as long.
 */
public final class PartitionLoad {
  private static final int WRITE_WINDOW_ROUNDS = 6;
  private static final int FETCH_WINDOW_ROUNDS = 30;
  private static final int LEADER_KEPT_ROUNDS = 360;

  /** Writes that pause for this long are not steady. */
  private static final int PAUSE_ROUNDS = 3;

  private static final double MIN_SIZE_CHANGE = 0.02;
  private static final double MIN_RATE_CHANGE = 0.05;

  /** Smaller changes of a size or a rate are not reported. */
  private static final int MIN_CHANGE_BYTES = 1 << 10;

  private static final long NEVER = -1;

  /** What the replica does for its partition. */
  public enum Duty {
    LEADER,
    FOLLOWER,
    LEARNER
  }

  private long writtenBytes;
  private long lastMeasuredMs = NEVER;
  private float bytesPerSecond;
  private float fetchedBytesPerSecond;
  private int measuredMs;
  private int fetchWindowMs;
  private int writingMs;
  private int pausedMs;
  private int leaderKeptMs;
  private List<NodeId> replicas = List.of();

  private boolean isLearner;
  private boolean isReportDue = true;
  private float reportedBytes;
  private float reportedBytesPerSecond;
  private float reportedFetchedBytesPerSecond;

  /** Counts bytes written to the log, as leader or follower. */
  public void recordWrite(int bytes) {
    writtenBytes += bytes;
  }

  /**
   * Updates the averages with the bytes since the last call. The writes of a learner are a move,
   * and the fetches from a follower do not depend on the leader, so neither counts.
   *
   * @param assigned the partition's replicas, in order of preference
   */
  public void measure(
      long nowMs, long roundMs, Duty duty, long fetchedBytes, List<NodeId> assigned) {
    int windowMs = (int) (FETCH_WINDOW_ROUNDS * roundMs);
    if (lastMeasuredMs == NEVER || duty == Duty.LEARNER) {
      measuredMs = 0;
    } else if (nowMs > lastMeasuredMs) {
      int passedMs = (int) Math.min(nowMs - lastMeasuredMs, windowMs);
      measuredMs = Math.min(measuredMs + passedMs, windowMs);
      leaderKeptMs = Math.max(0, leaderKeptMs - passedMs);
      measureWrites(passedMs, roundMs);
      measureFetches(passedMs, duty == Duty.LEADER ? windowMs : 0, fetchedBytes);
    }
    // An earlier change cannot be one for traffic.
    if (measuredMs == windowMs
        && !assigned.getFirst().equals(replicas.getFirst())
        && replicas.containsAll(assigned)) {
      leaderKeptMs = (int) (LEADER_KEPT_ROUNDS * roundMs);
      isReportDue = true;
    }
    replicas = assigned;
    isLearner = duty == Duty.LEARNER;
    lastMeasuredMs = nowMs;
    writtenBytes = 0;
  }

  private void measureWrites(int passedMs, long roundMs) {
    long windowMs = WRITE_WINDOW_ROUNDS * roundMs;
    bytesPerSecond =
        average(bytesPerSecond, writtenBytes, passedMs, Math.min(measuredMs, windowMs));
    boolean wasSteady = writingMs == windowMs;
    pausedMs = writtenBytes > 0 ? 0 : (int) Math.min(pausedMs + passedMs, windowMs);
    writingMs =
        pausedMs >= PAUSE_ROUNDS * roundMs ? 0 : (int) Math.min(writingMs + passedMs, windowMs);
    isReportDue |= wasSteady != (writingMs == windowMs);
  }

  private void measureFetches(int passedMs, int windowMs, long fetchedBytes) {
    int beforeMs = fetchWindowMs;
    fetchWindowMs = Math.min(beforeMs + passedMs, windowMs);
    fetchedBytesPerSecond = average(fetchedBytesPerSecond, fetchedBytes, passedMs, fetchWindowMs);
    isReportDue |= fetchWindowMs > beforeMs && (beforeMs == 0 || fetchWindowMs == windowMs);
  }

  /** While the window grows, this is the simple mean, which does not begin too low. */
  private static float average(float before, long bytes, int passedMs, long windowMs) {
    float share = (float) passedMs / Math.max(passedMs, windowMs);
    return (1 - share) * before + share * 1000f * bytes / passedMs;
  }

  /**
   * Returns what the controller should learn now.
   *
   * @param repeats whether unchanged values are reported too
   */
  public Optional<LoadReport> takeReport(
      PartitionId id, long bytes, long roundMs, boolean repeats) {
    boolean leads = fetchWindowMs > 0;
    boolean hasChanged =
        differs((double) bytes, reportedBytes, MIN_SIZE_CHANGE)
            || differs(bytesPerSecond, reportedBytesPerSecond, MIN_RATE_CHANGE)
            || differs(fetchedBytesPerSecond, reportedFetchedBytesPerSecond, MIN_RATE_CHANGE);
    boolean isDue =
        (leads || isLearner) ? repeats || isReportDue || hasChanged : repeats && leaderKeptMs > 0;
    if (!isDue) {
      return Optional.empty();
    }
    isReportDue = false;
    reportedBytes = (float) bytes;
    reportedBytesPerSecond = bytesPerSecond;
    reportedFetchedBytesPerSecond = fetchedBytesPerSecond;
    return Optional.of(
        new LoadReport(
            id,
            bytes,
            (long) bytesPerSecond,
            (long) fetchedBytesPerSecond,
            fetchWindowMs,
            writingMs == WRITE_WINDOW_ROUNDS * roundMs,
            leaderKeptMs));
  }

  private static boolean differs(double now, double reported, double share) {
    return Math.abs(now - reported) > Math.max(MIN_CHANGE_BYTES, reported * share);
  }
}
