package io.dure.metadata.team;

import io.dure.base.Check;
import io.dure.base.SortedTree;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MetadataRecord.TeamPrefixReleased;
import io.dure.security.Acl;
import io.dure.security.AclSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The teams and their members. Immutable. */
public final class TeamsImage {
  public static final int MAX_TEAMS = 1_000;
  public static final TeamsImage EMPTY = new TeamsImage(empty(), empty(), empty(), empty());

  private final SortedTree<String, Team> byName;
  private final SortedTree<String, Team> byPrefix;
  private final SortedTree<String, TeamMember> members;
  private final SortedTree<String, TeamPrefixReleased> released;

  private TeamsImage(
      SortedTree<String, Team> byName,
      SortedTree<String, Team> byPrefix,
      SortedTree<String, TeamMember> members,
      SortedTree<String, TeamPrefixReleased> released) {
    this.byName = byName;
    this.byPrefix = byPrefix;
    this.members = members;
    this.released = released;
  }

  private static <V> SortedTree<String, V> empty() {
    return SortedTree.empty(Comparator.<String>naturalOrder());
  }

  public boolean isEmpty() {
    return byName.size() == 0;
  }

  /** Returns the teams, sorted by name. */
  public Collection<Team> all() {
    return byName.values();
  }

  public Optional<Team> team(String name) {
    return byName.get(name);
  }

  /** Returns the team that owns a topic name. */
  public Optional<Team> ofTopic(String topic) {
    String name = withoutDeadLetters(topic);
    // No prefix starts with another, so only the closest one can match.
    return byPrefix.floor(name).filter(it -> name.startsWith(it.prefix()));
  }

  private static String withoutDeadLetters(String topic) {
    return topic.startsWith(Team.DEAD_LETTERS)
        ? topic.substring(Team.DEAD_LETTERS.length())
        : topic;
  }

  /** Returns the team of which a principal is a member. */
  public Optional<Team> ofPrincipal(String principal) {
    return member(principal).flatMap(it -> team(it.team()));
  }

  public Optional<TeamMember> member(String principal) {
    return members.get(principal);
  }

  /** Returns the members of all teams, sorted by principal. */
  public Collection<TeamMember> members() {
    return members.values();
  }

  /** Returns the principal and the other members of its team. */
  public Set<String> teammatesOf(String principal) {
    Set<String> all = new HashSet<>(Set.of(principal));
    member(principal)
        .ifPresent(own ->
            members().stream()
                .filter(it -> it.team().equals(own.team()))
                .forEach(it -> all.add(it.principal())));
    return all;
  }

  /** Returns the prefixes of former teams. */
  public Collection<TeamPrefixReleased> released() {
    return released.values();
  }

  /** Returns whether a topic name has belonged to a team whose records no team has adopted. */
  public boolean hadFormerTeam(String topic) {
    return formerUntilMs(topic) > 0;
  }

  /**
   * Returns whether the records that a topic had at a time belong to a former team. A later team
   * must not restore them, although its role covers the name.
   */
  public boolean isOfFormerTeam(String topic, long timeMs) {
    long untilMs = formerUntilMs(topic);
    return untilMs > 0 && timeMs <= untilMs && ofTopic(topic).isPresent();
  }

  private long formerUntilMs(String topic) {
    String name = withoutDeadLetters(topic);
    for (int length = released.size() == 0 ? 0 : name.length(); length > 0; length--) {
      Optional<TeamPrefixReleased> found = released.get(name.substring(0, length));
      if (found.isPresent()) {
        return found.get().untilMs();
      }
    }
    return 0;
  }

  /** Returns why the team cannot be added, or replace the one of its name. */
  public Optional<String> conflict(Team team) {
    Optional<Team> existing = team(team.name());
    if (existing.isPresent()) {
      return existing
          .filter(it -> !it.prefix().equals(team.prefix()))
          .map(it ->
              "Team '%s' has the prefix '%s', which cannot be changed."
                  .formatted(it.name(), it.prefix()));
    } else if (byName.size() >= MAX_TEAMS) {
      return Optional.of("A cluster can have at most %d teams.".formatted(MAX_TEAMS));
    }
    return all().stream()
        .filter(team::overlaps)
        .findFirst()
        .map(it ->
            "The prefix '%s' overlaps the prefix '%s' of team '%s'."
                .formatted(team.prefix(), it.prefix(), it.name()));
  }

  /** Returns whether the ACL is one of those that the role of its principal expands to. */
  public boolean isOfRole(Acl acl) {
    return member(acl.principal()).filter(it -> aclsOf(it).contains(acl)).isPresent();
  }

  /** Returns whether the ACL shares topics of a team: it allows READ or WRITE without a role. */
  public boolean isShare(Acl acl) {
    return ofTopic(acl.resource().name()).filter(it -> it.canShareWith(acl)).isPresent()
        && !isOfRole(acl);
  }

  /** Returns the ACLs that {@linkplain #isShare share} topics, by team. Scans all ACLs. */
  public Map<String, List<Acl>> shares(AclSet acls) {
    Map<String, List<Acl>> shares = new HashMap<>();
    acls.forEach(acl -> {
      if (isShare(acl)) {
        String team = ofTopic(acl.resource().name()).orElseThrow().name();
        shares.computeIfAbsent(team, _ -> new ArrayList<>()).add(acl);
      }
    });
    return shares;
  }

  List<Acl> aclsOf(TeamMember member) {
    return member.role().acls(team(member.team()).orElseThrow(), member.principal());
  }

  public TeamsImage apply(MetadataRecord.OfTeam record) {
    return switch (record) {
      case MetadataRecord.TeamChanged(Team team) ->
          new TeamsImage(
              byName.with(team.name(), team),
              byPrefix.with(team.prefix(), team),
              members,
              released);
      case MetadataRecord.TeamRemoved(String name) ->
          new TeamsImage(
              byName.without(name),
              byPrefix.without(team(name).orElseThrow().prefix()),
              members,
              released);
      case MetadataRecord.TeamMemberChanged(TeamMember member) -> {
        Check.that(team(member.team()).isPresent(), "team %s does not exist", member.team());
        yield new TeamsImage(byName, byPrefix, members.with(member.principal(), member), released);
      }
      case MetadataRecord.TeamMemberRemoved(String principal) ->
          new TeamsImage(byName, byPrefix, members.without(principal), released);
      case TeamPrefixReleased it ->
          new TeamsImage(byName, byPrefix, members, released.with(it.prefix(), it));
    };
  }

  public void addRecords(List<MetadataRecord> records) {
    all().forEach(it -> records.add(new MetadataRecord.TeamChanged(it)));
    members().forEach(it -> records.add(new MetadataRecord.TeamMemberChanged(it)));
    records.addAll(released());
  }
}
