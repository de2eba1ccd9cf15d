package io.dure.metadata.team;

/**
 * The membership of a principal, which belongs to at most one team. Its traffic and its clients are
 * therefore those of that team.
 *
 * @param principal in Kafka's notation, such as {@code User:ann} or {@code User:CN=app}
 */
public record TeamMember(String principal, String team, TeamRole role) {
  /** Returns the member as the audit log shows it. */
  public String text() {
    return "%s as %s of team %s".formatted(principal, role.text(), team);
  }
}
