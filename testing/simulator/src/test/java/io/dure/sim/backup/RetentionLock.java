package io.dure.sim.backup;

import io.dure.sim.SimRng;
import io.dure.sim.store.StoreContents;

/** The store rejects all deletions for a time. Points must continue. */
final class RetentionLock implements Incident {
  private final Deployment site;
  private final PointRules rules;
  private final SimRng rng;
  private boolean outlastsFaults;

  RetentionLock(Deployment site, PointRules rules) {
    this.site = site;
    this.rules = rules;
    rng = site.rng.split();
  }

  @Override
  public void begin(long withinMs) {
    StoreContents contents = site.store.contents();
    long fromMs = rng.between(0, withinMs / 2);
    site.scheduler.afterMs(fromMs, () -> contents.protect(true));
    outlastsFaults = rng.below(2) == 0;
    if (!outlastsFaults) {
      site.scheduler.afterMs(rng.between(fromMs, withinMs), () -> contents.protect(false));
    }
  }

  /** The expiry follows a point, so the second one shows that its failure stops no other. */
  @Override
  public void finish() {
    if (outlastsFaults) {
      rules.awaitNewPoint();
      rules.awaitNewPoint();
      site.store.contents().protect(false);
    }
    site.count("deletions rejected", site.store.contents().rejectedDeletions());
  }
}
