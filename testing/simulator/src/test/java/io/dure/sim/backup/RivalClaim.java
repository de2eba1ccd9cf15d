package io.dure.sim.backup;

import static io.dure.sim.Violation.require;

import io.dure.backup.format.Keys;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.Content;
import io.dure.sim.SimRng;
import io.dure.sim.store.FaultyStore;
import java.util.UUID;

/**
 * A copy of the cluster, which has run elsewhere for a time, stores its claim in the backup. The
 * cluster must stop writing points until the operator takes the backup over.
 */
final class RivalClaim implements Incident {
  private static final long LEAD = 1_000;

  /** The time of a point can exceed the start of its attempt by a few milliseconds. */
  private static final long MARGIN_MS = 20;

  private static final long RETRY_MS = 200;

  private final Deployment site;
  private final SimRng rng;
  private long sequence = Long.MAX_VALUE;
  private long sinceMs = Long.MAX_VALUE;
  private boolean mayTakeOver;
  private boolean hasTakenOver;

  RivalClaim(Deployment site) {
    this.site = site;
    rng = site.rng.split();
  }

  @Override
  public void begin(long withinMs) {
    site.store.onChange(this::onChange);
    site.scheduler.afterMs(rng.between(0, withinMs / 2), this::claim);
  }

  private void claim() {
    site.log(() -> "another cluster claims the backup");
    Bucket bucket = site.store.contents().open(site.url());
    sequence = Keys.newestClaim(bucket).map(Keys.ClaimKey::sequence).orElse(0L) + LEAD;
    sinceMs = site.wallMs() + MARGIN_MS;
    bucket.put(Keys.ofClaim(sequence, new UUID(rng.nextLong(), rng.nextLong())), Content.EMPTY);
    site.scheduler.afterMs(rng.between(200, 900), this::takeOver);
  }

  private void onChange(FaultyStore.Change change) {
    String key = change.url().substring(site.url().length() + 1);
    boolean isLaterClaim = Keys.claim(key).filter(it -> it.sequence() > sequence).isPresent();
    boolean isLaterPoint =
        key.startsWith(Keys.POINTS)
            && Keys.pointTimeMs(key.substring(Keys.POINTS.length())).orElseThrow() > sinceMs;
    require(
        mayTakeOver || !(isLaterClaim || isLaterPoint),
        "only one cluster writes to a backup",
        change::toString);
    hasTakenOver |= isLaterClaim;
  }

  private void takeOver() {
    mayTakeOver = true;
    if (!hasTakenOver) {
      site.requestPoint(false, true);
      site.scheduler.afterMs(RETRY_MS, this::takeOver);
    }
  }

  @Override
  public void finish() {
    site.await("the cluster takes over its backup", () -> hasTakenOver);
    site.count("takeovers");
  }
}
