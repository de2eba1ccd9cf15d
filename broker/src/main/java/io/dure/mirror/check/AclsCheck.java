package io.dure.mirror.check;

import io.dure.metadata.TopicImage;
import io.dure.mirror.core.CopiedAcls;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Source;
import io.dure.security.Acl;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks which ACLs of the source would be copied. */
final class AclsCheck {
  private final Inspection inspection;
  private final Findings findings;
  private Optional<Integer> count = Optional.empty();

  AclsCheck(Inspection inspection) {
    this.inspection = inspection;
    this.findings = inspection.findings();
  }

  /** Returns the number of ACLs that would be copied, or empty if it is unknown. */
  Optional<Integer> count() {
    return inspection.options().copyAcls() ? count : Optional.of(0);
  }

  void run(Runnable done) {
    inspection
        .source()
        .acls(result -> {
          if (!(result instanceof SourceResult.Ok<Source.Acls>(Source.Acls acls))
              || acls.enabled()) {
            findings.note(
                "The source hides the topics and groups that the mirror's user may not describe. This check cannot detect them, and they are not copied.",
                "Compare the numbers of topics and groups with those that an administrator of the source sees.");
          }
          if (inspection.options().copyAcls()) {
            result.handle(
                this::check,
                reason ->
                    findings.block(
                        "The ACLs cannot be read: " + reason + ".",
                        "Correct the cause, or omit the ACLs with --no-acls."));
          }
          done.run();
        });
  }

  private void check(Source.Acls source) {
    Set<String> names = Set.copyOf(inspection.names());
    List<String> others =
        inspection.image().forClients().topics().stream()
            .map(TopicImage::name)
            .filter(it -> !names.contains(it))
            .toList();
    var rules = new CopiedAcls(inspection.selection(), names, others);
    int copied = 0;
    for (Acl acl : source.acls()) {
      if (rules.copies(acl)) {
        copied++;
      } else if (CopiedAcls.isFence(acl)) {
        findings.note(
            "ACLs that deny all users writing to topics are not copied, because they are used to stop producers before a promotion.",
            "If the topics must remain closed in this cluster, create these ACLs after the promotion.",
            acl.resource().name());
      } else if (acl.resource().type() != ResourceType.TOPIC) {
        findings.note(
            "ACLs for the administration of the cluster, of users and of delegation tokens are not copied.",
            "Grant the permissions that these principals need in this cluster.",
            acl.principal() + " " + acl.operation());
      }
    }
    for (String acl : source.unsupported()) {
      findings.note(
          "This cluster cannot represent some ACLs, which are not copied.",
          "Replace them with other ACLs if they are needed.",
          acl);
    }
    boolean enforced = inspection.services().hasAuthorizer();
    count = Optional.of(enforced ? copied : 0);
    if (!enforced && copied > 0) {
      findings.block(
          "The source has ACLs, but this cluster has no authorizer. The ACLs are not copied, and every client can access the copied topics.",
          "Set authorizer.class.name on this cluster, or omit the ACLs with --no-acls.");
    }
  }
}
