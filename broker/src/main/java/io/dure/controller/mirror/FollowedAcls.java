package io.dure.controller.mirror;

import io.dure.controller.api.CommandResult;
import io.dure.controller.security.SecurityRecords;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.security.Acl;
import io.dure.security.AclSet;
import io.dure.security.PermissionType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Creates and deletes the ACLs of one mirror. A large change takes several batches, so the changes
 * that restrict access come first: no intermediate state allows more than the old or the new one.
 */
final class FollowedAcls {
  private static final int ACLS_PER_BATCH = 500;

  private final ControllerContext context;
  private final MirrorImage mirror;

  FollowedAcls(ControllerContext context, MirrorImage mirror) {
    this.context = context;
    this.mirror = mirror;
  }

  CommandResult follow(MirrorChange.FollowAcls change) {
    if (mirror.finished()) {
      return MirrorResults.invalid("Mirror '%s' no longer copies ACLs.".formatted(mirror.name()));
    }
    AclSet existing = context.image().acls();
    AclSet owned = context.image().mirrors().aclsOf(mirror);
    Set<Acl> added = new LinkedHashSet<>(change.added());
    List<List<MetadataRecord>> restricting = new ArrayList<>();
    List<List<MetadataRecord>> permitting = new ArrayList<>();
    for (Acl acl : added) {
      if (acl.resource().name().isEmpty()) {
        return MirrorResults.invalid(
            "The source has an ACL with an empty resource name. Delete it.");
      }
      if (!existing.contains(acl)) {
        (acl.permission() == PermissionType.DENY ? restricting : permitting)
            .add(
                List.of(
                    new MetadataRecord.AclCreated(acl),
                    new MetadataRecord.MirroredAclChanged(mirror.id(), acl, true)));
      }
    }
    for (Acl acl : new LinkedHashSet<>(change.removed())) {
      if (owned.contains(acl) && !added.contains(acl)) {
        (acl.permission() == PermissionType.DENY ? permitting : restricting)
            .add(List.of(new MetadataRecord.AclDeleted(acl)));
      }
    }
    return append(Stream.concat(restricting.stream(), permitting.stream()).toList());
  }

  private CommandResult append(List<List<MetadataRecord>> changes) {
    for (int from = 0; from < changes.size(); from += ACLS_PER_BATCH) {
      List<MetadataRecord> batch =
          changes.subList(from, Math.min(changes.size(), from + ACLS_PER_BATCH)).stream()
              .flatMap(List::stream)
              .toList();
      CommandResult result = new SecurityRecords(context).appendOrReject(batch, MirrorResults.DONE);
      if (result instanceof CommandResult.Rejected) {
        return result;
      }
    }
    return MirrorResults.DONE;
  }
}
