package io.dure.backup.restore;

import io.dure.backup.core.GapRules;
import io.dure.backup.host.BackupServices;
import io.dure.backup.host.Failures;
import io.dure.backup.read.Downloads;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Workers;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.base.TopicId;
import io.dure.memory.Budget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.backup.RestoreImage;
import io.dure.metadata.backup.RestoredTopic;
import io.dure.model.BackupStatus.Problem;
import io.dure.model.RestoreGap;
import io.dure.rpc.BackupRequest.DescribeCopies;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;

/** Fills the partitions of one restore that this broker leads. Confined to the home event loop. */
public final class RestoreCopies {
  /** A quiet partition mostly waits for the store, and for its commits. */
  private static final int CONCURRENT_COPIES = 32;

  private static final int MAX_REPORTED_GAPS = 200;
  private static final long MAX_BACKOFF_MS = 5_000;

  private final BackupServices services;
  private final Downloads downloads;
  private final AppendMemory memory;
  private final RestoreImage restore;
  private final Set<PartitionId> complete = new LinkedHashSet<>();
  private final Map<PartitionId, PartitionRestore> copies = new HashMap<>();
  private final Set<PartitionId> running = new HashSet<>();
  private final Map<PartitionId, Long> retryMs = new HashMap<>();
  private final Map<PartitionId, BackupException> problems = new LinkedHashMap<>();
  private final Map<PartitionId, RestoreGap.Found> stops = new LinkedHashMap<>();
  private final Queue<PartitionId> waiting = new ArrayDeque<>();
  private final Failures failures = new Failures("read the restore point", MAX_BACKOFF_MS);
  private Optional<Source> source = Optional.empty();
  private long openMs = Long.MIN_VALUE;
  private int knownAccepted;

  private record Source(Map<TopicId, List<SourcePartition>> partitions) {}

  public RestoreCopies(BackupServices services, Downloads downloads, RestoreImage restore) {
    this.downloads = downloads;
    this.memory = new AppendMemory(services.memory().of(Budget.BACKUP), CONCURRENT_COPIES);
    this.services = services;
    this.restore = restore;
  }

  public UUID id() {
    return restore.id();
  }

  public void onTick() {
    long nowMs = services.nowMs();
    if (source.isEmpty() && nowMs >= openMs) {
      open();
    }
    problems.keySet().removeIf(id -> led(id).isEmpty());
    stops
        .entrySet()
        .removeIf(it -> led(it.getKey()).isEmpty() || hasPassed(it.getKey(), it.getValue().gap()));
    resumeAccepted();
    if (source.isPresent() && waiting.isEmpty()) {
      ClusterImage image = services.image();
      image.backup().restoringTopics().stream()
          .flatMap(it -> image.topic(it.id()).orElseThrow().partitions().stream())
          .map(PartitionImage::id)
          .filter(id -> !complete.contains(id) && !running.contains(id) && led(id).isPresent())
          .filter(id -> retryMs.getOrDefault(id, nowMs) <= nowMs)
          .forEach(waiting::add);
    }
    startCopies();
  }

  private boolean hasPassed(PartitionId id, RestoreGap gap) {
    return Optional.ofNullable(copies.get(id)).filter(it -> it.hasPassed(gap)).isPresent();
  }

  private void resumeAccepted() {
    List<RestoreGap> accepted = UnacceptedGap.accepted(services.image());
    if (accepted.size() > knownAccepted) {
      knownAccepted = accepted.size();
      stops.values().removeIf(it -> GapRules.isAccepted(it.gap(), accepted));
      retryMs.keySet().retainAll(stops.keySet());
    }
  }

  private void open() {
    openMs = Long.MAX_VALUE;
    services
        .work(
            Workers.Lane.CONTROL,
            () -> new Source(OpenedPoint.open(services, restore.from()).partitions()))
        .run(
            it -> {
              source = Optional.of(it);
              failures.clear();
              onTick();
            },
            e -> openMs = services.nowMs() + failures.add(e, services.wallMs()));
  }

  private Optional<RestoredTopic> topicOf(PartitionId id) {
    return services.image().backup().restoring(id.topic()).filter(it -> it.restore().equals(id()));
  }

  private Optional<PartitionImage> led(PartitionId id) {
    Optional<NodeId> self = Optional.of(services.self());
    return services.image().partition(id).filter(it -> it.leader().equals(self));
  }

  private void startCopies() {
    while (running.size() < CONCURRENT_COPIES && !waiting.isEmpty()) {
      PartitionId id = waiting.remove();
      topicOf(id).ifPresent(topic -> led(id).ifPresent(partition -> start(topic, partition)));
    }
  }

  private void start(RestoredTopic topic, PartitionImage partition) {
    PartitionId id = partition.id();
    Source from = source.orElseThrow();
    List<SourcePartition> all = from.partitions().getOrDefault(topic.sourceId(), List.of());
    if (id.index() >= all.size()) {
      String problem = "The restore point has been replaced by another with the same name.";
      problems.put(id, BackupException.permanent(problem));
      return;
    }
    var copy = new PartitionRestore(services, downloads, memory, partition, all.get(id.index()));
    running.add(id);
    copies.put(id, copy);
    copy.run()
        .always(() -> running.remove(id))
        .run(
            _ -> {
              complete.add(id);
              copies.remove(id);
              problems.remove(id);
              stops.remove(id);
              startCopies();
            },
            e -> {
              onFailure(id, e);
              startCopies();
            });
  }

  private void onFailure(PartitionId id, StepException e) {
    if (e instanceof UnacceptedGap gap) {
      // The object may be put back.
      stops.put(id, gap.found());
      problems.remove(id);
      retryMs.put(id, services.nowMs() + MAX_BACKOFF_MS);
      return;
    }
    // The first attempt often precedes the opening of the log.
    boolean isRepeated = retryMs.containsKey(id);
    BackupException failure = BackupException.of(e);
    if (isRepeated || failure.isPermanent()) {
      problems.put(id, failure.in(services.nameOf(id)));
    }
    retryMs.put(id, services.nowMs() + (isRepeated ? MAX_BACKOFF_MS / 5 : 0));
  }

  public DescribeCopies.Response progress() {
    Map<PartitionId, Long> copied = new LinkedHashMap<>();
    copies.forEach((id, copy) -> copied.put(id, copy.copiedOffsets()));
    Optional<BackupException> worst =
        problems.values().stream().max(Comparator.comparing(BackupException::isPermanent));
    return new DescribeCopies.Response(
        new LinkedHashSet<>(complete),
        copied,
        worst.map(BackupException::text).or(() -> failures.problem().map(Problem::text)),
        worst.filter(BackupException::isPermanent).isPresent()
            || failures.problem().filter(Problem::isPermanent).isPresent(),
        stops.values().stream().limit(MAX_REPORTED_GAPS).toList());
  }
}
