package io.dure.admin;

import io.dure.config.BackupKeys;
import io.dure.config.ShareGroupKeys;
import io.dure.config.TopicKeys;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.ProposedChange.AddAcl;
import io.dure.rpc.ProposedChange.AddPartitions;
import io.dure.rpc.ProposedChange.AlterTeam;
import io.dure.rpc.ProposedChange.ConfigureBrokers;
import io.dure.rpc.ProposedChange.ConfigureGroup;
import io.dure.rpc.ProposedChange.ConfigureTopic;
import io.dure.rpc.ProposedChange.CreateTopic;
import io.dure.rpc.ProposedChange.CreateUser;
import io.dure.rpc.ProposedChange.DeleteGroup;
import io.dure.rpc.ProposedChange.DeleteSchema;
import io.dure.rpc.ProposedChange.DeleteTopic;
import io.dure.rpc.ProposedChange.DeleteUser;
import io.dure.rpc.ProposedChange.ReassignTopic;
import io.dure.rpc.ProposedChange.RemoveAcl;
import io.dure.rpc.ProposedChange.ReplacePassword;
import io.dure.rpc.ProposedChange.TruncateTopic;
import io.dure.security.PermissionType;
import java.util.Optional;
import java.util.Set;

/** What can be said about a change without the state of a cluster. */
public final class ChangeRisks {
  private static final Set<String> PERIODS =
      Set.of(TopicKeys.RESTORE_WINDOW_MS.key(), BackupKeys.RETENTION_MS.key());

  private ChangeRisks() {}

  /** Returns whether a change counts as a loss if its effect is unknown. */
  public static boolean mayLose(ProposedChange change) {
    return switch (change) {
      case CreateTopic _, CreateUser _ -> false;
      case ConfigureTopic it ->
          it.settings().keySet().stream().anyMatch(RetentionChange.KEYS::contains);
      case ConfigureBrokers it ->
          it.settings().keySet().stream()
              .anyMatch(key -> isRetentionOfBrokers(key) || PERIODS.contains(key));
      case ConfigureGroup it ->
          it.settings()
              .getOrDefault(ShareGroupKeys.DEAD_LETTER_TOPIC.key(), Optional.of("unchanged"))
              .orElse("")
              .isBlank();
      case AddAcl it -> it.acl().permission() == PermissionType.DENY;
      case RemoveAcl it -> it.acl().permission() == PermissionType.ALLOW;
      case AlterTeam(TeamChange.Define it) ->
          it.expected().filter(old -> lowersStorageLimit(old, it.definition())).isPresent();
      case AlterTeam(TeamChange.Share it) -> it.isRevoked();
      case AlterTeam it -> !(it.change() instanceof TeamChange.AddMember);
      case DeleteTopic _,
          AddPartitions _,
          TruncateTopic _,
          ReassignTopic _,
          DeleteGroup _,
          DeleteUser _,
          ReplacePassword _,
          DeleteSchema _ ->
          true;
    };
  }

  /** Returns whether topics inherit a part of their retention from this broker setting. */
  public static boolean isRetentionOfBrokers(String key) {
    return RetentionChange.KEYS.contains(key.replaceFirst("^log\\.", ""));
  }

  public static boolean lowersStorageLimit(Team before, Team after) {
    return after.limits().storageBytes().orElse(Long.MAX_VALUE)
        < before.limits().storageBytes().orElse(Long.MAX_VALUE);
  }

  /** Names what a change concerns. */
  public static String subject(ProposedChange change) {
    return switch (change) {
      case CreateTopic it -> "topic " + it.topic();
      case DeleteTopic it -> "topic " + it.topic();
      case AddPartitions it -> "topic " + it.topic();
      case TruncateTopic it -> "topic " + it.topic();
      case ReassignTopic it -> "topic " + it.topic();
      case ConfigureTopic it -> "topic " + it.topic();
      case ConfigureBrokers it -> it.broker().map(id -> "broker " + id).orElse("all brokers");
      case ConfigureGroup it -> "group " + it.group();
      case DeleteGroup it -> "group " + it.group();
      case AddAcl it -> "the access of " + AclText.user(it.acl().principal());
      case RemoveAcl it -> "the access of " + AclText.user(it.acl().principal());
      case CreateUser it -> "the access of " + it.user();
      case DeleteUser it -> "the access of " + it.user();
      case ReplacePassword it -> "the access of " + it.user();
      case AlterTeam it -> "team " + it.change().team();
      case DeleteSchema it -> "subject " + it.subject();
    };
  }
}
