package io.dure.cli.files;

import io.dure.admin.AclChange;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.security.AclTransition;
import io.dure.cli.security.AclView;
import io.dure.cli.security.AuthorizerSettings;
import io.dure.cli.security.DeadLetterAuthors;
import io.dure.cli.security.ObservedClients;
import io.dure.cli.security.ObservedClients.Use;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.ClientPermissions;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** States which clients a plan would lock out. A use that is unknown counts as a loss. */
final class AccessLosses {
  private static final int MAX_SHOWN = 3;

  private final AclTransition transition;

  AccessLosses(AclSet before, AclSet after, Authorizer rules) {
    transition = new AclTransition(before, after, rules);
  }

  static void add(Plan plan, AclSection acls, UserSection users)
      throws ExecutionException, InterruptedException {
    if (acls.added.isEmpty() && acls.removed.isEmpty() && users.removed.isEmpty()) {
      return;
    }
    Authorizer rules = AuthorizerSettings.read(plan.state.admin).authorizer();
    AclSet before = AclView.of(plan.state.acls()).asSet();
    AclChange adding = AclChange.adding(List.copyOf(acls.added.keySet()), before, rules);
    List<Acl> removed =
        acls.removed.keySet().stream()
            .filter(it -> plan.includes(Objects.requireNonNull(acls.removed.get(it))))
            .toList();
    AclChange removing = AclChange.removing(removed, adding.after(), rules);
    var restrictions = new LinkedHashMap<Change, List<Acl>>();
    BiConsumer<Acl, Change> restrict =
        (acl, change) -> restrictions.computeIfAbsent(change, _ -> new ArrayList<>()).add(acl);
    acls.added.forEach((acl, change) -> {
      if (acl.permission() == PermissionType.DENY) {
        restrict.accept(acl, change);
      }
    });
    acls.removed.forEach((acl, change) -> {
      if (acl.permission() == PermissionType.ALLOW && plan.includes(change)) {
        restrict.accept(acl, change);
      }
    });
    for (AclChange.Warning warning :
        Stream.concat(adding.warnings().stream(), removing.warnings().stream()).toList()) {
      var changes = warning.kind() == AclChange.Kind.CLOSES ? acls.added : acls.removed;
      AclTransition.effectOnOthers(warning)
          .ifPresent(it -> Objects.requireNonNull(changes.get(warning.acl())).loses(it));
    }
    if (restrictions.isEmpty() && users.removed.isEmpty()) {
      return;
    }
    var losses = new AccessLosses(before, removing.after(), rules);
    ClusterOptions cluster = plan.state.cluster;
    var queues = DeadLetterAuthors.read(plan.state.admin, cluster.timeoutMs);
    var observed = new HashMap<String, ObservedClients>();
    Function<String, ObservedClients> observe =
        it ->
            observed.computeIfAbsent(
                it, _ -> ObservedClients.read(cluster, it, queues, cluster.timeoutMs));
    restrictions.forEach((change, list) ->
        losses.ofRestriction(change, list, observe.apply(list.getFirst().principal())));
    users.removed.forEach((name, change) -> {
      ObservedClients clients = observe.apply(AclSyntax.USER_TYPE + name);
      if (plan.includes(change)) {
        report(change, clients.connections(), clients.gap(), clients);
      }
    });
  }

  /**
   * @param acls the ALLOW ACLs that the change removes, or the DENY ACL that it adds
   */
  void ofRestriction(Change change, List<Acl> acls, ObservedClients clients) {
    List<String> broken = transition.broken(acls, clients).stream().map(Use::text).toList();
    List<Use> lost =
        acls.stream().flatMap(AccessLosses::operations).filter(transition::isLost).toList();
    boolean isDenial = acls.getFirst().permission() == PermissionType.DENY;
    if (broken.isEmpty() && lost.isEmpty() && !isDenial) {
      change.consequences.add("the user's permissions stay the same");
      return;
    }
    boolean isTracked =
        acls.stream()
            .flatMap(AccessLosses::operations)
            .filter(it -> isDenial || transition.isLost(it))
            .allMatch(AccessLosses::isTracked);
    Optional<String> gap =
        clients
            .gap()
            .or(() ->
                Optional.of(
                        "the user is active, and brokers record only its reads, writes and groups")
                    .filter(_ -> !isTracked && !clients.connections().isEmpty()));
    report(change, broken, gap, clients);
  }

  private static void report(
      Change change, List<String> uses, Optional<String> gap, ObservedClients clients) {
    uses.stream().distinct().limit(MAX_SHOWN).forEach(it -> change.loses("in use: " + it));
    if (uses.isEmpty()) {
      gap.ifPresentOrElse(
          it -> change.loses("may be in use: " + it),
          () ->
              change.consequences.add(
                  "not used in the last " + Units.formatDuration(clients.durationMs())));
    }
  }

  /** Returns an example of each operation that the ACL names. */
  private static Stream<Use> operations(Acl acl) {
    ResourceType type = acl.resource().type();
    String name =
        acl.resource().isWildcard()
            ? ClusterState.PROBE
            : ClientPermissions.resourceOf(acl.resource());
    return (acl.operation() == AclOperation.ALL ? type.operations() : List.of(acl.operation()))
        .stream().map(it -> new Use(acl.principal(), acl.host(), it, type, name, ""));
  }

  private static boolean isTracked(Use use) {
    return use.type() == ResourceType.TOPIC
        ? use.operation() == AclOperation.READ || use.operation() == AclOperation.WRITE
        : use.type() == ResourceType.GROUP && use.operation() == AclOperation.READ;
  }
}
