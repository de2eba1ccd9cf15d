package io.dure.sim.combined;

import static io.dure.config.Feature.DURE_VERSION;
import static io.dure.config.Feature.LOWEST_DURE_VERSION;
import static io.dure.sim.combined.Feature.BACKUPS;
import static io.dure.sim.combined.Feature.COMPACTION;
import static io.dure.sim.combined.Feature.MIRRORS;
import static io.dure.sim.combined.Feature.QUEUES;
import static io.dure.sim.combined.Feature.TIERING;
import static io.dure.sim.combined.Feature.TRANSACTIONS;

import io.dure.config.NetworkKeys;
import io.dure.config.StorageKeys;
import io.dure.sim.SimRng;
import io.dure.sim.backup.BackupProfile;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.queue.QueueProfile;
import io.dure.sim.store.FaultyStore;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The features, moves and settings of one run.
 *
 * @param compacted the topics that are compacted. With tiering, all others are tiered
 * @param hasSmallCache whether a broker can keep only a few chunks that it has read from the store.
 *     It then serves them too slowly for a standby to catch up
 * @param initialLevel the {@code dure.version} of the clusters until it is finalized
 */
record Profile(
    Set<Feature> features,
    List<Move> moves,
    List<String> compacted,
    QueueProfile queue,
    BackupProfile backup,
    boolean hasSmallCache,
    int initialLevel) {
  /** The input of all applications. */
  static final String JOBS = QueueProfile.TOPIC;

  /** The output of the {@link Processor}. */
  static final String RESULTS = "results";

  static final String DEAD_LETTERS = QueueProfile.DEAD_LETTER_TOPIC;

  static final Map<String, String> TIERED =
      Map.of("remote.storage.enable", "true", "local.retention.ms", "100");

  static Profile pick(SimRng rng) {
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    for (Feature feature : Feature.values()) {
      if (rng.chance(feature == QUEUES ? 750 : 600)) {
        features.add(feature);
      }
    }
    if (features.contains(TIERING)) {
      features.add(BACKUPS);
    }
    List<String> compacted = List.of();
    if (features.contains(COMPACTION)) {
      compacted = List.of(rng.below(3) == 0 ? JOBS : RESULTS);
    }
    var backup =
        new BackupProfile(
            rng.pick(List.of(300L, 600L)),
            1_500,
            300,
            rng.pick(List.of(1_000, 4_000)),
            rng.pick(List.of(600, 2_000)),
            0,
            new FaultyStore.Faults(
                rng.pick(List.of(0, 0, 5)), 0, 0, 0, rng.pick(List.of(2L, 10L)), 0));
    boolean hasRemoteJobs = features.contains(TIERING) && !compacted.contains(JOBS);
    QueueProfile queue = pickQueue(rng, features.contains(TRANSACTIONS), compacted.contains(JOBS));
    List<Move> moves = pickMoves(rng, features, hasRemoteJobs);
    return new Profile(
        features,
        moves,
        compacted,
        queue,
        backup,
        rng.chance(queue.breaksDeadLetters() ? 900 : 100) && !features.contains(MIRRORS),
        moves.contains(Move.FINALIZATION) ? LOWEST_DURE_VERSION : DURE_VERSION.max());
  }

  /** Returns whether the clusters have all kinds of faults, rather than only crashes. */
  boolean hasFaults() {
    return moves.contains(Move.FAULTS);
  }

  private static List<Move> pickMoves(SimRng rng, Set<Feature> features, boolean hasRemoteJobs) {
    List<Move> moves = new ArrayList<>();
    for (Move move :
        List.of(Move.CRASH, Move.FAULTS, Move.FINALIZATION, Move.REASSIGNMENT, Move.UNDELETION)) {
      if (rng.chance(400)) {
        moves.add(move);
      }
    }
    if (features.contains(QUEUES) && hasRemoteJobs && rng.chance(500)) {
      moves.add(Move.OUTAGE);
    }
    if (features.contains(BACKUPS) && rng.chance(600)) {
      moves.add(Move.RESTORE);
    }
    if (features.contains(MIRRORS)) {
      List<Move> switches = List.of(Move.PROMOTION, Move.FAILOVER);
      moves.addAll(rng.chance(200) ? switches : List.of(rng.pick(switches)));
    }
    List<Move> shuffled = new ArrayList<>();
    moves.forEach(it -> shuffled.add(rng.below(shuffled.size() + 1), it));
    return shuffled;
  }

  /** A compacted topic cannot have delivery times. */
  private static QueueProfile pickQueue(SimRng rng, boolean hasTransactions, boolean isCompacted) {
    return new QueueProfile(
        rng.pick(List.of(1, 1, 2)),
        /* workersPerPartition= */ 1 + rng.below(2),
        /* keyOrder= */ rng.chance(500),
        /* lockMs= */ 1_000,
        /* deliveryLimit= */ 3,
        /* isLimitFinal= */ true,
        /* maxLocks= */ 100,
        /* retryDelayMs= */ rng.pick(List.of(0L, 100L, 1_000L)),
        /* readCommitted= */ true,
        /* hasDeadLetters= */ true,
        /* copiesRecord= */ true,
        /* breaksDeadLetters= */ rng.chance(300),
        /* deliversLater= */ !isCompacted && rng.chance(850),
        hasTransactions,
        /* hasBacklog= */ rng.chance(300),
        /* redrives= */ rng.chance(500),
        /* deletesRecords= */ false,
        /* maxSkewMs= */ 0);
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  List<String> topics() {
    return has(QUEUES) ? List.of(JOBS, RESULTS, DEAD_LETTERS) : List.of(JOBS, RESULTS);
  }

  List<Partition> partitionsOf(String topic) {
    int count = topic.equals(DEAD_LETTERS) ? 1 : queue.partitions();
    return IntStream.range(0, count).mapToObj(i -> new Partition(topic, i)).toList();
  }

  List<Partition> partitions() {
    return topics().stream().flatMap(it -> partitionsOf(it).stream()).toList();
  }

  List<String> tiered() {
    return topics().stream().filter(it -> has(TIERING) && !compacted.contains(it)).toList();
  }

  Map<String, String> settingsOf(String topic) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("retention.ms", "-1"); // some records are years old
    if (compacted.contains(topic)) {
      settings.put("cleanup.policy", "compact");
      settings.put("min.cleanable.dirty.ratio", "0.2");
    }
    if (tiered().contains(topic)) {
      settings.putAll(TIERED);
    }
    if (topic.equals(JOBS)) {
      settings.put("share.deliver.later.enable", Boolean.toString(queue.deliversLater()));
    } else if (topic.equals(DEAD_LETTERS)) {
      settings.put(Operator.ACCEPTS_DEAD_LETTERS, "true");
    }
    return settings;
  }

  /** Returns the startup settings of the brokers. */
  Map<String, String> brokerSettings() {
    Map<String, String> settings = new TreeMap<>();
    if (has(Feature.PERMISSIONS)) {
      settings.putAll(CompleteBrokers.AUTHORIZER);
    }
    settings.put("restore.window.ms", "86400000");
    if (has(BACKUPS)) {
      settings.putAll(backup.settings());
    }
    settings.put("log.segment.bytes", Integer.toString(backup.segmentBytes()));
    settings.put(StorageKeys.RETENTION_CHECK_MS.key(), "200");
    settings.put(StorageKeys.COMPACTION_CHECK_MS.key(), "200");
    settings.put("group.share.min.record.lock.duration.ms", Integer.toString(queue.lockMs()));
    settings.put("group.share.record.lock.duration.ms", Integer.toString(queue.lockMs()));
    settings.put("group.streams.initial.rebalance.delay.ms", "0");
    settings.put(NetworkKeys.QUOTA_SAMPLES.key(), "1");
    return settings;
  }
}
