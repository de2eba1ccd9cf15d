package io.dure.sim.backup;

import io.dure.backup.MemoryBuckets;
import io.dure.log.format.LogRecord;
import io.dure.model.RestoreOptions;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.store.StoreContents;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * One run with two clusters. In the first, the applications run during the faults, and every
 * restore point is checked. The second is restored from one of these points during faults of its
 * own, and the applications then finish there.
 *
 * <p>An exactly-once application repartitions and counts keys, and another copies records at least
 * once. Other topics are created, expanded, excluded, deleted and purged. Some have {@code
 * retention.bytes}, with or without tiering, and records whose sizes differ a thousandfold.
 * Requests to the store fail, stall, lose their responses or take effect late. In most runs, each
 * request also takes a time that grows with its size, so the requests of concurrent tasks
 * interleave. These invariants are checked:
 *
 * <ul>
 *   <li>A point is stored: The point has the committed records and whole transactions. Its outputs
 *       and state match its group offsets.
 *   <li>A chunk is stored or deleted, or a remote range changes: Every offset of a point or a range
 *       is readable. A chunk can therefore be replaced, but not lost.
 *   <li>The status is read: It reports only the offsets of lost objects as damage, and only lost
 *       points as missing.
 *   <li>A log start offset moves: The newest batches that add up to {@code retention.bytes} remain,
 *       in tiered and untiered topics alike. Every measured size is exact.
 *   <li>After the faults: A new point is stored. Expired objects, purged topics, pins and memory
 *       are released. Records that compaction, retention or DeleteRecords have removed leave the
 *       store.
 *   <li>A random point is restored into a new cluster with faults: No topic is available early,
 *       offsets are equal, and the applications finish with exact counts.
 * </ul>
 *
 * <p>Some runs also restore one topic beside the live one, or have these events:
 *
 * <ul>
 *   <li>The store rejects deletions for a time: Points continue, and the expiry catches up.
 *   <li>An object is lost, truncated or altered: The status reports it. After it is put back,
 *       uploaded again or accepted, all other records are readable, and the damage leaves the
 *       status.
 *   <li>The store is unmounted, or chunks and points are absent, for a millisecond or for many
 *       intervals: No record is lost, no second backup begins, and the status recovers without an
 *       operator.
 *   <li>A copy of the cluster stores its claim: No further point is stored until {@code
 *       --take-over}.
 *   <li>The cluster begins at an earlier {@code dure.version}, and may be finalized: Until then,
 *       the metadata has nothing that the earlier release cannot read.
 * </ul>
 *
 * <p>One cluster in ten has damaged and stalled disks, long network partitions, and the invariants
 * of {@code nodes}. Scripted tests cover unclean elections, copied clusters and the limit of the
 * commit hold.
 *
 * <p>The level omits S3, ACLs, quotas, restores across gaps, group membership, fetch requests,
 * queue deliveries and clock skew.
 */
final class BackupWorld {
  /** Few points are completed while nodes fail, so for this long only the backup has faults. */
  private static final long STABLE_MS = 900;

  private static final long FAULTS_MS = 2_000;
  private static final long RESTORE_FAULTS_MS = 1_200;
  private static final long NEVER_MS = 1_000_000_000;

  private final Trace.Sink sink;
  private final SimRng rng;
  private final BackupProfile profile;
  private final List<Deployment> sites = new ArrayList<>();
  private final Deployment source;
  private Optional<StoredPoint> chosen = Optional.empty();
  private Optional<RestoreRun> topicRestore = Optional.empty();
  private int candidates;

  BackupWorld(long seed, Trace.Sink sink) {
    this.sink = sink;
    rng = new SimRng(seed ^ 0xBAC0B5L);
    profile = BackupProfile.pick(rng);
    source = deploy(newCluster(seed), new MemoryBuckets());
  }

  private Deployment deploy(FaultyCluster cluster, MemoryBuckets objects) {
    var site = new Deployment(cluster, new StoreContents(objects), profile, rng.split(), sink);
    sites.add(site);
    return site;
  }

  private FaultyCluster newCluster(long seed) {
    var cluster = new FaultyCluster(seed, sink, Map.of());
    if (rng.below(10) > 0) {
      cluster.skipReplicaChecks();
    }
    return cluster;
  }

  Simulation.Stats run() {
    try {
      return runSource();
    } finally {
      sites.forEach(it -> it.store.close());
    }
  }

  private Simulation.Stats runSource() {
    source.log(profile::toString);
    var rules = new PointRules(source, this::onPoint);
    if (rng.below(4) == 0) {
      source.postponeFinalization(rng.pick(List.of(STABLE_MS, STABLE_MS + FAULTS_MS, NEVER_MS)));
    }
    source.start();
    Applications.createTopics(source);
    var applications = new Applications(source);
    var sideTopics = new SideTopics(source);
    applications.start();
    sideTopics.start();
    source.beginBackupFaults();
    boolean restoresTopic = rng.below(3) == 0;
    List<Incident> incidents = incidents(rules, restoresTopic);
    incidents.forEach(it -> it.begin(STABLE_MS + FAULTS_MS));
    source.scheduler.runForMs(STABLE_MS);
    if (restoresTopic) {
      source.scheduler.afterMs(
          rng.between(0, FAULTS_MS),
          () ->
              rules
                  .newest()
                  .filter(it -> it.point().omissions().isEmpty())
                  .ifPresent(this::restoreTopic));
    }
    source.cluster.runFaults(FAULTS_MS, () -> {});
    var erasure = new Erasure(source);
    source.scheduler.runForMs(STABLE_MS);
    source.endBackupFaults();
    sideTopics.stop();
    applications.stopInput();
    incidents.forEach(Incident::finish);
    StoredPoint first = rules.awaitNewPoint();
    finish(source, applications, (_, _) -> 0L);
    if (topicRestore.isPresent() && source.image().backup().restore().isPresent()) {
      topicRestore.get().awaitOrCancel();
    }
    StoredPoint point = chosen.orElseThrow();
    if (profile.retentionMs() < STABLE_MS) {
      // The first point after the faults begins new series for other reasons than erasure.
      erasure = new Erasure(source);
    }
    rules.awaitCleanup(first);
    erasure.await();
    incidents.forEach(Incident::checkAfterExpiry);
    source.sizes.checkStarts();
    return source
        .stats(
            Map.of(
                "points", rules.stored(),
                "chunks deleted", rules.deletedChunks(),
                "commits", applications.commits(),
                "topics restored", topicRestore.stream().filter(RestoreRun::isFinished).count()))
        .plus(restoreCluster(point));
  }

  /** A restore would stop at a lost object. */
  private List<Incident> incidents(PointRules rules, boolean restoresTopic) {
    List<Incident> incidents = new ArrayList<>();
    if (rng.below(6) == 0) {
      incidents.add(new RetentionLock(source, rules));
    }
    if (rng.below(6) == 0) {
      incidents.add(new RivalClaim(source));
    } else if (!restoresTopic && rng.below(2) == 0) {
      incidents.add(new LostObject(source, rules));
    } else if (!restoresTopic) {
      incidents.add(new Disappearance(source, rules));
    }
    return incidents;
  }

  private void onPoint(StoredPoint point) {
    topicRestore.ifPresent(it -> it.checkOwnPoint(point));
    if (point.topic(Applications.COPIES).isPresent() && point.point().omissions().isEmpty()) {
      PointRules.checkApplications(source, point);
      if (rng.below(++candidates) == 0) {
        chosen = Optional.of(point.copy());
      }
    }
  }

  private void restoreTopic(StoredPoint point) {
    String name = rng.pick(List.of(Applications.REPARTITION, Applications.CHANGELOG));
    var options = RestoreOptions.of(List.of(name)).as("copy").withoutGroups();
    topicRestore = Optional.of(new RestoreRun(source, point.copy(), options));
    topicRestore.get().start(point::exists);
  }

  private Simulation.Stats restoreCluster(StoredPoint point) {
    source.log(() -> "a new cluster is restored from " + point.point());
    var target = deploy(clusterFor(point), point.copy().objects());
    target.scheduler.runForMs(source.scheduler.nowMs());
    var restore = new RestoreRun(target, point, RestoreOptions.CLUSTER);
    var rules = new PointRules(target, restore::checkOwnPoint);
    target.start();
    target.beginBackupFaults();
    restore.start(() -> true);
    target.scheduler.runForMs(rng.between(0, 100));
    target.cluster.runFaults(RESTORE_FAULTS_MS, target::endBackupFaults);
    target.await("the restore finishes", restore::isFinished);
    restore.checkLeaders();
    var applications = new Applications(target);
    applications.start();
    target.scheduler.runForMs(200);
    applications.stopInput();
    finish(target, applications, (topic, i) -> point.range(topic, i).end());
    restore.checkProducerIds();
    rules.awaitNewPoint();
    target.await("no pin or memory is left", () -> PointRules.isReleased(target.brokers));
    return target.stats(Map.of("points", rules.stored()));
  }

  /** A cluster whose disks are damaged would lose the topics that have too few replicas. */
  private FaultyCluster clusterFor(StoredPoint point) {
    while (true) {
      var cluster = newCluster(rng.nextLong());
      if (point.point().topics().stream()
          .allMatch(it ->
              it.replicationFactor() < 0 || it.replicationFactor() >= cluster.minReplicas())) {
        return cluster;
      }
    }
  }

  /**
   * Runs the applications to their end, and checks their results.
   *
   * @param restoredEnds the offsets below which the history of a partition is that of the source
   */
  private void finish(
      Deployment site, Applications applications, BiFunction<String, Integer, Long> restoredEnds) {
    Supplier<ApplicationState> state =
        () ->
            new ApplicationState(
                (topic, i) -> {
                  long end = restoredEnds.apply(topic, i);
                  List<LogRecord> all =
                      new ArrayList<>(source.committed(source.partition(topic, i)).visible(0, end));
                  all.addAll(site.committed(site.partition(topic, i)).visible(end, Long.MAX_VALUE));
                  return all;
                },
                i ->
                    site.committed(site.partition(Applications.CHANGELOG, i)).state(Long.MAX_VALUE),
                RestoreRun.offsets(site));
    site.await(
        "the applications finish",
        () -> {
          site.scheduler.runForMs(100);
          return hasNoOpenTransaction(site) && state.get().isFinished();
        });
    applications.stop();
    state.get().check("the end of the run");
  }

  private static boolean hasNoOpenTransaction(Deployment site) {
    return site.image().topics().stream()
        .flatMap(it -> it.partitions().stream())
        .map(it -> site.committed(it.id()))
        .allMatch(it -> it.lastStable() == it.end());
  }
}
