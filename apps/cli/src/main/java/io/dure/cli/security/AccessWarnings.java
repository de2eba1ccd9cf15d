package io.dure.cli.security;

import io.dure.admin.AclChange;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.OwnPermissions;
import io.dure.cli.security.ObservedClients.Use;
import io.dure.rpc.CheckPermissions;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * States which clients and queues a command would lock out, and which resources it would open or
 * close for all users. Unlike a plan, it names only the clients that the brokers have seen.
 */
final class AccessWarnings {
  private static final int MAX_SHOWN = 10;

  /** Matches all users, the anonymous one, and the subject of a certificate. */
  private static final Pattern NOT_A_LOGIN = Pattern.compile("User:(\\*|ANONYMOUS|.*=.*)");

  private final ClusterOptions cluster;
  private final Admin admin;
  private final int timeoutMs;

  AccessWarnings(ClusterOptions cluster, Admin admin) {
    this.cluster = cluster;
    this.admin = admin;
    timeoutMs = OptionalDetails.timeoutMs(cluster);
  }

  /** Returns the warnings for a change in a team; none for an owner that may not read the ACLs. */
  static List<String> ofTeam(ClusterOptions cluster, List<Acl> added, List<Acl> removed)
      throws ExecutionException, InterruptedException {
    if (!OwnPermissions.hasAll(
        cluster, List.of(CheckPermissions.Item.onCluster(AclOperation.DESCRIBE)))) {
      return List.of();
    }
    try (Admin admin = cluster.connection().admin()) {
      Optional<AclView> existing = AclView.find(admin);
      return existing.isEmpty()
          ? List.of()
          : new AccessWarnings(cluster, admin).ofNamedUsers(existing.get(), added, removed);
    }
  }

  /** Like {@link #ofAcls}, for a command whose users should already exist. */
  List<String> ofNamedUsers(AclView existing, List<Acl> added, List<Acl> removed)
      throws ExecutionException, InterruptedException {
    return Stream.concat(
            unknownUsers(existing, added).stream()
                .map(it ->
                    it
                        + " has neither a password nor an ACL; unless a certificate or token has"
                        + " this name, check its spelling"),
            ofAcls(existing, added, removed).stream())
        .toList();
  }

  /**
   * Returns the users of new ACLs that may be misspelled, which would make a DENY ineffective. The
   * brokers cannot list the names in certificates and tokens, so these users are not rejected.
   */
  private List<String> unknownUsers(AclView existing, List<Acl> added) throws InterruptedException {
    List<String> candidates =
        added.stream()
            .map(Acl::principal)
            .distinct()
            .filter(it -> it.startsWith(AclSyntax.USER_TYPE) && !NOT_A_LOGIN.matcher(it).matches())
            .filter(it -> existing.forPrincipal(it).rules().isEmpty())
            .map(AclSyntax::user)
            .toList();
    if (candidates.isEmpty()) {
      return List.of();
    }
    Set<String> withPassword =
        OptionalDetails.await(admin.describeUserScramCredentials().all())
            .map(Map::keySet)
            .orElse(Set.of());
    return withPassword.isEmpty()
        ? List.of()
        : candidates.stream().filter(it -> !withPassword.contains(it)).toList();
  }

  /** Returns the warnings for a change of ACLs. An ACL that is in both lists stays. */
  List<String> ofAcls(AclView existing, List<Acl> added, List<Acl> removed)
      throws ExecutionException, InterruptedException {
    Set<Acl> known = Set.copyOf(existing.rules());
    List<Acl> fresh = added.stream().filter(it -> !known.contains(it)).toList();
    List<Acl> gone =
        removed.stream().filter(it -> known.contains(it) && !added.contains(it)).toList();
    if (fresh.isEmpty() && gone.isEmpty()) {
      return List.of();
    }
    Authorizer rules = AuthorizerSettings.read(admin).authorizer();
    AclSet before = existing.asSet();
    AclChange adding = AclChange.adding(fresh, before, rules);
    AclChange removing = AclChange.removing(gone, adding.after(), rules);
    var transition = new AclTransition(before, removing.after(), rules);
    var warnings = new LinkedHashSet<String>();
    Stream.concat(adding.warnings().stream(), removing.warnings().stream())
        .flatMap(it -> AclTransition.effectOnOthers(it).stream())
        .forEach(it -> warnings.add("this " + it));
    cluster
        .settings()
        .loginName()
        .filter(it -> transition.isLost(changeOfAcls(it)))
        .ifPresent(it -> warnings.add(it + ", which runs this command, can no longer change ACLs"));
    List<Acl> restrictions =
        Stream.concat(
                fresh.stream().filter(it -> it.permission() == PermissionType.DENY),
                gone.stream().filter(it -> it.permission() == PermissionType.ALLOW))
            .toList();
    DeadLetterAuthors queues =
        restrictions.stream().anyMatch(it -> it.resource().type() == ResourceType.TOPIC)
            ? DeadLetterAuthors.read(admin, timeoutMs)
            : DeadLetterAuthors.NONE;
    queues.gap().ifPresent(warnings::add);
    restrictions.stream()
        .collect(Collectors.groupingBy(Acl::principal, TreeMap::new, Collectors.toList()))
        .forEach((principal, acls) ->
            warnings.addAll(
                shortened(
                    transition
                        .broken(acls, ObservedClients.read(cluster, principal, queues, timeoutMs))
                        .stream()
                        .map(it ->
                            AclSyntax.user(it.principal())
                                + " loses a permission in use: "
                                + it.text()))));
    return List.copyOf(warnings);
  }

  /** Returns a warning for each client whose next login fails if its password is revoked. */
  static List<String> ofPassword(ClusterOptions cluster, String user) {
    int timeoutMs = OptionalDetails.timeoutMs(cluster);
    return shortened(
        ObservedClients.read(cluster, AclSyntax.USER_TYPE + user, DeadLetterAuthors.NONE, timeoutMs)
            .connections()
            .stream()
            .map(it -> "the password of %s is in use: %s".formatted(user, it)));
  }

  private static Use changeOfAcls(String user) {
    return new Use(
        AclSyntax.USER_TYPE + user,
        Acl.ANY_HOST,
        AclOperation.ALTER,
        ResourceType.CLUSTER,
        ResourceType.CLUSTER_NAME,
        "");
  }

  private static List<String> shortened(Stream<String> warnings) {
    List<String> all = warnings.distinct().toList();
    return all.size() <= MAX_SHOWN
        ? all
        : Stream.concat(
                all.stream().limit(MAX_SHOWN),
                Stream.of("and " + (all.size() - MAX_SHOWN) + " more"))
            .toList();
  }
}
