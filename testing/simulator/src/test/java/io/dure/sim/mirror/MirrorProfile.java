package io.dure.sim.mirror;

import io.dure.mirror.core.MirrorTiming;
import io.dure.sim.SimRng;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The source, its faults and the operator's plan in one run.
 *
 * @param fetchMaxBytes the source's limit for the records in one response
 * @param messageFaults the messages per thousand to and from the source that fail or are slow
 * @param maxStaleMs the maximum time until a source broker learns of a change
 * @param outruns whether the source deletes records regardless of the copy's progress
 * @param endsWithFailover whether the last switch is a failover rather than a promotion
 * @param lastSwitchMs the time from the start of the faults at which it is first requested
 */
record MirrorProfile(
    Release release,
    int sourceBrokers,
    boolean hasSessions,
    boolean hasAcls,
    int fetchMaxBytes,
    int messageFaults,
    int maxStaleMs,
    boolean truncates,
    boolean recreates,
    boolean outruns,
    boolean corrupts,
    boolean endsWithFailover,
    long lastSwitchMs,
    Set<Misbehavior> misbehaviors) {

  static final MirrorTiming TIMING = new MirrorTiming(150, 400, 30, 100, 1_000, 200);

  /** The software that the source runs. */
  enum Release {
    KAFKA_4,
    /** Topics have IDs, but Fetch identifies them by name. */
    KAFKA_2_8,
    /** Kafka 2.8 with an earlier {@code inter.broker.protocol.version}. */
    KAFKA_2_8_WITHOUT_IDS;

    boolean hasTopicIds() {
      return this != KAFKA_2_8_WITHOUT_IDS;
    }

    int maxVersion(ApiKeys api) {
      if (this == KAFKA_4) {
        return api.latestVersion(false);
      }
      return switch (api) {
        case FETCH -> 12;
        case METADATA -> 11;
        case OFFSET_FETCH -> 7;
        case LIST_OFFSETS -> 6;
        case OFFSET_FOR_LEADER_EPOCH, DESCRIBE_CONFIGS, LIST_GROUPS -> 4;
        case FIND_COORDINATOR -> 3;
        case DESCRIBE_ACLS -> 2;
        case DESCRIBE_PRODUCERS -> 0;
        default -> -1;
      };
    }
  }

  static MirrorProfile pick(SimRng rng) {
    Release release =
        rng.below(2) == 0
            ? Release.KAFKA_4
            : rng.pick(
                List.of(Release.KAFKA_2_8, Release.KAFKA_2_8, Release.KAFKA_2_8_WITHOUT_IDS));
    return new MirrorProfile(
        release,
        rng.pick(List.of(1, 2, 3, 3)),
        rng.below(5) > 0,
        rng.below(2) == 0,
        rng.pick(List.of(300, 1_000, 1 << 20)),
        rng.pick(List.of(0, 5, 30)),
        rng.pick(List.of(2, 30, 300)),
        rng.below(2) == 0,
        release.hasTopicIds() && rng.below(2) == 0,
        rng.below(2) == 0,
        rng.below(4) == 0,
        rng.below(3) == 0,
        rng.between(3_000, 9_000),
        Misbehavior.pick(rng));
  }

  boolean has(Misbehavior misbehavior) {
    return misbehaviors.contains(misbehavior);
  }
}
