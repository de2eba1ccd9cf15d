package io.dure.sim.backup;

import io.dure.base.NodeId;
import io.dure.metadata.backup.BackupClaim;
import io.dure.model.BackupStatus;
import io.dure.sim.SimRng;
import io.dure.sim.store.StoreContents;
import io.dure.sim.store.StoreContents.Damage;
import io.dure.sim.store.StoreContents.Flaw;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The operator changes {@code backup.url} and restarts the nodes, and gives up the old location as
 * soon as the status no longer lists it.
 */
final class Relocation implements Incident {
  private static final String OLD = BackupProfile.URL;
  private static final String NEW = "file:///elsewhere";
  private static final long STEP_MS = 60;
  private static final long LIMIT_MS = 15_000;

  /** What happens to the objects before the restarts. */
  private enum Kind {
    /** They stay where they are. */
    EMPTY("changes to an empty location"),
    /** They are moved, and the old URL leads to them. */
    ALIAS("moves with an alias"),
    /** They are moved while all nodes are down. */
    MOVED("moves without an alias"),
    /** They are copied in the order of their keys while the cluster runs, so some are missed. */
    COPIED("copies of a running backup");

    private final String counter;

    Kind(String counter) {
      this.counter = counter;
    }
  }

  private final Deployment site;
  private final PointRules rules;
  private final StoreContents contents;
  private final SimRng rng;

  /** The chunks that the old location has had during the copying, by their new URLs. */
  private final Map<String, byte[]> seen = new TreeMap<>();

  private Kind kind = Kind.EMPTY;
  private String oldUrl = "";
  private boolean isComplete;

  Relocation(Deployment site, PointRules rules) {
    this.site = site;
    this.rules = rules;
    contents = site.store.contents();
    rng = site.rng.split();
  }

  @Override
  public void begin(long withinMs) {
    site.scheduler.afterMs(rng.between(withinMs / 3, withinMs), this::relocate);
  }

  private void relocate() {
    oldUrl = site.url();
    // Only the claims of dure.version 2 identify an earlier copy.
    boolean hasTerms = site.image().backup().claim().flatMap(BackupClaim::history).isPresent();
    kind = Kind.values()[rng.below(hasTerms ? 4 : 3)];
    site.log(() -> "the backup is relocated: " + kind);
    switch (kind) {
      case EMPTY -> reconfigure();
      case ALIAS -> {
        contents.move(OLD, NEW);
        contents.alias(OLD, NEW);
        reconfigure();
      }
      case MOVED -> {
        contents.move(OLD, NEW);
        site.setRoot(NEW);
        rules.onGivenUp(oldUrl);
        site.cluster.nodes().forEach(it -> site.cluster.restart(it, rng.between(1, STEP_MS)));
        reconfigure();
      }
      case COPIED -> copyAfter("");
    }
  }

  private void copyAfter(String previous) {
    NavigableSet<String> urls = contents.urlsIn(OLD);
    urls.stream()
        .filter(it -> Deployment.chunkAt(it).isPresent())
        .forEach(it -> seen.put(it.replace(OLD, NEW), contents.objects().objects.get(it)));
    List<String> next = urls.tailSet(previous, false).stream().limit(1 + rng.below(6)).toList();
    next.forEach(it -> contents.copy(it, OLD, NEW));
    if (next.isEmpty()) {
      seen.forEach(this::loseUnlessCopied);
      site.scheduler.afterMs(rng.between(0, 400), this::reconfigure);
    } else {
      site.scheduler.afterMs(rng.between(1, STEP_MS), () -> copyAfter(next.getLast()));
    }
  }

  /** A copied point can name a chunk that the copy has missed, which is like a lost object. */
  private void loseUnlessCopied(String url, byte[] chunk) {
    if (contents.objects().objects.putIfAbsent(url, chunk) == null) {
      contents.damage(url, new Flaw(Damage.MISSING, 0, false));
      site.count("chunks missed by a copy");
    }
  }

  private void reconfigure() {
    site.setRoot(NEW);
    restartNext();
  }

  private void restartNext() {
    List<NodeId> outdated = site.nodesWithAnotherRoot();
    if (outdated.isEmpty()) {
      awaitCopies(site.wallMs());
    } else {
      site.cluster.restart(rng.pick(outdated), rng.between(1, STEP_MS));
      site.scheduler.afterMs(rng.between(STEP_MS, 4 * STEP_MS), this::restartNext);
    }
  }

  /** Only a point shows that all nodes use the new location. */
  private void awaitCopies(long restartedMs) {
    Optional<BackupStatus> status = site.health.status();
    if (status.flatMap(BackupStatus::newest).filter(it -> it.timeMs() > restartedMs).isPresent()
        && site.health.health().filter(it -> it.otherLocations().isEmpty()).isPresent()) {
      site.log(() -> "the old location is given up");
      contents.giveUp(OLD);
      rules.onGivenUp(oldUrl);
      isComplete = true;
    } else {
      site.scheduler.afterMs(STEP_MS, () -> awaitCopies(restartedMs));
    }
  }

  @Override
  public void finish() {
    site.await("the old location is no longer needed", LIMIT_MS, () -> isComplete);
    site.count(kind.counter);
  }

  static List<String> counters() {
    return Stream.of(Kind.values()).map(kind -> kind.counter).toList();
  }
}
