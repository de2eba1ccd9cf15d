package io.dure.cli.files;

import io.dure.admin.AclText;
import io.dure.admin.Grant;
import io.dure.cli.client.AclSyntax;
import io.dure.metadata.team.TeamMember;
import io.dure.rpc.TeamReport;
import io.dure.security.Acl;
import io.dure.security.PermissionType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The section {@code users}: those that have a password, with the keys of {@code dure user create}.
 */
final class UserSection {
  static final String PASSWORD_FILE = "password-file";

  record Declared(Location at, Optional<Path> passwordFile) {}

  final Map<String, Declared> declared = new TreeMap<>();

  UserSection(ResourceFiles files, AclSection acls, QuotaSection quotas, Problems problems) {
    List<String> keys = new ArrayList<>(List.of(PASSWORD_FILE, "role", "admin"));
    Stream.of(Grant.Use.values()).map(AclText::word).forEach(keys::add);
    keys.addAll(QuotaSection.LIMITS);
    files.forEach(
        "users",
        problems,
        (name, user) -> {
          user.entries(keys);
          List<Grant> grants =
              Grant.of(
                  use -> user.items(AclText.word(use)).stream().map(Yaml::text).toList(),
                  user.get("admin").map(Yaml::isTrue).orElse(false));
          grants.forEach(it ->
              acls.add(
                  it.acl(AclSyntax.USER_TYPE + name, Acl.ANY_HOST, PermissionType.ALLOW),
                  user.at()));
          quotas.add(QuotaSection.ofUser(name), user);
          declared.put(name, new Declared(user.at(), user.get(PASSWORD_FILE).map(Yaml::path)));
        });
  }

  void claim(Ownership ownership) {
    declared.forEach((name, user) -> ownership.claimUser(AclSyntax.USER_TYPE + name, user.at()));
  }

  /**
   * Exports users, ACLs and quotas. A user's usual permissions and its quota stay with the user.
   */
  static void export(ClusterState state, List<TeamReport> teams, Export export)
      throws ExecutionException, InterruptedException {
    Set<String> names = state.users().keySet();
    var acls = new LinkedHashSet<>(state.acls());
    var roles = new HashMap<String, String>();
    for (TeamReport team : teams) {
      export.addTeam(team.team());
      for (TeamMember member : team.members()) {
        member.role().acls(team.team(), member.principal()).forEach(acls::remove);
        String name = AclSection.user(member.principal());
        export.addMember(name, team.team().prefix());
        roles.put(name, member.role().text());
      }
    }
    Map<String, List<Acl>> byPrincipal =
        acls.stream().collect(Collectors.groupingBy(Acl::principal));
    var quotas = state.quotas();
    export.open("users", Set.of());
    for (String name : names) {
      String owner = export.ownerOfUser(name);
      var user = new LinkedHashMap<String, Object>();
      Optional.ofNullable(roles.remove(name)).ifPresent(it -> user.put("role", it));
      for (Grant.Use use : Grant.Use.values()) {
        var resources = new ArrayList<String>();
        for (Acl acl : byPrincipal.getOrDefault(AclSyntax.USER_TYPE + name, List.of())) {
          String resource = AclSection.name(acl.resource());
          var grant = new Grant(use.operation, Grant.pattern(use.type, resource));
          if (acl.equals(grant.acl(acl.principal(), Acl.ANY_HOST, PermissionType.ALLOW))
              && export.isTogether(owner, export.ownerOfAcl(acl))) {
            resources.add(resource);
            acls.remove(acl);
          }
        }
        if (!resources.isEmpty()) {
          user.put(AclText.word(use), resources);
        }
      }
      Optional.ofNullable(quotas.remove(QuotaSection.ofUser(name)))
          .map(QuotaSection::fields)
          .ifPresent(user::putAll);
      export.put("users", owner, name, user);
    }
    if (!roles.isEmpty()) {
      export.open("members", Set.of());
      roles.forEach((name, role) -> export.put("members", export.ownerOfUser(name), name, role));
    }
    AclSection.export(acls, export);
    QuotaSection.export(quotas, export);
  }
}
