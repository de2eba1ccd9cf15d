package io.dure.mirror.core;

import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.ClientPermissions;
import io.dure.security.Decision;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the applications that the source admits and that this cluster would deny. Kafka does not
 * reveal its super users, or whether it allows access without an ACL, so a resource without an ACL
 * is assumed to be in use.
 *
 * @param local the ACLs of this cluster, including those that the mirror copies
 */
public record AccessComparison(CopiedAcls rules, Optional<Authorizer> authorizer, AclSet local) {
  private static final Authorizer OPEN = new Authorizer(Set.of(), true);
  private static final Set<AclOperation> USES =
      Set.of(AclOperation.READ, AclOperation.WRITE, AclOperation.ALL);

  /** The number of principals whose topics are looked up. The others concern all topics. */
  private static final int MAX_TRACED = 100;

  /** Returns a finding for each principal that loses access, and each resource without an ACL. */
  public List<MirrorFinding> findings(List<Acl> sourceAcls) {
    Authorizer here = authorizer.orElse(null);
    if (here == null) {
      String message =
          "The source has ACLs, but this cluster has no authorizer, so every client can access the copied topics. Set authorizer.class.name on all brokers, or use --no-acls.";
      return sourceAcls.stream().anyMatch(rules::isRelevant)
          ? List.of(Code.ACLS_NOT_ENFORCED.of("", message))
          : List.of();
    }
    AclSet source = AclSet.of(sourceAcls.stream().filter(it -> !CopiedAcls.isFence(it)).toList());
    Map<String, Acl> lost = new TreeMap<>();
    source.forEach(acl -> {
      if (isGrant(acl)
          && rules.mayMove(acl.resource())
          && allows(OPEN, source, acl)
          && !allows(here, local, acl)) {
        lost.putIfAbsent(acl.principal(), acl);
      }
    });
    AclSet granted = grants(source);
    AclSet grantedHere = grants(local);
    List<MirrorFinding> found = new ArrayList<>();
    int traced = 0;
    for (Acl acl : lost.values()) {
      boolean all = acl.principal().equals(Acl.EVERYONE) || traced++ >= MAX_TRACED;
      List<String> topics = all ? List.of() : topicsOf(acl, source, granted);
      if (all || !topics.isEmpty()) {
        found.add(
            Code.ACCESS_DENIED
                .of(
                    acl.principal(),
                    "%s would be denied in this cluster what the source allows, such as: %s. Create its ACLs for groups and transactional IDs here, or copy them with --wide-acls."
                        .formatted(acl.principal(), acl.text()))
                .in(topics));
      }
    }
    for (ResourcePattern it : rules.resources()) {
      boolean open = here.allowsWithoutAcl() && !local.hasAclFor(it.type(), it.name());
      if (!open
          && !granted.hasAclFor(it.type(), it.name())
          && !grantedHere.hasAclFor(it.type(), it.name())) {
        boolean topic = it.type() == ResourceType.TOPIC;
        String message =
            "No ACL allows the use of %s '%s', so this cluster would deny its applications. Grant them access here with acl add, also to their transactional IDs."
                .formatted(topic ? "topic" : "group", it.name());
        found.add(
            topic ? Code.NO_ACL.ofTopic(it.name(), message) : Code.NO_ACL.of(it.name(), message));
      }
    }
    local.forEach(acl -> {
      if (acl.permission() == PermissionType.DENY && acl.resource().type() == ResourceType.TOPIC) {
        List<String> topics =
            rules.copiedBy(acl.resource()).filter(it -> takesAway(acl, it, source)).toList();
        if (!topics.isEmpty()) {
          found.add(
              Code.ACCESS_DENIED
                  .of(
                      acl.principal(),
                      "An ACL of this cluster denies what the source allows: %s. Remove it."
                          .formatted(acl.text()))
                  .in(topics));
        }
      }
    });
    return found;
  }

  /** Returns whether a denial, such as a forgotten fence, affects a user of the source's topic. */
  private static boolean takesAway(Acl denial, String topic, AclSet source) {
    AclOperation operation =
        denial.operation() == AclOperation.ALL ? AclOperation.DESCRIBE : denial.operation();
    Decision decision =
        OPEN.permissionsOf(denial.principal(), denial.host(), source)
            .decide(operation, ResourceType.TOPIC, topic);
    return decision.allowed()
        || (denial.principal().equals(Acl.EVERYONE) && decision instanceof Decision.ByDefault);
  }

  private static boolean isGrant(Acl acl) {
    return acl.permission() == PermissionType.ALLOW && USES.contains(acl.operation());
  }

  private static AclSet grants(AclSet acls) {
    return AclSet.of(
        acls.matching(AclFilter.ALL).stream().filter(AccessComparison::isGrant).toList());
  }

  /** Returns whether the ACL's principal may join its group, or use its transactional ID. */
  private static boolean allows(Authorizer cluster, AclSet acls, Acl acl) {
    ResourceType type = acl.resource().type();
    AclOperation use = type == ResourceType.GROUP ? AclOperation.READ : AclOperation.WRITE;
    return cluster
        .permissionsOf(acl.principal(), acl.host(), acls)
        .decide(use, type, ClientPermissions.resourceOf(acl.resource()))
        .allowed();
  }

  /** Returns the copied topics that the ACL's principal may be using on the source. */
  private List<String> topicsOf(Acl acl, AclSet source, AclSet granted) {
    ClientPermissions client = OPEN.permissionsOf(acl.principal(), acl.host(), source);
    var type = ResourceType.TOPIC;
    return rules
        .copiedBy(ResourcePattern.literal(type, ResourcePattern.ANY_NAME))
        .filter(it ->
            !granted.hasAclFor(type, it)
                || client.decide(AclOperation.DESCRIBE, type, it).allowed())
        .toList();
  }
}
