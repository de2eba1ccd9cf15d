package io.dure.sim.backup;

import static io.dure.sim.Violation.require;

import io.dure.backup.format.Keys;
import io.dure.sim.SimRng;
import io.dure.sim.store.StoreContents;
import java.util.List;

/**
 * The whole backup or some of its objects disappear and return, several times, for a single request
 * or for many intervals. The operator does nothing, and no record may be lost.
 */
final class Disappearance implements Incident {
  private final Deployment site;
  private final PointRules rules;
  private final StoreContents contents;
  private final SimRng rng;
  private boolean isOver;
  private long returnedMs;

  Disappearance(Deployment site, PointRules rules) {
    this.site = site;
    this.rules = rules;
    contents = site.store.contents();
    rng = site.rng.split();
  }

  @Override
  public void begin(long withinMs) {
    site.health.permit((_, _) -> true);
    site.scheduler.afterMs(rng.between(withinMs / 5, withinMs / 2), this::disappear);
  }

  private void disappear() {
    if (isOver) {
      return;
    }
    // Only the claims of dure.version 2 record their location.
    if (site.image().backup().history().urls().contains(site.url()) && rng.below(2) == 0) {
      site.log(() -> "the store is unmounted");
      site.count("stores unmounted");
      contents.unmount();
    } else {
      int share = rng.pick(List.of(100, 500, 1_000));
      List<String> urls =
          contents.urlsIn(site.root()).stream()
              .filter(it -> !it.contains(Keys.CLAIMS) && rng.chance(share))
              .toList();
      site.log(() -> "these objects disappear: " + urls);
      site.count("objects hidden", urls.size());
      contents.hide(urls);
    }
    site.scheduler.afterMs(
        rng.between(1, rng.pick(List.of(3L, 100L, 1_500L))),
        () -> {
          putBack();
          site.scheduler.afterMs(rng.between(100, 900), this::disappear);
        });
  }

  private void putBack() {
    site.log(() -> "all objects are back");
    require(
        !contents.wasMountPointUsed(),
        "a backup that has disappeared is not begun again",
        site::url);
    contents.reveal();
  }

  @Override
  public void finish() {
    isOver = true;
    putBack();
    returnedMs = site.wallMs();
    rules.awaitNewPoint();
  }

  @Override
  public void checkAfterExpiry() {
    site.await("the damage leaves the status", () -> site.health.isIntactSince(returnedMs));
    site.await(
        "no point is reported as missing",
        () -> site.health.health().filter(it -> it.missingPoints() == 0).isPresent());
  }
}
