package io.dure.mirror.check;

import io.dure.metadata.TopicImage;
import io.dure.mirror.coordinator.AclSync;
import io.dure.mirror.core.CopiedAcls;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Source;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.security.Acl;
import io.dure.security.AclSet;
import io.dure.security.ResourceType;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/** Checks which ACLs would be copied, and which applications this cluster would deny. */
final class AclsCheck {
  private final Inspection inspection;
  private final String principal;
  private final Findings findings;
  private Optional<Integer> count = Optional.empty();

  AclsCheck(Inspection inspection, String principal) {
    this.principal = principal;
    this.inspection = inspection;
    this.findings = inspection.findings();
  }

  /** Returns the number of ACLs that would be copied, or empty if it is unknown. */
  Optional<Integer> count() {
    return inspection.options().copyAcls() ? count : Optional.of(0);
  }

  Async<Unit> run(List<String> groups) {
    Async<SourceResult<Source.Acls>> read = (done, _) -> inspection.source().acls(done);
    return read.then(result -> {
      result.handle(acls -> check(acls, groups), this::onUnreadable);
      return result instanceof SourceResult.Ok<Source.Acls>(Source.Acls acls) && acls.enabled()
          ? new AuthorizerCheck(inspection, principal, acls.acls()).run()
          : Async.DONE;
    });
  }

  private void onUnreadable(String reason) {
    findings.add(
        inspection.options().copyAcls(),
        "The ACLs cannot be read: "
            + reason
            + ". It is unknown which topics and groups the source hides, which applications this cluster would deny, and which ACLs can be added safely.",
        "Correct the cause, or omit the ACLs with --no-acls. If the source denies access, this command is safe:\n"
            + new AclCommands(inspection).grantCluster());
  }

  private void check(Source.Acls source, List<String> groups) {
    // The check may be repeated while a mirror is copying.
    List<String> local =
        inspection.image().forClients().topics().stream()
            .filter(it -> !inspection.image().mirrors().isReadOnly(it.id()))
            .map(TopicImage::name)
            .toList();
    var names = new HashSet<>(inspection.names());
    local.forEach(names::remove);
    var rules =
        new CopiedAcls(
            inspection.selection(),
            inspection.options().wideAcls(),
            new CopiedAcls.Resources(names, groups, true, List.of(), local));
    AclSet acls = inspection.image().acls();
    if (inspection.options().copyAcls()) {
      acls = checkCopy(source, rules);
    }
    // With --no-acls, the operator has taken over the differences.
    AclSync.differences(rules, source, inspection.services().authorizer(), acls)
        .forEach(it -> findings.add(it.advisory(!inspection.options().copyAcls())));
  }

  /** Returns the ACLs that this cluster would have. */
  private AclSet checkCopy(Source.Acls source, CopiedAcls rules) {
    for (Acl acl : source.acls()) {
      if (CopiedAcls.isFence(acl)) {
        findings.note(
            "ACLs that deny all users writing to topics are not copied, because they are used to stop producers before a promotion.",
            "If the topics must remain closed in this cluster, create these ACLs after the promotion.",
            acl.resource().name());
      } else if (!rules.isRelevant(acl) && acl.resource().type() != ResourceType.TOPIC) {
        findings.note(
            "ACLs for the administration of the cluster, of users and of delegation tokens are not copied.",
            "Grant the permissions that these principals need in this cluster.",
            acl.principal() + " " + acl.operation());
      }
    }
    boolean enforced = inspection.services().authorizer().isPresent();
    CopiedAcls.Changes changes = rules.changes(source.acls(), AclSet.EMPTY, AclSet.EMPTY);
    count = Optional.of(enforced ? changes.copied() : 0);
    if (enforced) {
      check(changes);
    }
    return changes.applyTo(inspection.image().acls());
  }

  private void check(CopiedAcls.Changes changes) {
    if (changes.tooMany()) {
      findings.add(AclSync.tooMany("add --wide-acls."));
    }
    for (Acl acl : changes.narrowed()) {
      findings.note(
          "Some ACLs are copied only for the mirror's topics and for the groups with offsets for them, and none for transactional IDs.",
          "If applications need the rest, create these ACLs in this cluster, or copy them unchanged with --wide-acls.",
          acl.text());
    }
    for (Acl acl : changes.added()) {
      if (!acl.resource().isSingle()) {
        findings.note(
            "Wildcard and prefix ACLs also apply to this cluster's own topics, groups and transactional IDs.",
            "To copy them only for the mirror's topics and groups, omit --wide-acls.",
            acl.text());
      }
    }
  }
}
