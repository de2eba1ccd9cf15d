package io.dure.rpc;

import io.dure.metadata.team.Team;
import io.dure.security.Acl;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The part of a cluster's security that an owner sees. The users of its team are the members and
 * those whose {@linkplain Team#ofUserName names} are reserved for it.
 *
 * @param acls all that are on the team's resources
 * @param mechanisms the SCRAM mechanisms of each user of the team that has a password, by name
 * @param quotas those of the team's users, and of the client IDs that have its prefix
 * @param obstacles why the owner may not manage a member or candidate, by principal
 */
public record OwnedTeam(
    Team team,
    List<Acl> acls,
    Map<String, List<String>> mechanisms,
    List<Quota> quotas,
    Map<String, String> obstacles) {
  /**
   * @param entity the names by Kafka's entity types; an empty one stands for the default
   * @param limits by Kafka's keys
   */
  public record Quota(Map<String, Optional<String>> entity, Map<String, Double> limits) {}
}
