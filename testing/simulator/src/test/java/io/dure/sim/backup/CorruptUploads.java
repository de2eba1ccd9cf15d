package io.dure.sim.backup;

import io.dure.backup.format.Keys;
import io.dure.sim.SimRng;
import io.dure.sim.store.StoreContents.Damage;
import io.dure.sim.store.StoreContents.Flaw;
import java.util.Optional;

/**
 * The store damages some of the chunks that it receives, and reports success. No range may come to
 * depend on them, which {@link RangeChecks} verifies.
 */
final class CorruptUploads implements Incident {
  private final Deployment site;
  private final SimRng rng;

  CorruptUploads(Deployment site) {
    this.site = site;
    rng = site.rng.split();
  }

  @Override
  public void begin(long withinMs) {
    site.store.contents().damageUploads(this::flawOf);
  }

  /** A chunk that replaces others is rare, so it is damaged more often. */
  private Optional<Flaw> flawOf(String url) {
    Optional<Keys.ChunkKey> key = Deployment.chunkAt(url);
    if (key.isEmpty()) {
      return Optional.empty();
    }
    boolean replaces = Need.ofRanges(site).stream().anyMatch(it -> it.mayUse(key.get()));
    if (!rng.chance(replaces ? 400 : 60)) {
      return Optional.empty();
    }
    site.log(() -> url + " is corrupt");
    site.count("uploads corrupted");
    return Optional.of(new Flaw(Damage.FLIPPED, rng.below(1 << 20), true));
  }

  @Override
  public void finish() {
    site.store.contents().damageUploads(_ -> Optional.empty());
  }
}
