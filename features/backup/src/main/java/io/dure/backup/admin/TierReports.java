package io.dure.backup.admin;

import static io.dure.security.AclOperation.DESCRIBE;

import io.dure.backup.host.BackupServices;
import io.dure.backup.read.GapException;
import io.dure.backup.tier.RecentProblems;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.metadata.TopicImage;
import io.dure.model.TierUsage;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.rpc.BackupRequest.MeasureTiers;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.runtime.partition.api.LogReading;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Reports the {@link TierUsage} of partitions, on the home event loop. Never reads a bucket. */
public record TierReports(BackupServices services, RecentProblems problems) {
  /** Shorter than the time for which the console and the commands wait. */
  private static final long TIMEOUT_MS = 1_500;

  private static final int CONCURRENT_PARTITIONS = 64;
  private static final long AGE_TIMEOUT_MS = 1_000;

  private static final DescribeTiers.Response NONE = new DescribeTiers.Response(Map.of());

  public void register(Operations table, RequestHandlers peers) {
    table.read(
        DescribeTiers.class,
        Permission.topic(DESCRIBE),
        (request, context, done, _) -> {
          List<String> names = new ArrayList<>(request.topics());
          names.removeIf(it -> !context.access().allows(DESCRIBE, ResourceType.TOPIC, it));
          boolean showsCauses = context.access().allowsQuietlyOnCluster(DESCRIBE);
          services
              .home()
              .execute(() ->
                  describe(names)
                      .map(it -> showsCauses ? it : withoutCauses(it))
                      .run(done, _ -> done.accept(NONE)));
        });
    services.serve(peers, DescribeTiers.class, it -> describe(it.topics()), _ -> NONE);
    services.serve(peers, MeasureTiers.class, it -> measure(it.topics()), _ -> NONE);
  }

  private static DescribeTiers.Response withoutCauses(DescribeTiers.Response response) {
    Map<String, Map<Integer, TierUsage>> topics = new TreeMap<>(response.topics());
    topics.replaceAll((_, partitions) -> new TreeMap<>(partitions));
    topics.values().forEach(partitions -> partitions.replaceAll((_, it) -> it.withoutCause()));
    return new DescribeTiers.Response(topics);
  }

  private List<TopicImage> tiered(List<String> names) {
    return names.stream()
        .distinct()
        .flatMap(name -> services.image().topic(name).stream())
        .filter(TopicImage::isTiered)
        .toList();
  }

  private Async<DescribeTiers.Response> describe(List<String> names) {
    Map<String, Map<Integer, TierUsage>> topics = new TreeMap<>();
    Set<NodeId> leaders = new LinkedHashSet<>();
    for (TopicImage topic : tiered(names)) {
      topics.put(topic.name(), new TreeMap<>());
      topic.partitions().forEach(it -> it.leader().ifPresent(leaders::add));
    }
    var request = new MeasureTiers(List.copyOf(topics.keySet()));
    Consumer<DescribeTiers.Response> add = it -> topics.forEach((k, all) -> all.putAll(it.of(k)));
    return Async.all(
            leaders,
            it -> services.request(it, request, TIMEOUT_MS).orElse(NONE, _ -> {}).accept(add))
        .map(_ -> new DescribeTiers.Response(topics));
  }

  private Async<DescribeTiers.Response> measure(List<String> names) {
    Map<String, Map<Integer, TierUsage>> topics = new TreeMap<>();
    List<Async<Unit>> steps = new ArrayList<>();
    for (TopicImage topic : tiered(names)) {
      Map<Integer, TierUsage> led = topics.computeIfAbsent(topic.name(), _ -> new TreeMap<>());
      topic.partitions().stream()
          .filter(it -> it.leader().equals(Optional.of(services.self())))
          .forEach(it -> steps.add(usage(it.id()).accept(its -> led.put(it.id().index(), its))));
    }
    return Async.each(steps, CONCURRENT_PARTITIONS, it -> it.orElse(Unit.UNIT, _ -> {}))
        .map(_ -> new DescribeTiers.Response(topics));
  }

  private Async<TierUsage> usage(PartitionId id) {
    Async<LocateOutcome> located =
        (done, _) ->
            services.partitions().locate(id, new Locate.Uploaded(false), -1, services.home(), done);
    return located.then(outcome -> {
      long offset = outcome instanceof LocateOutcome.Found found ? found.offset() : -1;
      Optional<StepException> problem = problems.of(id);
      return ageMs(id, offset)
          .then(ageMs ->
              services.onLog(
                  id,
                  log ->
                      new TierUsage(
                          log.sizeBytes(),
                          log.remoteRange().estimatedBytes(),
                          ageMs,
                          problem.map(StepException::text),
                          problem.flatMap(TierReports::lost))));
    });
  }

  private static Optional<TierUsage.Lost> lost(StepException problem) {
    return problem instanceof GapException found
        ? Optional.of(new TierUsage.Lost(found.gap().from(), found.gap().end()))
        : Optional.empty();
  }

  private Async<Optional<Long>> ageMs(PartitionId id, long offset) {
    if (offset < 0) {
      return Async.of(Optional.empty());
    }
    var age = new BatchAge(offset, services.wallMs());
    Partitions partitions = services.partitions();
    return (done, _) ->
        partitions
            .loopOf(id)
            .execute(() ->
                LogReading.run(partitions, id, AGE_TIMEOUT_MS, age)
                    .andAlways(() -> services.home().execute(() -> done.accept(age.ms()))));
  }
}
