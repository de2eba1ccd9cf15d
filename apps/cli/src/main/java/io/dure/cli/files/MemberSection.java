package io.dure.cli.files;

import io.dure.admin.AclText;
import io.dure.cli.client.AclSyntax;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamRole;
import io.dure.security.Acl;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The section {@code members}, together with the roles in the section {@code users}. */
final class MemberSection {
  record Declared(Location at, TeamMember member) {}

  final Map<String, Declared> declared = new TreeMap<>();

  MemberSection(ResourceFiles files, Problems problems) {
    for (Yaml document : files.documents()) {
      problems.attempt(() -> {
        document
            .get("members")
            .map(Yaml::entries)
            .orElse(Map.of())
            .forEach((name, role) -> add(document, AclSyntax.principal(name), role));
        document
            .get("users")
            .map(Yaml::entries)
            .orElse(Map.of())
            .forEach((name, user) ->
                user.get("role")
                    .ifPresent(role -> add(document, AclSyntax.USER_TYPE + name, role)));
      });
    }
  }

  private void add(Yaml document, String principal, Yaml role) {
    String team =
        TeamSection.nameOf(document)
            .orElseThrow(() -> role.at().error("a role needs the key team in its document"));
    if (principal.equals(Acl.EVERYONE) || principal.equals(AclSyntax.USER_TYPE + "ANONYMOUS")) {
      throw role.at().error("a member must be a single authenticated user");
    }
    var member =
        new Declared(role.at(), new TeamMember(principal, team, role.parse(TeamRole::parse)));
    Declared first = declared.putIfAbsent(principal, member);
    if (first != null) {
      throw role.at()
          .error("%s already has a role at %s".formatted(AclText.user(principal), first.at()));
    }
  }

  void claim(Ownership ownership) {
    declared.forEach((principal, member) -> ownership.claimUser(principal, member.at()));
  }

  Set<String> principals() {
    return declared.keySet();
  }
}
