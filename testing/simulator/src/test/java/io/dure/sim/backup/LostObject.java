package io.dure.sim.backup;

import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.sim.SimRng;
import io.dure.sim.store.StoreContents.Damage;
import io.dure.sim.store.StoreContents.Flaw;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A chunk that a range or the newest point needs is lost or damaged. The operator waits until the
 * status reports it, and then puts it back, accepts the gap, or leaves the repair to the cluster.
 */
final class LostObject implements Incident {
  private static final long STEP_MS = 100;

  /**
   * The time without faults within which a loss is reported, and then resolved. A request that the
   * faults have lost must time out first.
   */
  private static final long LIMIT_MS = BackupServices.PEER_TIMEOUT_MS + 10_000;

  private static final int READS_PER_PAUSE = 20;
  private static final long PAUSE_MS = 11_000;

  private final Deployment site;
  private final PointRules rules;
  private final SimRng rng;
  private final boolean putsBack;
  private Optional<String> lost = Optional.empty();
  private Optional<Runnable> consume = Optional.empty();
  private boolean isFlipped;
  private boolean isOver;
  private long harmlessMs;
  private long nextReadMs;
  private int reads;

  LostObject(Deployment site, PointRules rules) {
    this.site = site;
    this.rules = rules;
    rng = site.rng.split();
    putsBack = rng.below(3) == 0;
  }

  /** Sets the action that reads some remote records, which alone reveals a flipped bit. */
  LostObject withConsumer(Runnable next) {
    consume = Optional.of(next);
    return this;
  }

  @Override
  public void begin(long withinMs) {
    site.scheduler.afterMs(rng.between(withinMs / 3, withinMs), this::step);
  }

  private void step() {
    if (isOver) {
      return;
    }
    if (lost.isEmpty()) {
      lose();
    } else if (!site.health.damage().isEmpty() && rng.below(2) == 0) {
      respond();
    }
    site.scheduler.afterMs(STEP_MS, this::step);
  }

  private void lose() {
    List<Need> remote = Need.ofRanges(site);
    boolean isRemote = !remote.isEmpty() && rng.below(4) > 0;
    List<Need> needs = isRemote ? remote : rules.newest().map(Need::ofLogs).orElse(List.of());
    List<String> urls =
        site.store.contents().urlsIn(site.root()).stream()
            .filter(url ->
                Deployment.chunkAt(url)
                    .filter(key -> needs.stream().anyMatch(it -> it.mayUse(key)))
                    .isPresent())
            .toList();
    if (!urls.isEmpty()) {
      Damage damage =
          rng.pick(
              List.of(
                  Damage.MISSING,
                  Damage.TRUNCATED,
                  isRemote && consume.isPresent() ? Damage.FLIPPED : Damage.MISSING));
      String url = rng.pick(urls);
      site.log(() -> url + " is " + damage);
      site.store.contents().damage(url, new Flaw(damage, rng.below(1 << 20), false));
      site.count("objects " + damage.name().toLowerCase(Locale.ROOT));
      lost = Optional.of(url);
      isFlipped = damage == Damage.FLIPPED;
    }
  }

  /** A deleted topic is not uploaded again. */
  private void respond() {
    boolean isDeleted =
        lost.flatMap(Deployment::chunkAt)
            .flatMap(it -> site.image().deletedTopic(it.partition().topic()))
            .isPresent();
    if (putsBack || isDeleted) {
      site.log(() -> "the object is put back");
      site.store.contents().putBack(lost.orElseThrow());
    } else {
      site.health.acceptUnreadable();
    }
  }

  @Override
  public void finish() {
    if (!site.health.hasSeenDamage() && isHarmless()) {
      // Few points are stored during the faults, so the first loss has often had no effect.
      lost.ifPresent(site.store.contents()::putBack);
      Optional<String> first = lost;
      rules.awaitNewPoint();
      // The first loss may have happened only during this wait.
      if (lost.equals(first)) {
        lose();
      }
    }
    site.await(
        "the lost object is reported, unless it is no longer needed",
        LIMIT_MS,
        () -> site.health.hasSeenDamage() || isHarmless());
    site.count(site.health.hasSeenDamage() ? "losses reported" : "losses without effect");
    site.await("the lost object is no longer needed", LIMIT_MS, this::isHarmless);
    harmlessMs = site.wallMs();
    isOver = true;
  }

  @Override
  public void checkAfterExpiry() {
    site.await(
        "the damage leaves the status", LIMIT_MS, () -> site.health.isIntactSince(harmlessMs));
  }

  /** Only {@code backup verify} would find a flipped bit in records that are still on the disks. */
  private boolean isHarmless() {
    site.scheduler.runForMs(STEP_MS);
    Optional<Keys.ChunkKey> key = lost.flatMap(Deployment::chunkAt);
    Stream<Need> inPoint =
        rules.newest().filter(_ -> !isFlipped).stream().flatMap(it -> Need.ofLogs(it).stream());
    boolean isHarmless =
        Stream.concat(Need.ofRanges(site).stream(), inPoint)
            .filter(need -> key.filter(need::mayUse).isPresent())
            .allMatch(it -> it.isReadable(site.store.contents()::open));
    if (!isHarmless && isFlipped && site.scheduler.nowMs() >= nextReadMs) {
      consume.orElseThrow().run();
      // A leader serves records from its cache for as long as they are read again and again.
      nextReadMs = ++reads % READS_PER_PAUSE == 0 ? site.scheduler.nowMs() + PAUSE_MS : 0;
    }
    return isHarmless;
  }
}
