package io.dure.mirror.copy;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.RateLimit;
import io.dure.config.TopicKeys;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.mirror.core.MirrorSelection;
import io.dure.mirror.core.PartitionCopy;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.rpc.CopyProgress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Copies the partitions of one mirror that this broker leads. It creates their copiers from the
 * image, and assigns each to the fetcher of its leader on the source.
 */
final class MirrorCopier implements Fetcher.Owner {
  /** The minimum interval between reads of the source's metadata after a failure. */
  private static final long MIN_REFRESH_MS = 100;

  private static final long MAX_BACKOFF_MS = 2_000;
  private static final long MIN_SILENCE_MS = 2_000;
  private static final long MIN_FETCH_BYTES = 4 << 10;

  private final CopyContext context;
  private final MirrorServices services;
  private final RateLimit rateLimit;
  private final Map<PartitionId, Route> routes = new LinkedHashMap<>();
  private final Map<Endpoint, Fetcher> fetchers = new LinkedHashMap<>();
  private MirrorImage mirror;
  private boolean refreshing;
  private boolean refreshWanted;
  private long refreshedMs = Long.MIN_VALUE / 2;
  private long backoffMs = MIN_REFRESH_MS;

  MirrorCopier(CopyContext context, MirrorImage mirror) {
    this.context = context;
    this.services = context.services();
    this.mirror = mirror;
    this.rateLimit = new RateLimit(mirror.options().bytesPerSecond());
  }

  @Override
  public Source source() {
    // The latest image may have newer credentials than the one that was applied.
    return services
        .sources()
        .of(services.cluster().image().mirrors().mirror(mirror.id()).orElse(mirror));
  }

  @Override
  public RateLimit rateLimit() {
    return rateLimit;
  }

  @Override
  public long maxFetchBytes() {
    return Math.max(
        MIN_FETCH_BYTES, mirror.options().bytesPerSecond() / (2L * Math.max(1, fetchers.size())));
  }

  boolean hasPartitions() {
    return !routes.isEmpty();
  }

  // ---- this cluster ----

  void onImage(ClusterImage image, MirrorImage next) {
    if (!next.equals(mirror)) {
      backoffMs = MIN_REFRESH_MS;
      refreshWanted = true;
    }
    mirror = next;
    rateLimit.setRate(next.options().bytesPerSecond());
    Set<PartitionId> led = new HashSet<>();
    for (MirroredTopic topic : image.mirrors().topicsOf(next)) {
      if (!topic.phase().isWritable()) {
        image.topic(topic.id()).ifPresent(local -> apply(image, topic, local, led));
      }
    }
    List.copyOf(routes.keySet()).stream().filter(id -> !led.contains(id)).forEach(this::close);
    if (next.paused()) {
      routes.values().forEach(route -> route.assign(Optional.empty(), -1));
    }
    dropEmptyFetchers();
    refreshIfDue();
  }

  private void apply(
      ClusterImage image, MirroredTopic topic, TopicImage local, Set<PartitionId> led) {
    NodeId self = services.cluster().self();
    var settings =
        TopicSettings.effective(local, image, self, services.settings().staticDefaults());
    var compaction =
        new PartitionCopy.Compaction(
            settings.get(TopicKeys.CLEANUP_POLICY).contains("compact"),
            settings.get(TopicKeys.DELETE_RETENTION_MS),
            services.timing().checkpointMs());
    var orders = new PartitionCopier.Orders(topic, mirror.step(), compaction, local.isTiered());
    for (PartitionImage partition : local.partitions()) {
      if (partition.leader().equals(Optional.of(self))) {
        led.add(partition.id());
        MirroredPartition state = image.mirrors().partition(partition.id());
        Route route = routes.get(partition.id());
        if (route != null && route.copier.epoch() == partition.epoch()) {
          route.copier.onImage(orders, state);

        } else {
          open(partition, orders, state);
        }
      }
    }
  }

  private void open(
      PartitionImage partition, PartitionCopier.Orders orders, MirroredPartition state) {
    close(partition.id());
    var copier =
        new PartitionCopier(context, partition.id(), partition.epoch(), orders, this::onChange);
    long silenceMs = Math.max(MIN_SILENCE_MS, services.timing().syncMs());
    routes.put(partition.id(), new Route(copier, context.nowMs(), silenceMs));
    copier.update(it -> it.onState(state));
    copier.onTick();
    refreshWanted = true;
  }

  private void onChange(PartitionCopier copier) {
    Route route = routes.get(copier.id());
    if (route != null) {
      route.onChange();
    }
  }

  private void close(PartitionId partition) {
    Route route = routes.remove(partition);
    if (route != null) {
      route.assign(Optional.empty(), -1);
      route.copier.close();
    }
  }

  void close() {
    List.copyOf(routes.keySet()).forEach(this::close);
    dropEmptyFetchers();
  }

  void onTick() {
    long nowMs = context.nowMs();
    for (Route route : routes.values()) {
      route.onTick(nowMs);
      refreshWanted |= route.needsMetadata();
    }
    refreshIfDue();
  }

  Map<PartitionId, CopyProgress> progress() {
    Map<PartitionId, CopyProgress> progress = new LinkedHashMap<>();
    routes.forEach((id, route) -> {
      if (route.copier.hasOffsets()) {
        progress.put(id, route.progress(context.nowMs(), context.wallMs()));
      }
    });
    return progress;
  }

  // ---- the source ----

  private List<Route> copying() {
    return mirror.paused()
        ? List.of()
        : routes.values().stream().filter(it -> it.copier.isCopying()).toList();
  }

  /** Reads the source's metadata, then looks up the offsets that partitions are waiting for. */
  private void refreshIfDue() {
    long intervalMs = refreshWanted ? backoffMs : services.timing().syncMs();
    if (refreshing || context.nowMs() - refreshedMs < intervalMs) {
      return;
    }
    List<Route> asked = copying();
    if (asked.isEmpty()) {
      return;
    }
    refreshing = true;
    backoffMs = refreshWanted ? Math.min(2 * backoffMs, MAX_BACKOFF_MS) : MIN_REFRESH_MS;
    refreshWanted = false;
    Set<String> names = new TreeSet<>();
    asked.forEach(route -> names.add(route.copier.topic().name()));
    source()
        .metadata(
            Optional.of(names),
            result -> {
              // Other partitions may have been opened since, for topics that the response lacks.
              Set<Route> before = new HashSet<>(asked);
              List<Route> current = copying().stream().filter(before::contains).toList();
              result.handle(
                  metadata -> onMetadata(current, metadata),
                  reason -> onUnreachable(current, reason));
            });
  }

  private void onUnreachable(List<Route> current, String reason) {
    current.stream().filter(route -> !route.isConfirmed()).forEach(route -> route.fail(reason));
    onRefreshed();
  }

  private void onMetadata(List<Route> current, SourceMetadata metadata) {
    current.forEach(route -> assign(route, metadata));
    dropEmptyFetchers();
    List<Route> waiting =
        current.stream()
            .filter(route -> route.needsLookup() && isAssignedAs(route, metadata))
            .toList();
    if (waiting.isEmpty()) {
      onRefreshed();
    } else {
      new OffsetLookup(source(), metadata, waiting, deletedRecords()).run(this::onRefreshed);
    }
  }

  private Optional<DeletedRecords> deletedRecords() {
    return mirror.options().stopOnDeleted()
        ? Optional.empty()
        : Optional.of(new DeletedRecords(source(), MirrorSelection.of(mirror.options())));
  }

  private void onRefreshed() {
    refreshing = false;
    refreshedMs = context.nowMs();
  }

  private static boolean isAssignedAs(Route route, SourceMetadata metadata) {
    return metadata
        .leader(route.copier.onSource())
        .filter(it -> it.epoch() == route.leaderEpoch())
        .isPresent();
  }

  /** The metadata may be stale, so only a newer epoch interrupts a partition that is responding. */
  private void assign(Route route, SourceMetadata metadata) {
    Optional<SourceMetadata.Leader> leader = metadata.leader(route.copier.onSource());
    if (route.isConfirmed() && leader.filter(it -> it.epoch() > route.leaderEpoch()).isEmpty()) {
      return;
    }
    if (FetchOutcomes.confirmTopic(route, metadata)) {
      int lastEpoch = route.copier.copy().lastFetchedEpoch();
      if (leader.isEmpty()) {
        route.fail("The partition has no leader on the source.");
      } else if (leader.get().epoch() < lastEpoch) {
        route.fail(
            "The source reports leader epoch %d, but the copy has records of epoch %d. If this persists, the source has lost the partition or the topic was created again."
                .formatted(leader.get().epoch(), lastEpoch));
      } else {
        route.assign(Optional.of(fetcherOf(leader.get().endpoint())), leader.get().epoch());
        return;
      }
    }
    route.assign(Optional.empty(), -1);
  }

  private Fetcher fetcherOf(Endpoint broker) {
    return fetchers.computeIfAbsent(
        broker,
        _ -> {
          context.memory().addFetchers(1);
          return new Fetcher(context, this, broker);
        });
  }

  private void dropEmptyFetchers() {
    int before = fetchers.size();
    fetchers.values().removeIf(Fetcher::isEmpty);
    context.memory().addFetchers(fetchers.size() - before);
  }
}
