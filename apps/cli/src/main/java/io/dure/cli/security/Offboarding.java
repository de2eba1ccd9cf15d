package io.dure.cli.security;

import io.dure.admin.AclText;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.OwnPermissions;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.topic.TopicPurge;
import io.dure.config.ShareGroupKeys;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.ClientAdminRequest.DisconnectClients;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.TeamReport;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Everything that a team has in the cluster, and its removal. The team itself is deleted afterward,
 * so an interrupted removal can be repeated.
 */
final class Offboarding {
  private final ClusterOptions cluster;
  private final Admin admin;
  private final Team team;
  private final UserRemoval removal;

  private final List<TopicListing> topics;
  private final List<ListDeletedTopics.Topic> deletedTopics;
  private final List<String> groups;

  /** The groups that have settings, which outlast their deletion. */
  private final List<String> configuredGroups;

  private final List<String> subjects;
  private final List<UserRemoval.User> users = new ArrayList<>();

  /** The members that only lose their role, because they have other permissions in the cluster. */
  private final List<String> keptUsers = new ArrayList<>();

  /** The ACLs on the team's resources that end with neither a role nor a user. */
  private final List<Acl> acls;

  Offboarding(ClusterOptions cluster, Admin admin, TeamReport report)
      throws ExecutionException, InterruptedException {
    this.cluster = cluster;
    this.admin = admin;
    this.team = report.team();
    OwnPermissions.require(cluster, List.of(Item.onCluster(AclOperation.ALTER)));
    this.removal = new UserRemoval(cluster, admin);
    topics =
        admin.listTopics().listings().get().stream()
            .filter(it -> team.ownsTopic(it.name()))
            .sorted(Comparator.comparing(TopicListing::name))
            .toList();
    deletedTopics =
        cluster
            .connection()
            .dureAdmin()
            .call(new ListDeletedTopics(Optional.empty()))
            .topics()
            .stream()
            .filter(it -> team.ownsTopic(it.name()))
            .toList();
    groups = own(admin.listGroups().all().get().stream().map(GroupListing::groupId));
    configuredGroups =
        own(
            OptionalDetails.await(
                    admin
                        .listConfigResources(
                            Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                        .all())
                .stream()
                .flatMap(Collection::stream)
                .map(ConfigResource::name));
    subjects = subjects();
    findUsers(report);
    Set<Acl> ending = new HashSet<>();
    report.members().forEach(it -> ending.addAll(it.role().acls(team, it.principal())));
    users.forEach(it -> ending.addAll(it.acls()));
    acls =
        removal.acls().stream()
            .filter(it -> team.owns(it.resource()) && !ending.contains(it))
            .toList();
  }

  private List<String> own(Stream<String> names) {
    return names.filter(it -> it.startsWith(team.prefix())).distinct().sorted().toList();
  }

  private List<String> subjects() throws InterruptedException {
    if (OptionalDetails.registryUrls(cluster, admin).isEmpty()) {
      return List.of();
    }
    return team.topicPrefixes().stream()
        .flatMap(it -> cluster.connection().registry().subjects(it, true))
        .map(it -> it.subject())
        .distinct()
        .toList();
  }

  /** A topic that another team has shared with a member is no reason to keep that user. */
  private void findUsers(TeamReport report) throws ExecutionException, InterruptedException {
    List<Team> teams = TeamCommand.client(cluster).list().stream().map(TeamReport::team).toList();
    Set<String> superUsers = AuthorizerSettings.read(admin).superUsers().orElse(Set.of());
    for (TeamMember member : report.members()) {
      String name = AclText.user(member.principal());
      Optional<UserRemoval.User> user =
          member.principal().startsWith(Team.USER_TYPE) ? removal.find(name) : Optional.empty();
      boolean isNeeded =
          superUsers.contains(member.principal())
              || cluster.settings().loginName().equals(Optional.of(name))
              || user.stream()
                  .flatMap(it -> it.acls().stream())
                  .anyMatch(acl ->
                      team.allowsOutside(acl)
                          && teams.stream().noneMatch(it -> it.canShareWith(acl)));
      if (isNeeded) {
        keptUsers.add(name);
      } else {
        user.ifPresent(users::add);
      }
    }
  }

  /** The resources of one kind, with the field that lists them in JSON and their label in text. */
  record Kind(String field, String label, List<String> names) {}

  /** Returns what is erased or kept. */
  List<Kind> contents() {
    List<String> deleted = deletedTopics.stream().map(ListDeletedTopics.Topic::name).toList();
    return List.of(
        new Kind("topics", "topics", topics.stream().map(TopicListing::name).toList()),
        new Kind("deletedTopics", "deleted topics", deleted),
        new Kind("groups", "groups", groups),
        new Kind("subjects", "subjects", subjects),
        new Kind("users", "users", users.stream().map(UserRemoval.User::name).toList()),
        new Kind("otherAcls", "other ACLs", acls.stream().map(AclText::describe).toList()),
        new Kind("remainingUsers", "users that remain", keptUsers));
  }

  List<ProposedChange> changes() {
    List<ProposedChange> changes = new ArrayList<>();
    topics.forEach(it -> changes.add(new ProposedChange.DeleteTopic(it.name(), true)));
    groups.forEach(it -> changes.add(new ProposedChange.DeleteGroup(it, List.of())));
    subjects.forEach(it -> changes.add(new ProposedChange.DeleteSchema(it, true)));
    users.forEach(it -> changes.add(new ProposedChange.DeleteUser(it.name())));
    acls.forEach(it -> changes.add(new ProposedChange.RemoveAcl(it)));
    return changes;
  }

  /** Revokes all access first, so that no client creates a topic or a group meanwhile. */
  void erase() throws ExecutionException, InterruptedException {
    removal.delete(users);
    AclChangeCommand.remove(admin, acls);
    for (UserRemoval.User user : users) {
      var selection = Selection.ofUser(Team.USER_TYPE + user.name());
      cluster.connection().dureAdmin().call(new DisconnectClients(selection));
    }
    // The request deletes a group of any type.
    admin.deleteConsumerGroups(groups).all().get();
    removeGroupSettings();
    TopicPurge.erase(
        admin,
        cluster.connection().dureAdmin(),
        topics.stream().map(TopicListing::topicId).toList(),
        deletedTopics.stream().map(ListDeletedTopics.Topic::id).toList());
    subjects.forEach(it -> cluster.connection().registry().delete(it, Optional.empty(), true));
  }

  private void removeGroupSettings() throws ExecutionException, InterruptedException {
    for (String group : configuredGroups) {
      List<AlterConfigOp> removals =
          ShareGroups.overrides(admin, group).keySet().stream()
              .filter(it -> !it.equals(ShareGroupKeys.DEAD_LETTER_AUTHOR.key()))
              .map(it -> new AlterConfigOp(new ConfigEntry(it, null), AlterConfigOp.OpType.DELETE))
              .toList();
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), removals))
          .all()
          .get();
    }
  }
}
