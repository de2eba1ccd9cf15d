package io.dure.sim.backup;

import static io.dure.sim.Violation.require;
import static io.dure.sim.backup.Deployment.requireEqual;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.LogProbe;
import io.dure.log.format.LogRecord;
import io.dure.memory.Budget;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.PartitionBackup;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.store.FaultyStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks each point of a cluster when it reaches the store. Whenever a chunk is stored or deleted,
 * it checks again the points and ranges that may use it, so a chunk can be replaced, but not lost.
 */
final class PointRules {
  private static final int MERGED_CHUNKS = 16;

  private final Deployment site;
  private final Consumer<StoredPoint> furtherRules;
  private final NavigableMap<Long, StoredPoint> points = new TreeMap<>();
  private final Set<TopicId> purged = new HashSet<>();
  private final Set<String> givenUp = new HashSet<>();
  private final RangeChecks ranges;
  private long stored;
  private long deletedChunks;

  PointRules(Deployment site, Consumer<StoredPoint> furtherRules) {
    this.site = site;
    this.furtherRules = furtherRules;
    ranges = new RangeChecks(site);
    site.store.onChange(this::onChange);
    site.afterEachTurn(() -> purged.addAll(site.image().backup().purged().values()));
  }

  long stored() {
    return stored;
  }

  long deletedChunks() {
    return deletedChunks;
  }

  Optional<StoredPoint> newest() {
    return Optional.ofNullable(points.lastEntry()).map(Map.Entry::getValue);
  }

  /** Returns the oldest point in the cluster's current backup. */
  Optional<StoredPoint> oldest() {
    return pointsAt(site.url()).stream().findFirst();
  }

  private List<StoredPoint> pointsAt(String url) {
    return points.values().stream()
        .map(it -> new StoredPoint(it.objects(), url, it.point()))
        .filter(it -> it.exists() && !hasExpiredUnseen(it))
        .toList();
  }

  /** The controller cannot delete a point that it does not see, but its chunks expire. */
  private boolean hasExpiredUnseen(StoredPoint it) {
    return site.store.contents().wasHidden(it.url() + "/" + Keys.POINTS + it.point().name())
        && site.wallMs() - it.point().timeMs() > site.profile.retentionMs();
  }

  /** Records that an operator has removed the objects at a URL. */
  void onGivenUp(String url) {
    givenUp.add(url);
    ranges.onGivenUp(url);
  }

  private void onChange(FaultyStore.Change change) {
    String id = "/" + site.image().clusterIdText() + "/";
    require(change.url().contains(id), "a cluster changes only its own backup", change::toString);
    String key = change.url().substring(change.url().indexOf(id) + id.length());
    String url = change.url().substring(0, change.url().length() - key.length() - 1);
    if (givenUp.contains(url)) {
      return; // a late request of a process that has ended
    }
    if (key.startsWith(Keys.POINTS)) {
      onPoint(url, Keys.pointTimeMs(key.substring(Keys.POINTS.length())).orElseThrow(), change);
    }
    Keys.chunk(key).ifPresent(it -> onChunk(url, it, change.isPut()));
  }

  private void onChunk(String url, Keys.ChunkKey key, boolean isPut) {
    List<StoredPoint> affected = pointsAt(url);
    affected.forEach(it -> onChunk(it, key));
    affected.stream()
        .flatMap(it -> Need.ofSpans(it).stream())
        .filter(it -> it.mayUse(key))
        .distinct()
        .forEach(ranges::checkInPoint);
    ranges.onChunk(key);
    if (isPut) {
      countReplacement(url, key);
    } else {
      deletedChunks++;
    }
  }

  /** A chunk that has the end of an earlier one, but begins elsewhere, replaces some. */
  private void countReplacement(String url, Keys.ChunkKey key) {
    Chunk added = key.chunk();
    List<Chunk> others =
        site
            .store
            .objects()
            .open(url)
            .listAll(Keys.ofSeries(key.partition(), added.series()))
            .stream()
            .map(it -> Keys.chunk(it.key()).orElseThrow().chunk())
            .filter(it -> added.from() < it.end() && it.end() <= added.end() && !it.equals(added))
            .toList();
    if (others.size() >= MERGED_CHUNKS) {
      site.count("merges");
    } else if (others.stream()
        .anyMatch(it -> it.end() == added.end() && it.from() < added.from())) {
      site.count("chunks rewritten");
    }
  }

  private void onPoint(String url, long timeMs, FaultyStore.Change change) {
    boolean isExpired =
        site.wallMs() - timeMs > site.profile.retentionMs() && points.higherKey(timeMs) != null;
    if (!change.isPut()) {
      require(isExpired, "only expired points are deleted", change::toString);
      points.remove(timeMs);
    } else if (!isExpired) {
      StoredPoint found = StoredPoint.read(site.store.objects(), url, timeMs);
      points.put(timeMs, found);
      stored++;
      site.count("topics omitted", found.point().omissions().size());
      for (RestorePoint.Topic topic : found.point().topics()) {
        require(
            !"false".equals(topic.settings().get("backup.enable")),
            "an excluded topic is omitted",
            topic::name);
        for (int i = 0; i < topic.partitions().size(); i++) {
          checkRecords(found, topic, i);
        }
      }
      Need.ofSpans(found).forEach(ranges::checkInPoint);
      furtherRules.accept(found);
    }
  }

  private void onChunk(StoredPoint found, Keys.ChunkKey key) {
    int index = key.partition().index();
    for (RestorePoint.Topic topic : found.point().topics()) {
      if (topic.id().equals(key.partition().topic()) && index < topic.partitions().size()) {
        PartitionBackup range = topic.partitions().get(index);
        if (key.chunk().end() > range.start()
            && key.chunk().from() < range.end()
            && range.last().filter(it -> it.series().equals(key.chunk().series())).isPresent()) {
          checkRecords(found, topic, index);
        }
      }
    }
  }

  private void checkRecords(StoredPoint found, RestorePoint.Topic topic, int index) {
    if (found.isPurged(topic.id())) {
      return;
    }
    PartitionBackup range = topic.partitions().get(index);
    var id = new PartitionId(topic.id(), index);
    RecordLog committed =
        range.last().map(it -> site.committed(id, it.epoch())).orElseGet(() -> site.committed(id));
    RecordLog read = found.records(topic, index);
    String subject = "%s-%d of %s".formatted(topic.name(), index, found.point().name());
    require(range.end() <= committed.end(), "a point has only committed records", () -> subject);
    List<LogRecord> expected = committed.all(range.start(), range.end());
    List<LogRecord> actual = committed.withoutSkipped(read.all(range.start(), range.end()));
    if (Deployment.isCompacted(topic.settings())) {
      require(
          actual.stream().allMatch(it -> committed.all(it.offset(), it.offset() + 1).contains(it)),
          "a point has only committed records",
          () -> subject);
      requireEqual(
          committed.state(range.end()),
          read.state(range.end()),
          "a compacted topic has the state at the cut",
          subject);
    } else {
      requireEqual(expected, actual, "a point has the committed records", subject);
    }
  }

  /** Checks that the applications can continue from a point of the cluster in which they began. */
  static void checkApplications(Deployment site, StoredPoint found) {
    checkTransactions(site, found);
    var state =
        new ApplicationState(
            (topic, i) ->
                site.committed(site.partition(topic, i)).visible(0, found.range(topic, i).end()),
            i -> found.records(Applications.CHANGELOG, i).state(Long.MAX_VALUE),
            found.offsets());
    for (Applications.Source source : Applications.SOURCES) {
      PartitionBackup range = found.range(source.topic(), source.partition());
      long offset = state.offsetOf(source);
      require(
          range.start() <= offset && offset <= range.end(),
          "a group's offset is within the records",
          () -> "%s is at %d of %s in %s".formatted(source, offset, range, found.point().name()));
    }
    state.check(found.point().name());
  }

  private static void checkTransactions(Deployment site, StoredPoint found) {
    Map<List<Number>, Boolean> visible = new HashMap<>();
    for (RestorePoint.Topic topic : found.point().topics()) {
      if (topic.kind() == RestorePoint.Kind.HIDDEN
          || site.image().backup().restored().get(topic.id()).isPresent()) {
        continue;
      }
      for (int i = 0; i < topic.partitions().size(); i++) {
        for (RecordLog.Entry entry : site.committed(new PartitionId(topic.id(), i)).entries()) {
          LogRecord record = entry.record;
          if (record.transactional() && record.marker().isEmpty()) {
            boolean isVisible = entry.isVisible(topic.partitions().get(i).end());
            List<Number> id = List.of(record.producerId(), record.producerEpoch());
            require(
                visible.computeIfAbsent(id, _ -> isVisible) == isVisible,
                "every transaction is whole or absent",
                () -> "%s divides %s in %s".formatted(found.point().name(), id, topic.name()));
          }
        }
      }
    }
  }

  /** Waits for a point that begins from now on. */
  StoredPoint awaitNewPoint() {
    long sinceMs = site.wallMs();
    site.await("a new point is stored", () -> points.higherKey(sinceMs) != null);
    return newest().orElseThrow();
  }

  /** Checks that everything that precedes this point is eventually released. */
  void awaitCleanup(StoredPoint first) {
    Function<PartitionId, BackupFloor> floors = first.point().needs()::floorOf;
    BucketReader bucket = site.store.contents().open(site.url());
    // Each point adds a claim, so the store may have a single one only for a moment.
    long newestClaim = Keys.requireClaim(bucket).sequence();
    site.await(
        "the earlier points and claims are deleted",
        () ->
            Keys.points(bucket).getFirst() >= first.point().timeMs()
                && oldestClaim(bucket) > newestClaim);
    site.await(
        "the chunks of expired points and purged topics are deleted",
        () ->
            site.image().backup().purged().size() == 0
                && bucket.listAll(Keys.LOGS).stream()
                    .map(it -> Keys.chunk(it.key()).orElseThrow())
                    .allMatch(it ->
                        !purged.contains(it.partition().topic())
                            && floors
                                .apply(it.partition())
                                .admits(it.chunk().series(), it.chunk().end() - 1)));
    site.await("no pin or memory is left", () -> isReleased(site.brokers));
  }

  private static long oldestClaim(BucketReader bucket) {
    return Keys.claim(bucket.listAll(Keys.CLAIMS).getLast().key()).orElseThrow().sequence();
  }

  static boolean isReleased(CompleteBrokers brokers) {
    List<Boolean> held = new ArrayList<>();
    for (CompleteBrokers.Broker broker : brokers.alive()) {
      held.add(broker.sim().node().memory().of(Budget.BACKUP).usedBytes() != 0);
      NodeProbe.eachLog(broker.sim().node(), (_, log, _) -> held.add(LogProbe.hasPinnedView(log)));
    }
    return !held.contains(true);
  }
}
