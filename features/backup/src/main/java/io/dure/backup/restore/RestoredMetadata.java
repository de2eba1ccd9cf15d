package io.dure.backup.restore;

import io.dure.backup.core.MetadataRules;
import io.dure.backup.core.MetadataRules.Reason;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.Workers;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MetadataRecord.AclCreated;
import io.dure.metadata.MetadataRecord.ConfigChanged;
import io.dure.metadata.MetadataRecord.PreviousPasswordChanged;
import io.dure.metadata.MetadataRecord.QuotaChanged;
import io.dure.metadata.MetadataRecord.ScramCredentialChanged;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.format.MetadataCodec;
import io.dure.runtime.loop.Async;
import io.dure.text.PrintableText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The settings, ACLs, quotas and users that a restore adds, as {@link MetadataRules} selects them.
 *
 * @param units the encoded records, in units that a request must not divide, because a user or a
 *     group with some of its records would count as existing
 * @param teams the encoded records of each team and its members
 * @param changes a line for each record that is added or omitted
 * @param notices the omissions that the operator must confirm
 */
public record RestoredMetadata(
    List<List<ByteBuffer>> units,
    List<List<ByteBuffer>> teams,
    List<String> changes,
    List<String> notices) {
  /** These bound the size of the plan. */
  private static final int MAX_CHANGES = 10_000;

  private static final int MAX_LINE_CHARS = 400;

  /** Must be called on the home event loop. */
  public static Async<RestoredMetadata> of(BackupServices services, RestorePlan plan) {
    List<String> topics = plan.topics().stream().map(BackupChange.TopicCopy::name).toList();
    return new ExistingState(services, services.image())
        .read(plan.metadata())
        .then(existing ->
            services.work(
                Workers.Lane.CONTROL,
                () -> of(MetadataRules.select(plan.metadata(), topics, existing))));
  }

  private static RestoredMetadata of(MetadataRules.Selection selection) {
    Map<Object, List<ByteBuffer>> units = new LinkedHashMap<>();
    Map<Object, List<ByteBuffer>> teams = new LinkedHashMap<>();
    Set<String> lines = new LinkedHashSet<>();
    for (MetadataRecord record : selection.added()) {
      (record instanceof MetadataRecord.OfTeam ? teams : units)
          .computeIfAbsent(ownerOf(record), _ -> new ArrayList<>())
          .add(ByteBuffer.wrap(MetadataCodec.encode(record)));
      lines.add("adds " + text(record));
    }
    List<String> notices = new ArrayList<>();
    selection
        .omitted()
        .forEach((reason, records) -> {
          List<String> texts = records.stream().map(RestoredMetadata::text).toList();
          texts.forEach(it -> lines.add("omits " + it + ", " + text(reason)));
          if (reason != Reason.OWN_VALUE) {
            notices.add("Not restored, " + text(reason) + ": " + RestorePoint.listed(texts) + ".");
          }
        });
    List<String> changes = new ArrayList<>(lines.stream().limit(MAX_CHANGES).toList());
    if (lines.size() > MAX_CHANGES) {
      changes.add("adds or omits " + (lines.size() - MAX_CHANGES) + " more");
    }
    return new RestoredMetadata(
        List.copyOf(units.values()), List.copyOf(teams.values()), changes, notices);
  }

  private static Object ownerOf(MetadataRecord record) {
    return switch (record) {
      case ScramCredentialChanged it -> it.user();
      case ConfigChanged it -> it.resource();
      case QuotaChanged it -> it.entity();
      case MetadataRecord.TeamChanged it -> it.team().name();
      case MetadataRecord.TeamMemberChanged it -> it.member().team();
      case PreviousPasswordChanged it -> it.user();
      case MetadataRecord.CredentialsLinked it -> it.user();
      default -> record;
    };
  }

  private static String text(Reason reason) {
    return switch (reason) {
      case OWN_VALUE -> "because this cluster has its own";
      case EXISTING_TOPICS -> "because this cluster already has topics";
      case EXISTING_GROUP -> "because the group exists in this cluster";
      case EXISTING_CLIENTS -> "to leave the clients of this cluster unchanged";
      case EXISTING_POINTS -> "because this cluster's restore points would expire earlier";
      case FEATURE_LEVEL -> "because the upgrade of this cluster is not finalized";
      case PREFIX_IN_USE -> "because topics or a team of this cluster use the prefix";
      case WITHOUT_TEAM -> "because the team or the ACLs of the role are not restored";
      case STARTUP_VALUE -> "because a broker was started with its own value";
      case ACCESS_TO_OTHER_TOPICS ->
          "except for the restored topics, to leave the access to others unchanged";
    };
  }

  private static String text(MetadataRecord record) {
    String text =
        switch (record) {
          case ConfigChanged it ->
              "setting %s=%s of %s".formatted(it.key(), it.value().orElse(""), text(it.resource()));
          case QuotaChanged it ->
              "quota %s=%s of %s"
                  .formatted(
                      it.key(),
                      it.value().map(RestoredMetadata::number).orElse(""),
                      text(it.entity()));
          case MetadataRecord.TeamChanged it -> it.team().text();
          case MetadataRecord.TeamMemberChanged it -> it.member().text();
          case MetadataRecord.TeamPrefixReleased it ->
              "prefix " + it.prefix() + " of a former team";
          case AclCreated it -> "ACL " + it.acl().text();
          case ScramCredentialChanged it -> "user " + it.user();
          case PreviousPasswordChanged it -> "previous password of user " + it.user();
          case MetadataRecord.CredentialsLinked it ->
              (it.linked() ? "link" : "separation") + " of the credentials of user " + it.user();
          default -> throw new IllegalArgumentException("not restored: " + record.getClass());
        };
    return PrintableText.escape(
        text.length() > MAX_LINE_CHARS ? text.substring(0, MAX_LINE_CHARS) + "..." : text);
  }

  private static String text(ConfigResource resource) {
    return switch (resource.kind()) {
      case BROKER -> "all brokers";
      case GROUP -> "group " + resource.name();
      case CLIENT_METRICS -> "client metrics subscription " + resource.name();
    };
  }

  private static String text(QuotaEntity entity) {
    return entity.parts().stream()
        .map(it -> it.kind().kafkaName() + " " + it.name().orElse("<default>"))
        .collect(Collectors.joining(" and "));
  }

  private static String number(double value) {
    return value == (long) value ? Long.toString((long) value) : Double.toString(value);
  }
}
