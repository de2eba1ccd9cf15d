package io.dure.controller.state;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.ControllerEffect;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.RestoreImage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Derives audit entries from the records that the controller appends on its own. The entries
 * therefore describe what has changed, whichever code has decided it.
 *
 * @param before the image without the batch of records
 * @param after the image with it
 */
record OwnChanges(ClusterImage before, ClusterImage after) {
  /** Describes one batch, which has turned the image {@code before} into {@code after}. */
  static void describe(
      String cause,
      List<MetadataRecord> records,
      ClusterImage before,
      ClusterImage after,
      Consumer<ControllerEffect> effects) {
    var batch = new OwnChanges(before, after);
    Set<String> changes = new LinkedHashSet<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.TopicDeleted r
          && before.topic(r.topic()).orElseThrow().isDeleted()) {
        // The broker's log has only the first entry of each effect, and must have all of these.
        String change = "erased the deleted topic " + batch.name(r.topic());
        effects.accept(new ControllerEffect.Audit(cause, List.of(change)));
      } else {
        batch.entry(record).ifPresent(changes::add);
      }
    }
    if (!changes.isEmpty()) {
      effects.accept(new ControllerEffect.Audit(cause, List.copyOf(changes)));
    }
  }

  /**
   * Describes a record, without secrets. The switch has no default, so that a new record does not
   * compile until it has an entry, or a reason to have none.
   */
  private Optional<String> entry(MetadataRecord record) {
    return switch (record) {
      case MetadataRecord.AclCreated r -> entry("added ACL: %s", r.acl().text());
      case MetadataRecord.AclDeleted r -> entry("removed ACL: %s", r.acl().text());
      case MetadataRecord.ScramCredentialChanged r ->
          entry(
              "%s credentials of user %s",
              r.credential().isPresent() ? "set" : "deleted", r.user());
      case MetadataRecord.PreviousPasswordChanged r ->
          entry(
              "%s the previous password of user %s",
              r.password().isPresent() ? "set" : "revoked", r.user());
      case MetadataRecord.QuotaChanged r ->
          entry(
              "changed the quotas of %s: %s",
              text(r.entity()), assignment(r.key(), r.value().map(OwnChanges::plain)));
      case MetadataRecord.TeamChanged r -> entry("created %s", r.team().text());
      case MetadataRecord.TeamRemoved r -> entry("deleted team %s", r.name());
      case MetadataRecord.TeamMemberChanged r -> entry("added %s", r.member().text());
      case MetadataRecord.TeamMemberRemoved r -> entry("removed %s from its team", r.principal());
      case MetadataRecord.TeamPrefixReleased r ->
          entry("marked the prefix %s of a former team", r.prefix());
      case MetadataRecord.ConfigChanged r -> configured(r);
      case MetadataRecord.FeatureLevelSet r ->
          entry("set feature %s to level %d", r.feature(), r.level());
      case MetadataRecord.BrokerRemoved r -> entry("unregistered broker %d", r.node().value());
      case MetadataRecord.TopicCreated r ->
          entry(
              "created topic %s with %d partitions and the settings %s",
              r.name(), partitions(r.topic()), new TreeMap<>(topic(r.topic()).configs()));
      case MetadataRecord.PartitionCreated(PartitionId id, var _) ->
          entry("increased topic %s to %d partitions", name(id.topic()), partitions(id.topic()))
              .filter(_ -> !isNew(id.topic()));
      case MetadataRecord.TopicConfigured r ->
          entry("configured topic %s: %s", name(r.topic()), assignment(r.key(), r.value()))
              .filter(_ -> !isNew(r.topic()));
      case MetadataRecord.TopicDeleted r -> entry("erased topic %s", name(r.topic()));
      case MetadataRecord.TopicRetained r -> entry("deleted topic %s", name(r.topic()));
      case MetadataRecord.TopicRestored r ->
          entry("restored topic %s as %s", name(r.topic()), r.name());
      case MetadataRecord.MirroredPartitionChanged r -> stoppedOrResumed(r);
      case MetadataRecord.ProducerIdsAllocated r ->
          entry("reserved the producer IDs below %d", r.end());
      case MetadataRecord.ProducerIdRangeSet r ->
          entry("moved the producer IDs to the range from %d", r.range().start());
      case MetadataRecord.RestoreChanged(RestoreImage it) ->
          entry(
                  "the restore of point %s is %s",
                  it.from().name(), it.phase().name().toLowerCase(Locale.ROOT))
              .filter(_ -> !it.isRunning() || before.backup().runningRestore().isEmpty());
      case MetadataRecord.RemoteRangeChanged(PartitionId id, var _) ->
          entry("added the tiered records of a backup to topic %s", name(id.topic()))
              .filter(_ -> isNew(id.topic()));
      // These accompany the creation or the restore of a topic.
      case MetadataRecord.RetentionPaused _,
          MetadataRecord.StorageNameSet _,
          MetadataRecord.BothReplicasRequired _,
          MetadataRecord.CredentialsLinked _,
          MetadataRecord.DefaultReplicationFactorSet _,
          MetadataRecord.ManuallyAssigned _,
          MetadataRecord.TopicRestoredFromBackup _ ->
          Optional.empty();
      // Membership, leadership and placement change routinely.
      case MetadataRecord.ClusterFormed _,
          MetadataRecord.BrokerRegistered _,
          MetadataRecord.BrokerFenced _,
          MetadataRecord.BrokerUnfenced _,
          MetadataRecord.VotersChanged _,
          MetadataRecord.LeaderAppointed _,
          MetadataRecord.EpochOpened _,
          MetadataRecord.LeaderLost _,
          MetadataRecord.InSyncChanged _,
          MetadataRecord.TargetSet _,
          MetadataRecord.ReplicationFactorRequested _ ->
          Optional.empty();
      // These record the progress of an operation whose request has an entry.
      case MetadataRecord.OfMirror _,
          MetadataRecord.JoinTokenChanged _,
          MetadataRecord.JoinTokenRemoved _,
          MetadataRecord.BackupClaimed _,
          MetadataRecord.BackupPurgeChanged _ ->
          Optional.empty();
    };
  }

  private static Optional<String> entry(String format, Object... arguments) {
    return Optional.of(format.formatted(arguments));
  }

  /** Only groups have no secrets among their settings. */
  private static Optional<String> configured(MetadataRecord.ConfigChanged change) {
    ConfigResource resource = change.resource();
    boolean isPlain = resource.kind() == ConfigResource.Kind.GROUP || change.value().isEmpty();
    return entry(
        "configured %s %s: %s",
        resource.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '),
        resource.name().isEmpty() ? "default" : resource.name(),
        isPlain ? assignment(change.key(), change.value()) : "set " + change.key());
  }

  private Optional<String> stoppedOrResumed(MetadataRecord.MirroredPartitionChanged change) {
    PartitionId id = change.partition();
    var stop = change.state().stop();
    if (stop.equals(before.mirrors().partition(id).stop())) {
      return Optional.empty();
    }
    String name = name(id.topic()) + "-" + id.index();
    return stop.isPresent()
        ? entry(
            "stopped partition %s at offset %d: %s", name, stop.get().offset(), stop.get().cause())
        : entry("resumed partition %s", name);
  }

  private static String assignment(String key, Optional<String> value) {
    return value.map(it -> "set " + key + "=" + it).orElse("unset " + key);
  }

  private static String plain(double value) {
    return value == (long) value ? Long.toString((long) value) : Double.toString(value);
  }

  private static String text(QuotaEntity entity) {
    return entity.parts().stream()
        .map(it -> it.kind().kafkaName() + " " + it.name().orElse("default"))
        .sorted()
        .collect(Collectors.joining(" and "));
  }

  private boolean isNew(TopicId id) {
    return before.topic(id).isEmpty();
  }

  private TopicImage topic(TopicId id) {
    return before.topic(id).or(() -> after.topic(id)).orElseThrow();
  }

  private String name(TopicId id) {
    return topic(id).name();
  }

  private int partitions(TopicId id) {
    return after.topic(id).orElseThrow().partitions().size();
  }
}
