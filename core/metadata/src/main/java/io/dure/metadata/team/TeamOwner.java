package io.dure.metadata.team;

import io.dure.metadata.ClusterImage;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import java.util.List;
import java.util.Optional;

/**
 * Decides what an owner may do to the users of its team. The sender of a new password gains the
 * user's permissions, so an owner manages only users that have none outside the team.
 *
 * <p>Each method returns why the action is not allowed, or empty if it is.
 */
public record TeamOwner(Team team, ClusterImage image, Authorizer authorizer) {
  /**
   * Returns empty unless the principal is an owner with all permissions of that role. One that an
   * administrator has restricted could otherwise evade this through a new member.
   */
  public static Optional<TeamOwner> of(
      String principal, ClusterImage image, Authorizer authorizer) {
    TeamsImage teams = image.teams();
    return teams
        .member(principal)
        .filter(it -> it.role() == TeamRole.OWNER)
        .filter(it -> teams.aclsOf(it).stream().allMatch(image.acls()::contains))
        .filter(_ ->
            aclsOf(principal, image).stream()
                .allMatch(it -> it.permission() != PermissionType.DENY))
        .flatMap(it -> teams.team(it.team()))
        .map(it -> new TeamOwner(it, image, authorizer));
  }

  private static List<Acl> aclsOf(String principal, ClusterImage image) {
    return image.acls().matching(AclFilter.ofPrincipal(principal));
  }

  public boolean isMember(String principal) {
    return image.teams().member(principal).filter(it -> it.team().equals(team.name())).isPresent();
  }

  /** Returns whether the name of a user is {@linkplain Team#ofUserName reserved} for the team. */
  public boolean hasNameOfTeam(String principal) {
    return Team.ofUserName(List.of(team), principal).isPresent()
        && Team.ofUserName(image.teams().all(), principal).equals(Optional.of(team));
  }

  public Optional<String> obstacleToDisconnect(String principal) {
    return isMember(principal)
        ? Optional.empty()
        : Optional.of("%s is not a member of team '%s'.".formatted(principal, team.name()));
  }

  /** Covers listing the clients of a topic. */
  public Optional<String> obstacleToObserve(String topic) {
    return team.ownsTopic(topic)
        ? Optional.empty()
        : Optional.of("Topic '%s' does not belong to team '%s'.".formatted(topic, team.name()));
  }

  /** Covers setting, rotating and deleting a password. */
  public Optional<String> obstacleToSetPassword(String principal) {
    return obstacleToDisconnect(principal).or(() -> permissionOutside(principal));
  }

  /**
   * Covers adding a member and changing its role. The rule for names keeps an owner from taking one
   * to which others will grant permissions.
   */
  public Optional<String> obstacleToGiveRole(String principal) {
    if (isMember(principal)) {
      return permissionOutside(principal);
    } else if (!hasNameOfTeam(principal)) {
      return Optional.of(
          "An owner of team '%s' can add only users with names such as %s-NAME."
              .formatted(team.name(), team.userStem()));
    } else if (hasPassword(principal) || image.teams().member(principal).isPresent()) {
      return Optional.of(
          "%s already exists, so only an administrator can add it.".formatted(principal));
    }
    return permissionOutside(principal);
  }

  /** A user that an owner controls must remain subject to the limits of the team. */
  private Optional<String> obstacleToRemove(String principal) {
    return obstacleToSetPassword(principal).isEmpty() && hasPassword(principal)
        ? Optional.of(
            "%s has a password, so an owner must delete the user instead.".formatted(principal))
        : Optional.empty();
  }

  public Optional<String> obstacle(TeamChange change) {
    if (!change.team().equals(team.name())) {
      return Optional.of("An owner can change only its own team.");
    }
    return switch (change) {
      case TeamChange.AddMember it -> obstacleToGiveRole(it.principal());
      case TeamChange.RemoveMember it -> obstacleToRemove(it.principal());
      case TeamChange.Define _, TeamChange.Delete _, TeamChange.Share _ ->
          Optional.of("This change of a team requires ALTER on the cluster.");
    };
  }

  private boolean hasPassword(String principal) {
    return principal.startsWith(Team.USER_TYPE)
        && !image.credentials().of(principal.substring(Team.USER_TYPE.length())).isEmpty();
  }

  private Optional<String> permissionOutside(String principal) {
    return authorizer.isSuperUser(principal)
            || aclsOf(principal, image).stream().anyMatch(team::allowsOutside)
        ? Optional.of(
            "%s has a permission outside team '%s', so only an administrator can manage it."
                .formatted(principal, team.name()))
        : Optional.empty();
  }
}
