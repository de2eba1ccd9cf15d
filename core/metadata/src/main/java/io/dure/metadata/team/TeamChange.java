package io.dure.metadata.team;

import io.dure.codec.Id;
import io.dure.codec.Tag;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.security.Acl;
import io.dure.security.PermissionType;
import io.dure.text.ProgramName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A change of a team that the controller decides. Repeating one that has taken effect succeeds. */
public sealed interface TeamChange {
  /** Returns the name of the team. */
  String team();

  /**
   * Creates or replaces a team.
   *
   * @param expected the definition that the client has read; empty for a new team
   * @param adopts whether a new team gets the records that a former team has left under its prefix
   */
  @Id(1)
  record Define(Optional<Team> expected, Team definition, @Tag(0) boolean adopts)
      implements TeamChange {
    public Define(Optional<Team> expected, Team definition) {
      this(expected, definition, false);
    }

    /**
     * Returns why a new team cannot be created: its members would read a former team's topics, or
     * those with whom that team has shared its topics would read the new ones.
     */
    public Optional<String> formerTeamRejection(ClusterImage image) {
      TeamsImage teams = image.teams();
      if (adopts || teams.team(team()).isPresent()) {
        return Optional.empty();
      }
      long topics =
          image.topicsOf(definition).stream().filter(it -> teams.hadFormerTeam(it.name())).count();
      List<Acl> acls = new ArrayList<>();
      image
          .acls()
          .forEach(it -> {
            if (it.permission() == PermissionType.ALLOW
                && definition.owns(it.resource())
                && teams.hadFormerTeam(it.resource().name())) {
              acls.add(it);
            }
          });
      if (topics == 0 && acls.isEmpty()) {
        return Optional.empty();
      }
      String left =
          topics > 0
              ? topics + " topic(s)"
              : "%d ACL(s), such as %s,".formatted(acls.size(), acls.getFirst().text());
      return Optional.of(
          "A former team has left %s under the prefix '%s'. Delete them, or hand everything over with: %s team create %s --prefix %2$s --adopt"
              .formatted(left, definition.prefix(), ProgramName.DURE, team()));
    }

    @Override
    public String team() {
      return definition.name();
    }
  }

  /** Deletes a team with the ACLs of its roles. Its topics and their other ACLs remain. */
  @Id(2)
  record Delete(String team) implements TeamChange {}

  /** Gives a principal a role and its ACLs, in place of its earlier role. */
  @Id(3)
  record AddMember(String team, String principal, TeamRole role) implements TeamChange {}

  @Id(4)
  record RemoveMember(String team, String principal) implements TeamChange {}

  /** Adds or removes ACLs that {@linkplain TeamsImage#isShare share} topics of the team. */
  @Id(5)
  record Share(String team, List<Acl> acls, boolean isRevoked) implements TeamChange {}

  /** Returns the records that make this change, or none if the image already has its effect. */
  default List<MetadataRecord> records(ClusterImage image) {
    TeamsImage teams = image.teams();
    Optional<Team> team = teams.team(team());
    List<MetadataRecord> records = new ArrayList<>();
    Set<Acl> removed = new LinkedHashSet<>();
    Set<Acl> added = new LinkedHashSet<>();
    Consumer<TeamMember> remove =
        member -> {
          if (member.team().equals(team())) {
            records.add(new MetadataRecord.TeamMemberRemoved(member.principal()));
            removed.addAll(teams.aclsOf(member));
          }
        };
    switch (this) {
      case Define it -> {
        if (!team.equals(Optional.of(it.definition))) {
          records.add(new MetadataRecord.TeamChanged(it.definition));
        }
      }
      case Delete _ -> {
        teams.members().forEach(remove);
        team.ifPresent(it -> records.add(new MetadataRecord.TeamRemoved(it.name())));
      }
      case AddMember it -> {
        var member = new TeamMember(it.principal, it.team, it.role);
        Optional<TeamMember> earlier = teams.member(it.principal);
        if (!earlier.equals(Optional.of(member))) {
          records.add(new MetadataRecord.TeamMemberChanged(member));
        }
        earlier.map(teams::aclsOf).ifPresent(removed::addAll);
        team.ifPresent(own -> added.addAll(it.role.acls(own, it.principal)));
      }
      case RemoveMember it -> teams.member(it.principal).ifPresent(remove);
      case Share it -> (it.isRevoked ? removed : added).addAll(it.acls);
    }
    removed.stream()
        .filter(it -> !added.contains(it) && image.acls().contains(it))
        .forEach(it -> records.add(new MetadataRecord.AclDeleted(it)));
    added.stream()
        .filter(it -> !image.acls().contains(it))
        .forEach(it -> records.add(new MetadataRecord.AclCreated(it)));
    return records;
  }

  /** Returns the change as the audit log shows it. */
  default String text() {
    return switch (this) {
      case Define it ->
          (it.expected.isEmpty() ? "created " : "changed ")
              + it.definition.text()
              + (it.adopts ? ", adopting the records of former teams" : "");
      case Delete it -> "deleted team %s and the ACLs of its roles".formatted(it.team);
      case AddMember it -> "added " + new TeamMember(it.principal, it.team, it.role).text();
      case RemoveMember it -> "removed %s from team %s".formatted(it.principal, it.team);
      case Share it ->
          "%s topics of team %s: %s"
              .formatted(
                  it.isRevoked ? "stopped sharing" : "shared",
                  it.team,
                  it.acls.stream().map(Acl::text).collect(Collectors.joining("; ")));
    };
  }
}
