package io.dure.controller.backup;

import static io.dure.controller.state.CommandJob.decided;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.CommandJob;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.topic.Assignments;
import io.dure.controller.topic.TopicCreations;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.ProducerIdRange;
import io.dure.metadata.RetentionPause;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.BackupClaim;
import io.dure.metadata.backup.BackupImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.metadata.backup.RestoreImage;
import io.dure.metadata.backup.RestoredTopic;
import io.dure.metadata.format.MetadataCodec;
import io.dure.metadata.format.MetadataFormatException;
import io.dure.model.BackupStatus;
import io.dure.model.ChunkSeries;
import io.dure.model.RestoreGap;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** Decides every {@link BackupChange}. */
public final class BackupChanges {
  private static final CommandResult DONE = new CommandResult.BackupChanged();
  private static final CommandResult ENDED =
      rejected(WireError.INVALID_REQUEST, "The restore has already ended.");

  private final ControllerContext context;
  private final long wallMs;

  public BackupChanges(ControllerContext context, long wallMs) {
    this.context = context;
    this.wallMs = wallMs;
  }

  public CommandJob decide(BackupChange change) {
    return switch (change) {
      case BackupChange.Claim c -> decided(claim(c));
      case BackupChange.SetRange c -> decided(setRange(c));
      case BackupChange.Purge c -> decided(purge(c.topic()));
      case BackupChange.ForgetPurged c -> decided(forget(c.topics()));
      case BackupChange.BeginRestore c -> decided(begin(c));
      case BackupChange.RestoreRecords c -> decided(addRecords(c));
      case BackupChange.RestoreTopics c -> createTopics(c);
      case BackupChange.AcceptGaps c -> decided(acceptGaps(c));
      case BackupChange.EndRestore c -> end(c);
    };
  }

  private CommandResult claim(BackupChange.Claim change) {
    Optional<UUID> current = context.image().backup().claim().map(BackupClaim::token);
    if (!current.equals(change.expected())
        && !current.equals(Optional.of(change.claim().token()))) {
      return rejected(
          WireError.INVALID_UPDATE_VERSION, "Another controller has taken over the backup.");
    }
    if (hasOutdatedCount(change.claim())) {
      return rejected(WireError.INVALID_UPDATE_VERSION, "The backup's metadata has changed.");
    }
    context.append(List.of(new MetadataRecord.BackupClaimed(change.claim())));
    return DONE;
  }

  /**
   * Only a claim that has reached the store updates the count of points. Any other claim copies the
   * previous count, which is outdated if it comes from an image that lacks the last update.
   */
  private boolean hasOutdatedCount(BackupClaim claim) {
    return claim
        .history()
        .filter(it -> it.storedSequence() < claim.sequence() && it.points().isPresent())
        .filter(it -> !it.points().equals(context.image().backup().history().points()))
        .isPresent();
  }

  private CommandResult setRange(BackupChange.SetRange change) {
    ClusterImage image = context.image();
    PartitionId id = change.partition();
    RemoteRange current = image.backup().remoteOf(id);
    if (current.equals(change.range())) {
      return DONE;
    }
    Optional<UUID> claim = image.backup().claim().map(BackupClaim::token);
    if (image.partition(id).filter(it -> it.epoch() == change.leaderEpoch()).isEmpty()
        || change.range().version() != current.version() + 1
        || (change.claim().isPresent() && !change.claim().equals(claim))
        || !image.topic(id.topic()).orElseThrow().isTiered()) {
      return rejected(WireError.INVALID_UPDATE_VERSION, "The tiered partition has changed.");
    }
    context.append(List.of(new MetadataRecord.RemoteRangeChanged(id, change.range())));
    return DONE;
  }

  private CommandResult purge(TopicId topic) {
    if (context.image().topic(topic).isPresent()) {
      return rejected(WireError.INVALID_REQUEST, "The cluster still has the topic.");
    }
    context.append(List.of(new MetadataRecord.BackupPurgeChanged(topic, true)));
    return DONE;
  }

  private CommandResult forget(List<TopicId> topics) {
    topics.forEach(id -> context.enqueue(new MetadataRecord.BackupPurgeChanged(id, false)));
    return DONE;
  }

  private Optional<RestoreImage> running(UUID id) {
    return context.image().backup().runningRestore().filter(it -> it.id().equals(id));
  }

  private CommandResult begin(BackupChange.BeginRestore change) {
    Optional<RestoreImage> last = context.image().backup().restore();
    if (last.filter(it -> it.id().equals(change.id())).isPresent()) {
      return DONE;
    }
    if (last.filter(RestoreImage::isRunning).isPresent()
        || !last.map(RestoreImage::id).equals(change.previous())) {
      return rejected(WireError.POLICY_VIOLATION, "Another restore has been started.");
    }
    List<MetadataRecord> records = new ArrayList<>();
    long minId =
        Math.max(context.image().backup().minProducerId(), minProducerId(change.source(), records));
    if (minId > context.image().nextProducerId()) {
      records.add(new MetadataRecord.ProducerIdsAllocated(minId));
    }
    records.add(
        new MetadataRecord.RestoreChanged(
            new RestoreImage(
                change.id(),
                change.from(),
                change.options(),
                minId,
                BackupStatus.Phase.RUNNING,
                change.notices(),
                List.of())));
    context.append(records);
    return DONE;
  }

  /**
   * Returns the ID from which this cluster's producers differ from those of the source. If the
   * source has mirrored other clusters, only a range of this cluster's own avoids their IDs.
   */
  private long minProducerId(BackupChange.Source source, List<MetadataRecord> records) {
    Optional<ProducerIdRange> range = context.image().mirrors().producerIds();
    if (range.isEmpty() && source.hasIdRange()) {
      range = Optional.of(ProducerIdRange.of(context.image().clusterIdText(), source.clusterId()));
      records.add(new MetadataRecord.ProducerIdRangeSet(range.get()));
    }
    return range
        .filter(it -> !it.contains(source.nextProducerId()))
        .map(ProducerIdRange::start)
        .orElse(source.nextProducerId());
  }

  private CommandResult addRecords(BackupChange.RestoreRecords change) {
    if (running(change.id()).isEmpty()) {
      return ENDED;
    }
    // A topic may have been created since the records were selected.
    boolean hasTopics = !BackupImage.topicsOutsideRestore(context.image()).isEmpty();
    List<MetadataRecord> records;
    try {
      records =
          change.records().stream()
              .map(MetadataCodec::decode)
              .distinct()
              .filter(this::isMissing)
              .filter(it -> !hasTopics || !isClusterWide(it))
              .toList();
    } catch (MetadataFormatException e) {
      return rejected(
          WireError.INVALID_REQUEST, "The point has unreadable metadata: " + e.getMessage());
    }
    records = withoutStrayMembers(records);
    Optional<CommandResult.Result> rejection =
        context.memoryRejection(MemoryBudget.Growth.NEW, records);
    if (rejection.isPresent()) {
      return new CommandResult.Rejected(rejection.get());
    }
    context.append(records);
    return DONE;
  }

  /** Omits the members of a team that has been deleted or displaced since it was selected. */
  private List<MetadataRecord> withoutStrayMembers(List<MetadataRecord> records) {
    Set<String> teams = new HashSet<>();
    context.image().teams().all().forEach(it -> teams.add(it.name()));
    List<MetadataRecord> kept = new ArrayList<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.TeamChanged it) {
        teams.add(it.team().name());
      }
      if (!(record instanceof MetadataRecord.TeamMemberChanged it)
          || teams.contains(it.member().team())) {
        kept.add(record);
      }
    }
    return kept;
  }

  private static boolean isClusterWide(MetadataRecord record) {
    return record instanceof MetadataRecord.ConfigChanged it
        && it.resource().kind() == ConfigResource.Kind.BROKER;
  }

  /** What this cluster already has takes precedence, so that its operator keeps access. */
  private boolean isMissing(MetadataRecord record) {
    ClusterImage image = context.image();
    return switch (record) {
      case MetadataRecord.ConfigChanged r -> !image.configs().of(r.resource()).containsKey(r.key());
      case MetadataRecord.TeamChanged r ->
          image.teams().team(r.team().name()).isEmpty()
              && image.teams().conflict(r.team()).isEmpty();
      case MetadataRecord.TeamMemberChanged r ->
          image.teams().member(r.member().principal()).isEmpty();
      case MetadataRecord.TeamPrefixReleased r ->
          image.teams().released().stream().noneMatch(it -> it.prefix().equals(r.prefix()));
      case MetadataRecord.AclCreated r -> !image.acls().contains(r.acl());
      case MetadataRecord.QuotaChanged r -> !image.quotas().of(r.entity()).containsKey(r.key());
      case MetadataRecord.ScramCredentialChanged r -> image.credentials().of(r.user()).isEmpty();
      case MetadataRecord.PreviousPasswordChanged r -> image.credentials().of(r.user()).isEmpty();
      case MetadataRecord.CredentialsLinked r -> image.credentials().of(r.user()).isEmpty();
      default -> false;
    };
  }

  private CommandJob createTopics(BackupChange.RestoreTopics change) {
    Optional<RestoreImage> restore = running(change.id());
    if (restore.isEmpty()) {
      return decided(ENDED);
    }
    return CommandJob.forEach(
        context,
        change.topics(),
        topic -> create(restore.get(), topic),
        results -> results.stream().filter(it -> !it.equals(DONE)).findFirst().orElse(DONE));
  }

  private CommandResult create(RestoreImage restore, BackupChange.TopicCopy topic) {
    if (context.image().topic(topic.id()).isPresent()) {
      return DONE;
    }
    Map<String, Optional<String>> settings = new HashMap<>();
    topic.settings().forEach((key, value) -> settings.put(key, Optional.of(value)));
    List<MetadataRecord> companions = new ArrayList<>();
    companions.add(
        new MetadataRecord.TopicRestoredFromBackup(
            new RestoredTopic(
                topic.id(),
                topic.sourceId(),
                restore.id(),
                restore.minProducerId(),
                topic.ends())));
    new TreeMap<>(topic.borrowed())
        .forEach((index, spans) ->
            companions.add(
                new MetadataRecord.RemoteRangeChanged(
                    new PartitionId(topic.id(), index), borrowedRange(spans))));
    CommandResult.Result result =
        new TopicCreations(context, new Assignments(context))
            .createWith(
                new Command.NewTopic(
                    topic.id(),
                    topic.name(),
                    topic.partitions(),
                    topic.replicationFactor(),
                    List.of(),
                    settings),
                companions.toArray(MetadataRecord[]::new));
    return result.isDone()
        ? DONE
        : rejected(
            result.error(),
            "Topic '%s' cannot be created: %s"
                .formatted(topic.name(), result.message().orElse("")));
  }

  /**
   * Gives the spans new series. These are at or above the floors of all earlier points, so that
   * expiry keeps their copies, and below every series that the partition's leaders will begin.
   */
  private RemoteRange borrowedRange(List<Span> spans) {
    long number = BackupImage.seriesNumber(context.image());
    List<ChunkSeries> sources =
        spans.stream().map(it -> it.last().series()).distinct().sorted().toList();
    List<Span> renumbered =
        spans.stream()
            .map(it -> it.in(new ChunkSeries(number, sources.indexOf(it.last().series()))))
            .toList();
    var epoch = new RemoteRange.Epoch(Span.RESTORED_EPOCH, spans.getFirst().from());
    return new RemoteRange(1, renumbered, List.of(epoch));
  }

  /** A restore does not wait at the gaps of borrowed records, so it may have finished already. */
  private CommandResult acceptGaps(BackupChange.AcceptGaps change) {
    Optional<RestoreImage> restore =
        context
            .image()
            .backup()
            .restore()
            .filter(it -> it.id().equals(change.id()) && it.phase() != BackupStatus.Phase.CANCELED);
    if (restore.isEmpty()) {
      return ENDED;
    }
    RestoreImage next = restore.get().accepting(change.gaps(), change.notices());
    if (next.gaps().size() > RestoreGap.MAX_ACCEPTED) {
      return rejected(
          WireError.POLICY_VIOLATION,
          "A restore can accept at most %d gaps. Cancel it, and restore fewer topics at a time."
              .formatted(RestoreGap.MAX_ACCEPTED));
    }
    context.append(List.of(new MetadataRecord.RestoreChanged(next)));
    return DONE;
  }

  private CommandJob end(BackupChange.EndRestore change) {
    BackupImage backup = context.image().backup();
    var phase = change.cancel() ? BackupStatus.Phase.CANCELED : BackupStatus.Phase.FINISHED;
    Optional<RestoreImage> restore = running(change.id());
    if (restore.isEmpty()) {
      boolean isRepeated =
          backup
              .restore()
              .filter(it -> it.id().equals(change.id()) && it.phase() == phase)
              .isPresent();
      return decided(isRepeated ? DONE : ENDED);
    }
    // One batch, because an incomplete topic must never become available.
    List<MetadataRecord> records = new ArrayList<>();
    if (change.cancel()) {
      backup.restoringTopics().forEach(it -> records.add(new MetadataRecord.TopicDeleted(it.id())));
    } else {
      RetentionPause pause = RetentionPause.until(wallMs);
      backup
          .restoringTopics()
          .forEach(it -> records.add(new MetadataRecord.RetentionPaused(it.id(), pause)));
    }
    records.add(new MetadataRecord.RestoreChanged(restore.get().in(phase)));
    context.append(records);
    return decided(DONE);
  }

  private static CommandResult rejected(WireError error, String message) {
    return new CommandResult.Rejected(CommandResult.Result.rejected(error, message));
  }
}
