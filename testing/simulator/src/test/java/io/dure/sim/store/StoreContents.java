package io.dure.sim.store;

import io.dure.backup.MemoryBuckets;
import io.dure.backup.format.Keys;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Content;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The objects of a store, which several clusters may share, and what operators and accidents do to
 * them. A <em>root</em> is a value of {@code backup.url}.
 *
 * <p>A flaw only hides an object's contents, so a check can still read what the clusters have
 * stored, and the object can be put back.
 */
public final class StoreContents implements Bucket.Factory {
  public enum Damage {
    MISSING,
    TRUNCATED,
    FLIPPED
  }

  /**
   * @param position the byte that is flipped or at which the object ends, modulo its size
   * @param isFromUpload whether the object has never been intact
   */
  public record Flaw(Damage damage, int position, boolean isFromUpload) {}

  private static final Flaw ABSENT = new Flaw(Damage.MISSING, 0, false);

  private final MemoryBuckets buckets;
  private final Map<String, String> aliases = new TreeMap<>();
  private final Map<String, Flaw> flaws = new TreeMap<>();
  private final Set<String> everFlawed = new TreeSet<>();
  private Function<String, Optional<Flaw>> uploadFlaws = _ -> Optional.empty();
  private final Set<String> hidden = new HashSet<>();
  private final Set<String> everHidden = new HashSet<>();
  private boolean isUnmounted;
  private boolean wasMountPointUsed;
  private boolean hasHidden;
  private boolean isProtected;
  private long rejectedDeletions;

  public StoreContents(MemoryBuckets buckets) {
    this.buckets = buckets;
  }

  /** Returns the objects without their flaws, under the URLs that are no aliases. */
  public MemoryBuckets objects() {
    return buckets;
  }

  /** Returns the URL under which {@link #objects} has an object or a backup. */
  public String resolve(String url) {
    for (Map.Entry<String, String> alias : aliases.entrySet()) {
      if (url.startsWith(alias.getKey() + "/")) {
        return rebase(url, alias.getKey(), alias.getValue());
      }
    }
    return url;
  }

  private static String rebase(String url, String fromRoot, String toRoot) {
    return toRoot + url.substring(fromRoot.length());
  }

  /** Returns the URLs of the objects below a root, including the lost ones. */
  public NavigableSet<String> urlsIn(String root) {
    return new TreeSet<>(buckets.objects.subMap(root + "/", root + "/" + Keys.LAST).keySet());
  }

  /** Copies an object below one root to the same key below another. */
  public void copy(String url, String fromRoot, String toRoot) {
    String target = rebase(url, fromRoot, toRoot);
    buckets.objects.put(target, buckets.objects.get(url));
    putBack(target);
    Optional.ofNullable(flaws.get(url)).ifPresent(it -> damage(target, it));
  }

  public void move(String fromRoot, String toRoot) {
    urlsIn(fromRoot).forEach(it -> copy(it, fromRoot, toRoot));
    giveUp(fromRoot);
  }

  /** Makes one root lead to the objects of another, like a symbolic link. */
  public void alias(String root, String targetRoot) {
    aliases.put(root, targetRoot);
  }

  /** Removes a root with its objects, or its alias. */
  public void giveUp(String root) {
    aliases.remove(root);
    for (String url : urlsIn(root)) {
      buckets.objects.remove(url);
      flaws.remove(url);
    }
  }

  /** Leaves an empty mount point in place of the store, until {@link #reveal}. */
  public void unmount() {
    isUnmounted = true;
    hasHidden = true;
  }

  /** Makes objects absent until {@link #reveal}, unless they are stored again or deleted. */
  public void hide(List<String> urls) {
    hidden.addAll(urls);
    everHidden.addAll(urls);
    hasHidden = true;
  }

  public void reveal() {
    hidden.clear();
    isUnmounted = false;
  }

  /** Returns whether objects have ever been hidden or unmounted. */
  public boolean hasHidden() {
    return hasHidden;
  }

  public boolean wasHidden(String url) {
    return everHidden.contains(url);
  }

  /** Returns whether a cluster has tried to begin a backup while the store was unmounted. */
  public boolean wasMountPointUsed() {
    return wasMountPointUsed;
  }

  /** Sets whether deletions are rejected, as under a retention lock. */
  public void protect(boolean protects) {
    isProtected = protects;
  }

  public long rejectedDeletions() {
    return rejectedDeletions;
  }

  /** Damages an object until it is put back or stored again. */
  public void damage(String url, Flaw flaw) {
    flaws.put(url, flaw);
    everFlawed.add(url);
  }

  public void putBack(String url) {
    flaws.remove(url);
  }

  public boolean isFlawed(String url) {
    return flaws.containsKey(url);
  }

  /** Sets the function that selects a flaw for each new object, given its URL. */
  public void damageUploads(Function<String, Optional<Flaw>> next) {
    uploadFlaws = next;
  }

  /** Returns the URLs of all objects that have had a flaw. */
  public Set<String> everFlawed() {
    return Collections.unmodifiableSet(everFlawed);
  }

  /** Opens a backup as it was uploaded: only the flaws of uploads are visible. */
  public BucketReader asUploaded(String url) {
    return new View(url, Flaw::isFromUpload);
  }

  /** Opens a backup as the brokers see it. */
  @Override
  public Bucket open(String url) {
    return new View(url, _ -> true);
  }

  private final class View implements Bucket {
    private final String url;
    private final Predicate<Flaw> isVisible;

    View(String url, Predicate<Flaw> isVisible) {
      this.url = url;
      this.isVisible = isVisible;
    }

    private Bucket stored() {
      return buckets.open(resolve(url));
    }

    @Override
    public void create() {
      wasMountPointUsed |= isUnmounted;
    }

    /** Precedes each change of an object. */
    private void touch(String key) {
      if (isUnmounted) {
        throw BackupException.disappeared(urlOf(""));
      }
      hidden.remove(stored().urlOf(key));
    }

    private Optional<Flaw> flawOf(String key) {
      if (isUnmounted || (!hidden.isEmpty() && hidden.contains(stored().urlOf(key)))) {
        return Optional.of(ABSENT).filter(isVisible);
      }
      return flaws.isEmpty()
          ? Optional.empty()
          : Optional.ofNullable(flaws.get(stored().urlOf(key))).filter(isVisible);
    }

    @Override
    public String urlOf(String key) {
      return url + "/" + key;
    }

    @Override
    public void put(String key, Content content) {
      touch(key);
      String target = stored().urlOf(key);
      boolean isNew = !buckets.objects.containsKey(target);
      stored().put(key, content);
      putBack(target);
      if (isNew) {
        uploadFlaws.apply(target).ifPresent(it -> damage(target, it));
      }
    }

    /** An object that was unreadable before has not become so through its deletion. */
    @Override
    public void delete(String key) {
      touch(key);
      if (isProtected) {
        rejectedDeletions++;
        throw BackupException.permanent("The store protects " + urlOf(key) + " from deletion.");
      }
      flawOf(key)
          .ifPresentOrElse(
              it -> damage(stored().urlOf(key), new Flaw(Damage.MISSING, 0, it.isFromUpload())),
              () -> stored().delete(key));
    }

    @Override
    public ByteBuffer get(String key, long position, int length) {
      ByteBuffer bytes = stored().get(key, position, length);
      Optional<Flaw> flaw = flawOf(key);
      if (flaw.isPresent()) {
        long at =
            flaw.get().position() % buckets.objects.get(stored().urlOf(key)).length - position;
        if (flaw.get().damage() == Damage.MISSING) {
          throw BackupException.missing(urlOf(key));
        } else if (flaw.get().damage() == Damage.TRUNCATED && at < length) {
          throw BackupException.damaged(urlOf(key), "it is too short");
        } else if (0 <= at && at < length) {
          bytes.put((int) at, (byte) (bytes.get((int) at) ^ 0x10));
        }
      }
      return bytes;
    }

    @Override
    public List<Entry> list(String prefix, String after, int limit) {
      return stored().list(prefix, after, limit + flaws.size() + hidden.size()).stream()
          .flatMap(it -> listed(it).stream())
          .limit(limit)
          .toList();
    }

    private Optional<Entry> listed(Entry entry) {
      Optional<Flaw> flaw = flawOf(entry.key());
      return switch (flaw.map(Flaw::damage).orElse(Damage.FLIPPED)) {
        case MISSING -> Optional.empty();
        case TRUNCATED ->
            Optional.of(new Entry(entry.key(), flaw.orElseThrow().position() % entry.sizeBytes()));
        case FLIPPED -> Optional.of(entry);
      };
    }
  }
}
