package io.dure.backup.restore;

import static io.dure.broker.topic.TopicCreation.createOffsetsTopic;

import io.dure.backup.core.BorrowRules;
import io.dure.backup.core.GapRules;
import io.dure.backup.host.BackupServices;
import io.dure.backup.host.Failures;
import io.dure.backup.read.Downloads;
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
import io.dure.model.RestoreGap;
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
  private static final int MAX_REPORTED_GAPS = 1_000;

  private final BackupServices services;
  private final Downloads downloads;
  private final RestoreImage restore;
  private final Failures failures = new Failures("restore the metadata and groups", MAX_BACKOFF_MS);
  private final Failures copyFailures = new Failures("restore records", 0);
  private final Failures gapFailures = new Failures("read the restore point", 0);

  /** The number of offsets of each partition in the point, and how many of them it has. */
  private final Map<PartitionId, Long> wanted = new LinkedHashMap<>();

  private final Map<PartitionId, Long> copied = new HashMap<>();
  private final Set<PartitionId> complete = new HashSet<>();
  private final Map<NodeId, List<RestoreGap.Found>> gapsByLeader = new LinkedHashMap<>();
  private Optional<Prepared> prepared = Optional.empty();
  private boolean hasTopics;
  private boolean hasGroups;
  private boolean isClosed;

  private record Prepared(RestorePlan plan, GroupRestore groups) {}

  public RestoreCoordinator(BackupServices services, Downloads downloads, RestoreImage restore) {
    this.downloads = downloads;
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
            isComplete -> {
              hasGroups = isComplete;
              failures.clear();
              if (!isComplete) {
                services.home().schedule(MAX_BACKOFF_MS, this::advance);
              }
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
          if (plan.notices().contains(RestoredSchemas.CONFLICT)
              && !restore.notices().contains(RestoredSchemas.CONFLICT)) {
            throw BackupException.permanent(
                "The cluster has got its own _schemas since the restore was planned, so schema IDs may conflict. Cancel the restore, and start it again.");
          }
          for (BackupChange.TopicCopy topic : plan.topics()) {
            for (SourcePartition it : plan.partitionsOf(topic)) {
              wanted.put(new PartitionId(topic.id(), it.id().index()), it.end() - it.start());
            }
          }
          prepared =
              Optional.of(new Prepared(plan, new GroupRestore(services, downloads, id(), plan)));
          return prepared.get();
        });
  }

  /**
   * The ACLs precede the topics that they protect. The teams follow them, because a topic may be
   * older than a rule of its team.
   */
  private Async<Unit> createTopics(RestorePlan plan) {
    return RestoredMetadata.of(services, plan)
        .then(metadata ->
            addMetadata(metadata)
                .then(_ -> Async.each(inRequests(plan.topics()), 1, this::addTopics))
                .then(_ -> Async.inGroups(metadata.teams(), 1, 1, this::addRecords)))
        .accept(_ -> hasTopics = true);
  }

  private static List<List<BackupChange.TopicCopy>> inRequests(
      List<BackupChange.TopicCopy> topics) {
    List<List<BackupChange.TopicCopy>> requests = new ArrayList<>();
    long bytes = 0;
    for (BackupChange.TopicCopy topic : topics) {
      long more = topic.borrowed().values().stream().mapToLong(BorrowRules::sizeBytes).sum();
      if (requests.isEmpty()
          || requests.getLast().size() == TOPICS_PER_REQUEST
          || bytes + more > BorrowRules.MAX_TOPIC_BYTES) {
        requests.add(new ArrayList<>());
        bytes = 0;
      }
      requests.getLast().add(topic);
      bytes += more;
    }
    return requests;
  }

  /** The cluster may have changed since the plan was shown, so there may be further notices. */
  private Async<Unit> addMetadata(RestoredMetadata metadata) {
    boolean isAnnounced = restore.notices().containsAll(metadata.notices());
    var announcement = new BackupChange.AcceptGaps(id(), List.of(), metadata.notices());
    return Async.inGroups(metadata.units(), RECORDS_PER_REQUEST, 1, this::addRecords)
        .then(_ -> isAnnounced ? Async.DONE : services.change(announcement));
  }

  private Async<Unit> addRecords(List<List<ByteBuffer>> units) {
    List<ByteBuffer> records = units.stream().flatMap(List::stream).toList();
    return services.change(new BackupChange.RestoreRecords(id(), records));
  }

  private Async<Unit> addTopics(List<BackupChange.TopicCopy> topics) {
    var change = new BackupChange.RestoreTopics(id(), topics);
    return services.change(change, image -> image.restoring(topics.getLast().id()).isPresent());
  }

  /** Returns false if groups are waiting at a gap. */
  private Async<Boolean> restoreGroups(Prepared steps) {
    if (steps.plan().offsets().isEmpty()) {
      return Async.of(true);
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
    List<NodeId> leaders =
        pending.stream()
            .flatMap(id -> image.partition(id).flatMap(PartitionImage::leader).stream())
            .distinct()
            .toList();
    gapsByLeader.keySet().retainAll(leaders);
    List<StepException> problems = new ArrayList<>();
    Async<Unit> step =
        hasGroups && pending.isEmpty()
            ? services.change(new BackupChange.EndRestore(restore.id(), false))
            : Async.all(leaders, node -> poll(node).orElse(Unit.UNIT, problems::add));
    step.onFailure(problems::add)
        .andAlways(() -> {
          copyFailures.update(problems, services.wallMs());
          noteGaps();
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
          gapsByLeader.put(node, response.gaps());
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

  /** Returns the first gaps at which the restore waits for an operator. */
  public List<RestoreGap.Found> unacceptedGaps() {
    return unaccepted().limit(MAX_REPORTED_GAPS).toList();
  }

  private Stream<RestoreGap.Found> unaccepted() {
    List<RestoreGap> accepted = UnacceptedGap.accepted(services.image());
    return Stream.concat(
            prepared.stream().flatMap(it -> it.groups().gaps().stream()),
            gapsByLeader.values().stream().flatMap(List::stream))
        .filter(it -> !GapRules.isAccepted(it.gap(), accepted));
  }

  private void noteGaps() {
    unaccepted()
        .findFirst()
        .ifPresentOrElse(
            it -> gapFailures.add(new UnacceptedGap(it), services.wallMs()), gapFailures::clear);
  }

  public Optional<Problem> problem() {
    noteGaps(); // a gap may have been accepted or found since the last poll
    return Stream.of(gapFailures, failures, copyFailures)
        .flatMap(it -> it.problem().stream())
        .max(Comparator.comparing(Problem::isPermanent));
  }
}
