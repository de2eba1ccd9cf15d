package io.dure.sim.combined;

import static io.dure.config.Feature.DURE_VERSION;

import io.dure.backup.format.RestorePoint;
import io.dure.mirror.link.SourceLink;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.node.FaultyCluster;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One run in which producers register schemas and write records with their IDs, while they move to
 * other clusters by restores, promotions and failovers. {@link SchemaUsers} has the invariants.
 *
 * <p>Two copies of the same history skip to random IDs, which could coincide. A second move
 * therefore waits until the copy has an ID that the second cluster has assigned.
 */
public final class SchemasWorld {
  private static final List<Move> MOVES = List.of(Move.RESTORE, Move.PROMOTION, Move.FAILOVER);
  private static final List<String> EVENTS =
      List.of(
          "restores",
          "promotions",
          "failovers",
          SchemaUsers.LOST,
          SchemaUsers.UNREADABLE,
          SchemaUsers.NO_TOPIC);

  private final Run run;
  private final SchemaUsers users;
  private final SortedMap<String, Long> counts = new TreeMap<>();
  private Site site;
  private int sites;

  private SchemasWorld(long seed, Trace.Sink sink) {
    run = Run.of(seed, sink, SchemasWorld::profile);
    users = new SchemaUsers(run, this::count);
    site = newSite(Optional.empty());
  }

  private static Profile profile(SimRng rng) {
    Profile drawn = Profile.pick(rng);
    return new Profile(
        EnumSet.of(Feature.BACKUPS, Feature.MIRRORS),
        rng.chance(300) ? List.of(Move.FAULTS) : List.of(),
        List.of(),
        drawn.queue(),
        drawn.backup(),
        false,
        DURE_VERSION.max());
  }

  public static Simulation.Stats run(long seed, Trace.Sink sink) {
    return new SchemasWorld(seed, sink).run();
  }

  private void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }

  private Site newSite(Optional<Site> source) {
    long seed = run.rng().nextLong();
    FaultyCluster cluster =
        run.profile().hasFaults()
            ? new FaultyCluster(run.scheduler(), seed, run.sink(), OptionalInt.empty())
            : FaultyCluster.calm(run.scheduler(), seed, run.sink(), run.rng().chance(700) ? 3 : 1);
    cluster.skipReplicaChecks();
    var next = new Site(run, String.valueOf((char) ('A' + sites++)), cluster, source);
    // The leaders note their ends so far apart that a schema and its record fit in between.
    next.brokers.setDispatch((_, request, send) ->
        run.scheduler()
            .afterMs(
                request instanceof BackupRequest.ReadEnds ? next.rng.between(0, 150) : 0, send));
    return next;
  }

  private Simulation.Stats run() {
    site.start();
    new Operator(run, site).setUp();
    for (int left = 1 + run.rng().below(2); left > 0; left--) {
      Move move = run.rng().pick(MOVES);
      Site target = newSite(Optional.of(site));
      if (move == Move.RESTORE) {
        restore(target);
      } else {
        switchTo(target, move == Move.FAILOVER);
      }
      count(move.name().toLowerCase(Locale.ROOT) + "s");
      site = target;
      site.awaitHealthy();
      users.arrive(site, move);
      use();
      users.stop();
      users.readAll(site, false);
    }
    return new Simulation.Stats(
            run.scheduler().steps(), users.written(), 0, 0, run.scheduler().nowMs(), counts)
        .including(EVENTS);
  }

  private void use() {
    long before = users.written();
    users.start(site);
    site.mayFailWithin(600);
    run.pause(100, 1_200);
    site.awaitHealthy();
    run.await("a record is written", () -> users.written() > before);
  }

  private List<RestorePoint> pointsAfter(long wallMs) {
    return site.points().stream()
        .filter(it -> it.timeMs() > wallMs && it.omissions().isEmpty())
        .toList();
  }

  private void restore(Site target) {
    long sinceMs = run.wallMs();
    run.await("a restore point", () -> !pointsAfter(sinceMs).isEmpty());
    use();
    site.destroy();
    users.abandon();
    site.points().forEach(it -> users.checkPoint(site, it));
    RestorePoint point = run.rng().pick(pointsAfter(sinceMs));
    target.start();
    target.mayFailWithin(200);
    RestoreOptions options =
        run.rng().pick(List.of(RestoreOptions.CLUSTER, RestoreOptions.of(run.profile().topics())));
    var request =
        new BackupAdminRequest.RestoreBackup(
            new PointRef(site.url(), point.name()), options, false);
    run.retry(
        "the restore begins",
        () ->
            target.image().backup().restore().isPresent()
                ? Async.DONE
                : target.brokers.call(request).accept(_ -> {}));
    run.await(
        "the restore finishes",
        () -> target.image().backup().restore().filter(it -> !it.isRunning()).isPresent());
  }

  private void switchTo(Site target, boolean failover) {
    var standby = new Standby(run, target, site);
    standby.start();
    long end = SchemaUsers.schemas(site).end();
    run.await("the earlier schemas are copied", () -> SchemaUsers.schemas(target).end() >= end);
    if (failover) {
      // The copy may miss the newest schemas, or even the creation of their topic.
      var channel = run.rng().pick(List.of(SourceLink.Channel.COPY, SourceLink.Channel.METADATA));
      run.scheduler().afterMs(run.rng().between(0, 400), () -> target.block(channel));
    }
    use();
    if (failover) {
      site.destroy();
    } else {
      users.stop();
    }
    users.abandon();
    standby.switchOver(failover);
    if (!failover) {
      site.destroy();
    }
  }
}
