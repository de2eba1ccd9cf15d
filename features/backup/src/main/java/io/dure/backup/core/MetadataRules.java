package io.dure.backup.core;

import io.dure.config.BackupKeys;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MetadataRecord.AclCreated;
import io.dure.metadata.MetadataRecord.ConfigChanged;
import io.dure.metadata.MetadataRecord.CredentialsLinked;
import io.dure.metadata.MetadataRecord.PreviousPasswordChanged;
import io.dure.metadata.MetadataRecord.QuotaChanged;
import io.dure.metadata.MetadataRecord.ScramCredentialChanged;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamsImage;
import io.dure.security.Acl;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which settings, ACLs, quotas, users and teams of a point a restore adds. It changes no
 * topic, group or user that the cluster already has, and no value that its operator has set.
 *
 * <p>It therefore omits a cluster-wide setting and the quotas of existing clients if the cluster
 * has a topic, the settings of an existing group, an ACL that covers an existing topic or group or
 * lies within a denial that does, and a team whose prefix is in use. It also omits a shorter {@code
 * backup.retention.ms}. A quota for a new client ID or address is added.
 */
public final class MetadataRules {
  /**
   * What the cluster has.
   *
   * @param topics the names of its topics, including the deleted ones that can return, but neither
   *     internal ones nor those of this restore
   * @param groups existing groups, at least one for each setting or ACL that concerns any
   * @param isOpen whether a resource without any ACL is open to all users
   * @param startupKeys the keys that some broker has in its startup settings
   */
  public record Existing(
      ClusterImage image,
      NavigableSet<String> topics,
      NavigableSet<String> groups,
      boolean isOpen,
      Set<String> startupKeys,
      long backupRetentionMs) {}

  /** The reasons for which a record is not restored. */
  public enum Reason {
    OWN_VALUE,
    EXISTING_TOPICS,
    EXISTING_GROUP,
    EXISTING_CLIENTS,
    EXISTING_POINTS,
    STARTUP_VALUE,
    FEATURE_LEVEL,
    PREFIX_IN_USE,
    WITHOUT_TEAM,
    /** The ACL is added for each of the restored topics that it covers instead. */
    ACCESS_TO_OTHER_TOPICS
  }

  /** A record that the cluster already has with the same value is in neither part. */
  public record Selection(List<MetadataRecord> added, Map<Reason, List<MetadataRecord>> omitted) {}

  private final Existing existing;
  private final Set<MetadataRecord> added = new LinkedHashSet<>();
  private final Map<Reason, List<MetadataRecord>> omitted = new EnumMap<>(Reason.class);

  /** The patterns of the denials that the cluster does not have yet. */
  private final List<ResourcePattern> denials;

  private MetadataRules(Existing existing, List<MetadataRecord> records) {
    this.existing = existing;
    this.denials =
        aclsIn(records)
            .filter(it ->
                it.permission() == PermissionType.DENY && !existing.image().acls().contains(it))
            .map(Acl::resource)
            .distinct()
            .toList();
  }

  public static Stream<Acl> aclsIn(List<MetadataRecord> records) {
    return records.stream()
        .flatMap(it -> it instanceof AclCreated(Acl acl) ? Stream.of(acl) : Stream.<Acl>empty());
  }

  /** Returns the first of these names that a pattern covers. */
  public static Optional<String> firstCovered(ResourcePattern pattern, NavigableSet<String> names) {
    return Optional.ofNullable(names.ceiling(pattern.isWildcard() ? "" : pattern.name()))
        .filter(pattern::covers);
  }

  /**
   * @param restored the names of the topics that the restore creates
   */
  public static Selection select(
      List<MetadataRecord> records, List<String> restored, Existing existing) {
    var rules = new MetadataRules(existing, records);
    List<ResourcePattern> omittedDenials =
        rules.denials.stream().filter(rules::affectsExisting).toList();
    for (MetadataRecord record : records) {
      switch (record) {
        case ConfigChanged it -> rules.selectSetting(it);
        case QuotaChanged it -> rules.selectQuota(it);
        case AclCreated it -> rules.selectAcl(it.acl(), restored, omittedDenials);
        case ScramCredentialChanged it -> rules.addUnless(it, rules.obstacleTo(it.user(), it));
        case PreviousPasswordChanged it -> rules.addUnless(it, rules.obstacleTo(it.user(), it));
        case CredentialsLinked it -> rules.addUnless(it, rules.obstacleTo(it.user(), it));
        case MetadataRecord.TeamPrefixReleased it -> rules.selectRelease(it);
        default -> {} // a point also has the remote ranges, which are restored with their topics
      }
    }
    rules.selectTeams(records);
    return new Selection(List.copyOf(rules.added), rules.omitted);
  }

  private void addUnless(MetadataRecord record, Optional<Reason> reason) {
    reason.ifPresentOrElse(
        it -> omitted.computeIfAbsent(it, _ -> new ArrayList<>()).add(record),
        () -> added.add(record));
  }

  private void selectSetting(ConfigChanged setting) {
    Optional<String> own =
        Optional.ofNullable(existing.image().configs().of(setting.resource()).get(setting.key()));
    if (!own.equals(setting.value())) {
      addUnless(setting, own.map(_ -> Reason.OWN_VALUE).or(() -> obstacleTo(setting)));
    }
  }

  private Optional<Reason> obstacleTo(ConfigChanged setting) {
    ConfigResource resource = setting.resource();
    boolean isConfigured = !existing.image().configs().of(resource).isEmpty();
    return switch (resource.kind()) {
      case BROKER -> obstacleToClusterWide(setting);
      case GROUP ->
          Optional.of(Reason.EXISTING_GROUP)
              .filter(_ -> isConfigured || existing.groups().contains(resource.name()));
      case CLIENT_METRICS -> Optional.of(Reason.OWN_VALUE).filter(_ -> isConfigured);
    };
  }

  private Optional<Reason> obstacleToClusterWide(ConfigChanged setting) {
    if (!existing.topics().isEmpty()) {
      return Optional.of(Reason.EXISTING_TOPICS);
    } else if (existing.startupKeys().contains(setting.key())) {
      return Optional.of(Reason.STARTUP_VALUE);
    }
    return setting
        .value()
        .flatMap(it -> BackupKeys.RETENTION_MS.in(Map.of(setting.key(), it)))
        .filter(ms -> ms < existing.backupRetentionMs())
        .map(_ -> Reason.EXISTING_POINTS);
  }

  private void selectQuota(QuotaChanged quota) {
    Optional<Double> own =
        Optional.ofNullable(existing.image().quotas().of(quota.entity()).get(quota.key()));
    List<QuotaEntity.Part> parts = quota.entity().parts();
    boolean isLimited = !existing.image().quotas().of(quota.entity()).isEmpty();
    boolean isDefault = parts.stream().allMatch(it -> it.name().isEmpty());
    boolean isOfExistingUser =
        parts.stream()
            .filter(it -> it.kind() == QuotaEntity.Kind.USER)
            .anyMatch(it -> it.name().filter(this::hasUser).isPresent());
    Optional<Reason> obstacle =
        Optional.of(Reason.EXISTING_CLIENTS)
            .filter(
                _ -> !existing.topics().isEmpty() && (isDefault || isOfExistingUser || isLimited));
    if (!own.equals(quota.value())) {
      addUnless(quota, own.map(_ -> Reason.OWN_VALUE).or(() -> obstacle));
    }
  }

  /** A member is added only to its own team, and only with all ACLs of its role. */
  private void selectTeams(List<MetadataRecord> records) {
    TeamsImage own = existing.image().teams();
    Map<String, Team> present = new HashMap<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.TeamChanged(Team team)) {
        if (!own.team(team.name()).equals(Optional.of(team))) {
          addUnless(record, obstacleTo(team));
        }
        if (added.contains(record)
            || own.team(team.name()).filter(it -> it.prefix().equals(team.prefix())).isPresent()) {
          present.put(team.name(), team);
        }
      } else if (record instanceof MetadataRecord.TeamMemberChanged(TeamMember member)
          && !own.member(member.principal()).equals(Optional.of(member))) {
        Team team = present.get(member.team());
        boolean fits =
            team != null
                && member.role().acls(team, member.principal()).stream().allMatch(this::willHave);
        addUnless(
            record,
            own.member(member.principal())
                .map(_ -> Reason.OWN_VALUE)
                .or(() -> Optional.of(Reason.WITHOUT_TEAM).filter(_ -> !fits)));
      }
    }
  }

  private void selectRelease(MetadataRecord.TeamPrefixReleased release) {
    ClusterImage image = existing.image();
    if (image.teams().released().stream().noneMatch(it -> it.prefix().equals(release.prefix()))) {
      addUnless(
          release,
          Optional.of(Reason.FEATURE_LEVEL).filter(_ -> !release.requiredLevel().isReached(image)));
    }
  }

  private Optional<Reason> obstacleTo(Team team) {
    TeamsImage own = existing.image().teams();
    if (own.team(team.name()).isPresent()) {
      return Optional.of(Reason.OWN_VALUE);
    }
    boolean hasTopics =
        team.topicPrefixes().stream()
            .anyMatch(it -> affectsExisting(ResourcePattern.prefixed(ResourceType.TOPIC, it)));
    return Optional.of(Reason.PREFIX_IN_USE)
        .filter(_ -> hasTopics || own.conflict(team).isPresent());
  }

  private boolean willHave(Acl acl) {
    return existing.image().acls().contains(acl) || added.contains(new AclCreated(acl));
  }

  private Optional<Reason> obstacleTo(String user, MetadataRecord password) {
    return hasUser(user)
        ? Optional.of(Reason.OWN_VALUE)
        : Optional.of(Reason.FEATURE_LEVEL)
            .filter(_ -> !password.requiredLevel().isReached(existing.image()));
  }

  private boolean hasUser(String name) {
    return !existing.image().credentials().of(name).isEmpty();
  }

  /**
   * An ACL within an omitted denial would give access to future resources that the source denied.
   */
  private void selectAcl(Acl acl, List<String> restored, List<ResourcePattern> omittedDenials) {
    if (existing.image().acls().contains(acl)) {
      return;
    }
    ResourcePattern pattern = acl.resource();
    boolean isOfTopics = pattern.type() == ResourceType.TOPIC;
    boolean affectsOthers =
        affectsExisting(pattern)
            || (omittedDenials.stream().anyMatch(it -> it.includes(pattern))
                && !(isOfTopics && pattern.isSingle() && restored.contains(pattern.name())));
    Reason reason = isOfTopics ? Reason.ACCESS_TO_OTHER_TOPICS : Reason.EXISTING_CLIENTS;
    addUnless(new AclCreated(acl), Optional.of(reason).filter(_ -> affectsOthers));
    if (affectsOthers && isOfTopics) {
      restored.stream()
          .filter(pattern::covers)
          .map(name -> acl.on(ResourcePattern.literal(ResourceType.TOPIC, name)))
          .filter(it -> !existing.image().acls().contains(it))
          .forEach(it -> added.add(new AclCreated(it)));
    }
  }

  /**
   * It is unknown which other resources than topics and groups are in use, so their ACLs count if
   * those of the same type could take a permission away.
   */
  private boolean affectsExisting(ResourcePattern pattern) {
    return switch (pattern.type()) {
      case TOPIC -> firstCovered(pattern, existing.topics()).isPresent();
      case GROUP -> firstCovered(pattern, existing.groups()).isPresent();
      default ->
          !existing.topics().isEmpty()
              && (existing.isOpen()
                  || denials.stream().anyMatch(it -> it.type() == pattern.type()));
    };
  }
}
