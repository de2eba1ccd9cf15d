package io.dure.backup.restore;

import static io.dure.broker.topic.TopicCreation.createOffsetsTopic;
import static java.util.Objects.requireNonNull;

import io.dure.backup.host.BackupServices;
import io.dure.backup.host.Failures;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BackupException.Kind;
import io.dure.backup.store.Workers;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.broker.request.Cluster;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.RestoreImage;
import io.dure.model.BackupStatus.Problem;
import io.dure.model.BackupStatus.Progress;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Drives a restore while this node is the active controller: it creates the metadata and the
 * topics, restores the groups, waits for the leaders, and then makes all topics available at once.
 * Every step can be repeated. Confined to the home event loop.
 */
public final class RestoreCoordinator {
  private static final int RECORDS_PER_REQUEST = 500;
  private static final int TOPICS_PER_REQUEST = 100;
  private static final long POLL_MS = 100;
  private static final long MAX_BACKOFF_MS = 5_000;

  private final BackupServices services;
  private final RestoreImage restore;
  private final Failures failures = new Failures("restore the metadata and groups", MAX_BACKOFF_MS);
  private final Failures copyFailures = new Failures("restore records", 0);

  /** The number of offsets of each partition in the point, and how many of them it has. */
  private final Map<PartitionId, Long> wanted = new LinkedHashMap<>();

  private final Map<PartitionId, Long> copied = new HashMap<>();
  private final Set<PartitionId> complete = new HashSet<>();
  private Optional<Prepared> prepared = Optional.empty();
  private boolean hasTopics;
  private boolean hasGroups;
  private boolean isClosed;

  private record Prepared(RestorePlan plan, GroupRestore groups) {}

  public RestoreCoordinator(BackupServices services, RestoreImage restore) {
    this.services = services;
    this.restore = restore;
  }

  public UUID id() {
    return restore.id();
  }

  public void start() {
    advance();
    poll();
  }

  public void close() {
    isClosed = true;
  }

  private void advance() {
    if (isClosed) {
      return;
    }
    long wallMs = services.wallMs();
    prepared
        .map(Async::of)
        .orElseGet(this::prepare)
        .then(it -> (hasTopics ? Async.DONE : createTopics(it.plan())).then(_ -> restoreGroups(it)))
        .run(
            _ -> {
              hasGroups = true;
              failures.clear();
            },
            e -> services.home().schedule(failures.add(e, wallMs), this::advance));
  }

  private Async<Prepared> prepare() {
    ClusterImage image = services.image();
    return services
        .work(
            Workers.Lane.CONTROL,
            () ->
                RestorePlan.of(
                    services,
                    image,
                    OpenedPoint.open(services, restore.from()),
                    id(),
                    restore.options()))
        .map(plan -> {
          var sources = plan.opened().parts(restore.from().url());
          for (BackupChange.TopicCopy topic : plan.topics()) {
            for (int i = 0; i < topic.partitions(); i++) {
              var source = requireNonNull(sources.get(new PartitionId(topic.sourceId(), i)));
              wanted.put(
                  new PartitionId(topic.id(), i),
                  source.getLast().offsets().end() - source.getFirst().offsets().start());
            }
          }
          prepared = Optional.of(new Prepared(plan, new GroupRestore(services, id(), plan)));
          return prepared.get();
        });
  }

  /** The ACLs precede the topics that they protect. */
  private Async<Unit> createTopics(RestorePlan plan) {
    return Async.inGroups(plan.records(), RECORDS_PER_REQUEST, 1, this::addRecords)
        .then(_ -> Async.inGroups(plan.topics(), TOPICS_PER_REQUEST, 1, this::addTopics))
        .accept(_ -> hasTopics = true);
  }

  private Async<Unit> addRecords(List<List<ByteBuffer>> units) {
    List<ByteBuffer> records = units.stream().flatMap(List::stream).toList();
    return services.change(new BackupChange.RestoreRecords(id(), records));
  }

  private Async<Unit> addTopics(List<BackupChange.TopicCopy> topics) {
    var change = new BackupChange.RestoreTopics(id(), topics);
    return services.change(change, image -> image.restoring(topics.getLast().id()).isPresent());
  }

  private Async<Unit> restoreGroups(Prepared steps) {
    if (steps.plan().offsets().isEmpty()) {
      return Async.DONE;
    }
    Cluster cluster = services.cluster();
    Async<Unit> created =
        (done, _) ->
            createOffsetsTopic(
                cluster,
                services.broker(),
                services.rng(),
                services.home(),
                () -> done.accept(Unit.UNIT));
    return created.then(_ -> steps.groups().run());
  }

  private void poll() {
    if (isClosed) {
      return;
    }
    ClusterImage image = services.image();
    List<PartitionId> pending = pending(image);
    List<StepException> problems = new ArrayList<>();
    Async<Unit> step =
        hasGroups && pending.isEmpty()
            ? services.change(new BackupChange.EndRestore(restore.id(), false))
            : Async.all(
                pending.stream()
                    .flatMap(id -> image.partition(id).flatMap(PartitionImage::leader).stream())
                    .distinct()
                    .toList(),
                node -> poll(node).orElse(Unit.UNIT, problems::add));
    step.onFailure(problems::add)
        .andAlways(() -> {
          copyFailures.update(problems, services.wallMs());
          services.home().schedule(POLL_MS + wanted.size() / 20, this::poll);
        });
  }

  /** A topic that an earlier controller has created counts even if it has been purged since. */
  private List<PartitionId> pending(ClusterImage image) {
    Stream<PartitionId> created =
        image.backup().restoringTopics().stream()
            .flatMap(it -> image.topic(it.id()).orElseThrow().partitions().stream())
            .map(PartitionImage::id);
    return Stream.concat(wanted.keySet().stream(), created)
        .filter(id -> !complete.contains(id))
        .toList();
  }

  private Async<Unit> poll(NodeId node) {
    return services
        .request(node, new BackupRequest.DescribeCopies(restore.id()))
        .accept(response -> {
          complete.addAll(response.complete());
          response.copied().forEach((id, offsets) -> copied.merge(id, offsets, Math::max));
          if (response.problem().isPresent()) {
            var kind = response.isPermanent() ? Kind.PERMANENT : Kind.TRANSIENT;
            throw new BackupException(kind, response.problem().get());
          }
        });
  }

  public Optional<Progress> progress() {
    complete.forEach(id -> copied.put(id, wanted.getOrDefault(id, 0L)));
    long all = wanted.values().stream().mapToLong(Long::longValue).sum();
    long done = copied.values().stream().mapToLong(Long::longValue).sum();
    return prepared.map(it ->
        new Progress(
            it.plan().topics().size(), wanted.size(), complete.size(), all, done, hasGroups));
  }

  public Optional<Problem> problem() {
    return Stream.of(failures, copyFailures)
        .flatMap(it -> it.problem().stream())
        .max(Comparator.comparing(Problem::isPermanent));
  }
}
