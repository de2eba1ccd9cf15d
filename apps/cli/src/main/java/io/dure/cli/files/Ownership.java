package io.dure.cli.files;

import io.dure.admin.Grant;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.terminal.CommandException;
import io.dure.metadata.team.Team;
import io.dure.security.Acl;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The names for which the files claim to be complete, so that any other resource among them is a
 * difference. A document claims its prefixes only for the sections that it has. It also claims the
 * quotas of the users that it declares and, unless it is a team's, their ACLs outside all teams.
 */
final class Ownership {
  private record Claim(String section, String prefix, Location at) {}

  private static final String WHOLE_CLUSTER = "*";

  /** Applications register their own schemas, and a cluster may have no registry. */
  private static final List<String> SECTIONS_OF_CLUSTER =
      List.of("topics", "queues", "users", "members", "acls", "quotas");

  private final List<Claim> claims = new ArrayList<>();
  private final List<ResourcePattern> ignored = new ArrayList<>();
  private final Map<String, Location> users = new TreeMap<>();
  private final Map<String, String> members = new TreeMap<>();

  /** The principals that documents without a team declare. */
  private final Set<String> unconfined = new HashSet<>();

  private Optional<Location> wholeCluster = Optional.empty();

  Ownership(ResourceFiles files, Problems problems) {
    files.forEachItem(
        "ignore", problems, it -> ignored.add(Grant.pattern(ResourceType.GROUP, it.text())));
    for (Yaml document : files.documents()) {
      problems.attempt(() -> {
        for (Yaml prefix : document.items("prefixes")) {
          if (prefix.text().equals(WHOLE_CLUSTER)) {
            wholeCluster = Optional.of(prefix.at());
            SECTIONS_OF_CLUSTER.forEach(it -> claims.add(new Claim(it, "", prefix.at())));
            claim(document, "", prefix.at());
          } else {
            claim(document, prefix.parse(Ownership::prefix), prefix.at());
          }
        }
        if (TeamSection.nameOf(document).isEmpty()) {
          document
              .get("users")
              .ifPresent(it ->
                  it.entries()
                      .keySet()
                      .forEach(name -> unconfined.add(AclSyntax.USER_TYPE + name)));
        }
      });
    }
  }

  static String prefix(String text) {
    String prefix = text.replaceFirst("\\*$", "");
    if (!prefix.matches("[a-zA-Z0-9._-]+")) {
      throw new CommandException(
          "a prefix needs one or more letters, digits, '.', '_' or '-', but got '%s'"
              .formatted(text));
    }
    return prefix;
  }

  /** Returns a prefix together with that of its dead-letter topics. */
  static List<String> withDeadLetters(String prefix) {
    return List.of(prefix, Team.DEAD_LETTERS + prefix);
  }

  void claim(Yaml document, String prefix, Location at) {
    document
        .entries()
        .forEach((section, value) -> {
          if (!value.isNothing()) {
            withDeadLetters(prefix).forEach(it -> claims.add(new Claim(section, it, at)));
          }
        });
  }

  void claimUser(String principal, Location at) {
    if (!isIgnored(AclSection.user(principal))) {
      users.putIfAbsent(principal, at);
    }
  }

  void addMember(String user, String prefixOfTeam) {
    members.put(user, prefixOfTeam);
  }

  /** Like {@link #of(String, String)}, but omits the members of teams that the files lack. */
  Optional<Location> ofUser(String section, String name) {
    return of(section, name).filter(_ -> of(section, members.getOrDefault(name, name)).isPresent());
  }

  /** Returns the declarations of users and members by their principals. */
  Map<String, Location> users() {
    return users;
  }

  /** Returns the declaration by which the files describe the whole cluster. */
  Optional<Location> wholeCluster() {
    return wholeCluster;
  }

  boolean isEmpty() {
    return claims.isEmpty() && users.isEmpty();
  }

  boolean isIgnored(String name) {
    return ignored.stream().anyMatch(it -> it.covers(name));
  }

  /** Returns the declaration of the prefix that covers a name. */
  Optional<Location> of(String section, String name) {
    return isIgnored(name)
        ? Optional.empty()
        : claims.stream()
            .filter(it -> it.section().equals(section) && name.startsWith(it.prefix()))
            .map(Claim::at)
            .findFirst();
  }

  /**
   * Returns the declaration that covers an ACL. One under the prefix of a team is that team's
   * decision, also if its file is not among these.
   */
  Optional<Location> of(Acl acl, Collection<Team> teams) {
    Optional<String> name = AclSection.ownedName(acl);
    if (wholeCluster.isPresent()) {
      return wholeCluster.filter(_ ->
          !isIgnored(AclSection.user(acl.principal())) && name.filter(this::isIgnored).isEmpty());
    }
    return name.flatMap(it -> of("acls", it).or(() -> of("users", it)))
        .or(() ->
            name.filter(it -> isIgnored(it) || isOfTeam(it, teams)).isPresent()
                    || !unconfined.contains(acl.principal())
                ? Optional.empty()
                : Optional.ofNullable(users.get(acl.principal())));
  }

  static boolean isOfTeam(String name, Collection<Team> teams) {
    return teams.stream().anyMatch(it -> it.ownsTopic(name));
  }

  /** Returns the prefixes of a section with their declarations, unless they are ignored. */
  Map<String, Location> prefixes(String section) {
    var prefixes = new TreeMap<String, Location>();
    claims.stream()
        .filter(it -> it.section().equals(section) && !isIgnored(it.prefix()))
        .forEach(it -> prefixes.putIfAbsent(it.prefix(), it.at()));
    return prefixes;
  }
}
