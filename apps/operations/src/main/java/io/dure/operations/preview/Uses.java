package io.dure.operations.preview;

import static io.dure.doctor.ConsequenceCode.AUTHOR_IN_USE;
import static io.dure.doctor.ConsequenceCode.GROUP_IN_USE;
import static io.dure.doctor.ConsequenceCode.OTHER_USES;
import static io.dure.doctor.ConsequenceCode.PASSWORD_IN_USE;
import static io.dure.doctor.ConsequenceCode.READ_IN_USE;
import static io.dure.doctor.ConsequenceCode.UNUSED;
import static io.dure.doctor.ConsequenceCode.USE_FORGOTTEN;
import static io.dure.doctor.ConsequenceCode.USE_UNLISTED;
import static io.dure.doctor.ConsequenceCode.USE_UNTRACKED;
import static io.dure.doctor.ConsequenceCode.WRITE_IN_USE;

import io.dure.admin.AclText;
import io.dure.admin.DeadLetterSetup;
import io.dure.admin.Grant;
import io.dure.config.ShareGroupKeys;
import io.dure.doctor.ConsequenceCode;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.ConfigsImage;
import io.dure.metadata.team.Team;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.QueueReport;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Author;
import io.dure.security.ClientPermissions;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import io.dure.text.Units;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the clients and queues that a change locks out. A permission is in use if the brokers have
 * seen a use that the ACLs allow now, and deny afterward. A use that is unknown counts as a loss.
 */
final class Uses {
  /** Includes a daily job. */
  private static final long IN_USE_MS = TimeUnit.HOURS.toMillis(25);

  /** Brokers forget their clients at a restart, and a shorter observation proves nothing. */
  private static final long MIN_OBSERVED_MS = ListClients.ACTIVE_MS;

  private static final int MAX_NAMED = 5;

  /**
   * An operation that a client or a queue performs.
   *
   * @param facts names and values in turn
   */
  private record Use(
      Author user, Item permission, ConsequenceCode code, boolean isVisible, List<Object> facts) {}

  private final Scenario scenario;
  private final Usage usage;
  private @Nullable List<Use> ofQueues;
  private boolean areQueuesComplete = true;

  Uses(Scenario scenario, Usage usage) {
    this.scenario = scenario;
    this.usage = usage;
  }

  void ofPassword(int change, String user) {
    String principal = Team.USER_TYPE + user;
    List<ClientStatus> recent = recentClients(principal);
    // A client has a row for each version of its software.
    Set<List<String>> named = new HashSet<>();
    for (ClientStatus it : recent) {
      if (named.size() == MAX_NAMED || !named.add(List.of(it.key().clientId(), it.key().host()))) {
        continue;
      }
      long agoMs = it.connections() > 0 ? 0 : usage.wallMs() - it.lastSeenMs();
      scenario.add(change, PASSWORD_IN_USE, facts(it, "", agoMs).toArray());
    }
    if (recent.isEmpty()) {
      addAbsence(change, principal, true);
    }
  }

  /**
   * @param acls the ALLOW ACLs of the principal that a change removes, and the DENY ACLs it adds
   */
  void ofRestriction(int change, String principal, List<Acl> acls, AclTransition transition) {
    List<Use> broken =
        Stream.concat(queueUses().stream(), clientUses(principal))
            .filter(use -> acls.stream().anyMatch(it -> covers(it, use)))
            .filter(
                it -> transition.isLost(it.user().principal(), it.user().host(), it.permission()))
            .toList();
    List<Use> named = broken.stream().filter(Use::isVisible).limit(MAX_NAMED).toList();
    named.forEach(it -> scenario.add(change, it.code(), it.facts().toArray()));
    if (named.size() < broken.size()) {
      scenario.add(
          change,
          OTHER_USES,
          "user",
          AclText.user(principal),
          "count",
          broken.size() - named.size());
    }
    List<Item> lost = acls.stream().flatMap(it -> lostExamples(it, transition)).toList();
    if (!broken.isEmpty() || lost.isEmpty()) {
      return;
    }
    if (!lost.stream().allMatch(Uses::isTracked) && !recentClients(principal).isEmpty()) {
      scenario.add(change, USE_UNTRACKED, "user", AclText.user(principal));
    } else {
      addAbsence(change, principal, areQueuesComplete);
    }
  }

  /** States how far the absence of any known use can be trusted. */
  private void addAbsence(int change, String principal, boolean isOtherwiseComplete) {
    String user = AclText.user(principal);
    Optional<Long> observedMs =
        usage
            .clients(principal)
            .filter(it -> it.missingBrokers().isEmpty() && !it.truncated() && isOtherwiseComplete)
            .map(it -> Math.clamp(usage.wallMs() - it.completeSinceMs(), 0, IN_USE_MS));
    observedMs.ifPresentOrElse(
        ms ->
            scenario.add(
                change,
                ms < MIN_OBSERVED_MS ? USE_FORGOTTEN : UNUSED,
                "user",
                user,
                "period",
                period(ms)),
        () -> scenario.add(change, USE_UNLISTED, "user", user));
  }

  private List<ClientStatus> clients(String principal) {
    return usage.clients(principal).map(ListClients.Response::clients).orElse(List.of());
  }

  private List<ClientStatus> recentClients(String principal) {
    return clients(principal).stream()
        .filter(it ->
            it.connections() > 0
                || (usage.wallMs() - it.lastSeenMs() < IN_USE_MS
                    && it.newConnections().total() + it.requests().total() > 0))
        .toList();
  }

  private Stream<Use> clientUses(String principal) {
    return clients(principal).stream()
        .flatMap(client ->
            client.uses().stream()
                .filter(it -> usage.wallMs() - it.lastMs() < IN_USE_MS)
                .map(it -> use(client, it)));
  }

  private Use use(ClientStatus client, ClientStatus.Use use) {
    Grant.Use kind = Grant.Use.valueOf(use.kind().name());
    return new Use(
        new Author(client.key().principal(), client.key().host()),
        new Item(kind.operation, kind.type, use.name()),
        switch (use.kind()) {
          case READ -> READ_IN_USE;
          case WRITE -> WRITE_IN_USE;
          case GROUP -> GROUP_IN_USE;
        },
        scenario.sender.sees(kind.type, use.name()),
        facts(client, use.name(), usage.wallMs() - use.lastMs()));
  }

  private static List<Object> facts(ClientStatus client, String name, long agoMs) {
    ClientStatus.Key key = client.key();
    String id = key.clientId().isEmpty() ? "-" : key.clientId();
    return List.of(
        "user", key.user(), "client", id, "host", key.host(), "name", name, "ago", period(agoMs));
  }

  /** Whole seconds let equal consequences of several changes be listed once. */
  private static String period(long ms) {
    return Units.formatDuration(Math.max(1, ms / 1_000) * 1_000);
  }

  /** A broker writes dead letters with the permissions of their author, which needs no client. */
  private List<Use> queueUses() {
    if (ofQueues == null) {
      ConfigsImage configs = scenario.before.configs();
      ofQueues =
          configs.names(ConfigResource.Kind.GROUP).stream()
              .filter(it ->
                  !scenario.deletedGroups.contains(it) && !scenario.reauthoredQueues.contains(it))
              .flatMap(it -> usesOfQueue(it, configs.of(ConfigResource.group(it))))
              .toList();
    }
    return ofQueues;
  }

  private Stream<Use> usesOfQueue(String queue, Map<String, String> settings) {
    Author author =
        ShareGroupKeys.DEAD_LETTER_AUTHOR.in(settings).flatMap(Author::parse).orElse(null);
    if (author == null || (usage.group(queue).isEmpty() && usage.listing().isComplete())) {
      return Stream.empty();
    }
    Optional<QueueReport> report = usage.queue(queue);
    areQueuesComplete &= report.isPresent();
    List<String> topics =
        report.stream()
            .flatMap(it -> it.partitions().stream())
            .map(QueueReport.Partition::topic)
            .distinct()
            .toList();
    boolean isVisible = scenario.sender.sees(ResourceType.GROUP, queue);
    List<Object> facts = List.of("user", AclText.user(author.principal()), "group", queue);
    return DeadLetterSetup.permissionsOfAuthor(settings, topics).stream()
        .map(it -> new Use(author, it, AUTHOR_IN_USE, isVisible, facts));
  }

  private static boolean covers(Acl acl, Use use) {
    Item permission = use.permission();
    return (acl.principal().equals(Acl.EVERYONE) || acl.principal().equals(use.user().principal()))
        && acl.resource().type() == permission.type()
        && acl.resource().covers(permission.name())
        && (acl.operation() == AclOperation.ALL || acl.operation() == permission.operation());
  }

  /** Returns an example of each operation that the ACL takes away. A DENY may take any of them. */
  private static Stream<Item> lostExamples(Acl acl, AclTransition transition) {
    ResourceType type = acl.resource().type();
    String name = ClientPermissions.resourceOf(acl.resource());
    return (acl.operation() == AclOperation.ALL ? type.operations() : List.of(acl.operation()))
        .stream()
            .map(it -> new Item(it, type, name))
            .filter(it ->
                acl.permission() == PermissionType.DENY
                    || transition.isLost(acl.principal(), acl.host(), it));
  }

  private static boolean isTracked(Item permission) {
    return Stream.of(Grant.Use.READ, Grant.Use.WRITE, Grant.Use.GROUP)
        .anyMatch(it -> it.type == permission.type() && it.operation == permission.operation());
  }
}
