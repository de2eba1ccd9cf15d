package io.dure.rpc;

import io.dure.codec.Tag;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamUsage;
import io.dure.security.Acl;
import io.dure.text.QuotaWait;
import java.util.List;
import java.util.Optional;

/**
 * A team and its state. Topics that the client may not describe are counted, but not named.
 *
 * @param shares the ACLs that share its topics
 * @param partitions the number of partitions of its topics that are not deleted
 * @param usage empty if the broker has not measured it yet
 * @param isUsageComplete false if partitions without a working leader are missing from the usage
 * @param violations the first {@value #MAX_VIOLATIONS} rules that its topics break
 * @param topics its largest {@value #MAX_TOPICS} topics, if the request has named the team
 * @param quotas the members' own quotas
 * @param incompleteMembers the principals that lack ACLs of their roles
 */
public record TeamReport(
    Team team,
    List<TeamMember> members,
    List<Acl> shares,
    int partitions,
    Optional<TeamUsage> usage,
    boolean isUsageComplete,
    List<Violation> violations,
    List<Topic> topics,
    List<Quota> quotas,
    @Tag(0) List<String> incompleteMembers) {
  public static final int MAX_VIOLATIONS = 100;
  public static final int MAX_TOPICS = 10_000;

  /** Returns whether a quota is the team's, or that of a member. */
  public boolean isDelayedBy(QuotaWait quota) {
    return members.stream()
        .map(it -> it.principal().replaceFirst("^" + Team.USER_TYPE, ""))
        .anyMatch(it -> quota.delays(it, Optional.of(team.name())));
  }

  /**
   * @param actual what the topic has instead, such as {@code replicas=1}
   */
  public record Violation(String topic, String rule, String actual) {}

  /**
   * @param storedBytes for all replicas; empty unless every partition was measured
   */
  public record Topic(String name, int partitions, boolean isDeleted, Optional<Long> storedBytes) {}

  /**
   * @param clientId empty for all clients of the user
   * @param key Kafka's name of the quota
   */
  public record Quota(String user, Optional<String> clientId, String key, double value) {}
}
