package io.dure.mirror.check;

import static io.dure.mirror.check.AclCommands.MIRROR;
import static io.dure.security.ResourceType.CLUSTER;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static io.dure.security.ResourceType.TRANSACTIONAL_ID;

import io.dure.config.SecurityKeys;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.SourceMetadata;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.ClientPermissions;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Compares the settings of both authorizers, and finds the ACLs that can be added on the source.
 * With {@code allow.everyone.if.no.acl.found}, the first ACL of a resource denies all other users.
 * Unless that setting is known to be false, no command therefore closes a resource without an ACL.
 */
final class AuthorizerCheck {
  private static final String OPEN = SecurityKeys.ALLOW_EVERYONE.key();
  private static final String SUPER_USERS = SecurityKeys.SUPER_USERS.key();

  /** A topic that is unlikely to exist. Requesting its metadata does not create it. */
  private static final String PROBE = "0-dure-mirror-check";

  private final Inspection inspection;
  private final Findings findings;
  private final AclCommands commands;
  private final List<Acl> acls;
  private final AclSet source;
  private final ClientPermissions user;

  /** The values that the source reveals. Kafka hides both settings. */
  private final Map<String, String> settings = new HashMap<>();

  AuthorizerCheck(Inspection inspection, String principal, List<Acl> acls) {
    this.inspection = inspection;
    this.findings = inspection.findings();
    this.commands = new AclCommands(inspection);
    this.acls = acls;
    this.source = AclSet.of(acls);
    this.user = new Authorizer(Set.of(), false).permissionsOf(principal, "", source);
  }

  Async<Unit> run() {
    Async<SourceResult<Map<String, String>>> read =
        (done, _) -> inspection.source().brokerSettings(inspection.metadata(), done);
    // The settings remain unknown if the source rejects the request.
    return read.accept(it -> it.handle(settings::putAll, _ -> {})).then(_ -> probe());
  }

  /** A source that denies a topic without an ACL does not allow everyone. */
  private Async<Unit> probe() {
    Async<SourceResult<SourceMetadata>> read =
        (done, _) -> inspection.source().metadata(Optional.of(Set.of(PROBE)), done);
    return read.accept(result -> {
      if (result instanceof SourceResult.Ok<SourceMetadata>(SourceMetadata metadata)
          && metadata.absent().get(PROBE) == SourceMetadata.Absence.DENIED
          && !source.hasAclFor(TOPIC, PROBE)) {
        settings.put(OPEN, "false");
      }
      boolean closed = "false".equalsIgnoreCase(settings.get(OPEN));
      inspection.services().authorizer().ifPresent(here -> compare(here, closed));
      printGrants(closed);
      printFence(closed);
    });
  }

  private void compare(Authorizer here, boolean closed) {
    if (!closed || here.allowsWithoutAcl()) {
      findings.note(
          "%s is %s in this cluster, and %s on the source."
              .formatted(
                  OPEN, here.allowsWithoutAcl(), settings.getOrDefault(OPEN, "possibly true")),
          "Where it is true, every user may use the topics, groups and transactional IDs that have no ACL. Give each application its own ACLs in this cluster.");
    }
    String remedy =
        "Grant their applications access in this cluster. No ACL on the source stops their producers.";
    String users = settings.get(SUPER_USERS);
    if (users == null) {
      findings.note("The source does not reveal its super.users, who are not copied.", remedy);
    } else {
      Stream.of(users.split(";"))
          .map(String::strip)
          .filter(it -> !it.isEmpty() && !here.isSuperUser(it))
          .forEach(it -> findings.note("The source has other super.users.", remedy, it));
    }
  }

  private void printGrants(boolean closed) {
    Set<ResourcePattern> patterns = new TreeSet<>();
    acls.stream()
        .map(Acl::resource)
        .filter(it ->
            it.type() != TOPIC
                || !it.isSingle()
                || inspection.selection().copiesTopic(it.name(), false))
        .forEach(patterns::add);
    if (closed) {
      Stream.of(ResourceType.values())
          .forEach(it -> patterns.add(ResourcePattern.literal(it, ResourcePattern.ANY_NAME)));
    }
    // Share groups have settings. The tools of earlier releases reject this operation for groups.
    boolean old = inspection.version().matches("[23].*");
    String settingsOfGroups = old ? "" : " --operation DescribeConfigs";
    patterns.removeIf(it -> isGranted(it, !old));
    String grants =
        commands.add(MIRROR + "Read --operation DescribeConfigs", TOPIC, patterns)
            + commands.add(MIRROR + "Describe" + settingsOfGroups, GROUP, patterns)
            + commands.add(MIRROR + "Describe", TRANSACTIONAL_ID, patterns)
            + (patterns.stream().anyMatch(p -> p.type() == CLUSTER) ? commands.grantCluster() : "");
    if (!grants.isEmpty()) {
      findings.note(
          "The source hides the topics and groups that the mirror's user may not describe, and they are not copied.",
          "These commands grant it access and deny no other user. Replace User:mirror with its principal.\n"
              + grants);
    }
  }

  private boolean isGranted(ResourcePattern on, boolean groupsHaveSettings) {
    ResourceType type = on.type();
    String name = type == CLUSTER ? ResourceType.CLUSTER_NAME : ClientPermissions.resourceOf(on);
    boolean hasSettings = type == GROUP ? groupsHaveSettings : type != TRANSACTIONAL_ID;
    AclOperation needed = type == TOPIC ? AclOperation.READ : AclOperation.DESCRIBE;
    return user.decide(needed, type, name).allowed()
        && (!hasSettings || user.decide(AclOperation.DESCRIBE_CONFIGS, type, name).allowed());
  }

  private void printFence(boolean closed) {
    var any = ResourcePattern.literal(TOPIC, ResourcePattern.ANY_NAME);
    List<ResourcePattern> topics =
        inspection.names().stream().map(it -> ResourcePattern.literal(TOPIC, it)).toList();
    List<ResourcePattern> bare =
        topics.stream().filter(it -> !closed && !source.hasAclFor(TOPIC, it.name())).toList();
    boolean all =
        inspection.options().topics().isEmpty()
            && inspection.options().excludedTopics().isEmpty()
            && (closed || source.hasAclFor(TOPIC, any.name()));
    findings.note(
        "Before the promotion, fence the producers on the source.",
        (bare.isEmpty()
                ? "After stopping the applications, run:\n"
                : "After stopping the applications, run these commands. The first keeps topics without an ACL open to all users, and is copied; omit it if %s is false.\n"
                    .formatted(OPEN))
            + commands.add("--allow-principal 'User:*' --operation All", TOPIC, bare)
            + commands.add(
                "--deny-principal 'User:*' --operation Write", TOPIC, all ? List.of(any) : topics));
  }
}
