package io.dure.controller.mirror;

import io.dure.controller.api.CommandResult;
import io.dure.controller.security.SecurityRecords;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredTopic;
import io.dure.security.Acl;
import io.dure.security.AclSet;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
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

  /**
   * Deletes the ACLs of a mirror whose read-only topics are erased. The applications of promoted
   * topics keep the ACLs that they may use, and all denials then remain too.
   */
  void removeUnused() {
    List<MirroredTopic> topics = context.image().mirrors().topicsOf(mirror);
    NavigableSet<String> promoted = new TreeSet<>();
    topics.stream().filter(it -> it.phase().isWritable()).forEach(it -> promoted.add(it.name()));
    if (!promoted.isEmpty() && promoted.size() == topics.size()) {
      return;
    }
    List<Acl> unused = new ArrayList<>();
    context
        .image()
        .mirrors()
        .aclsOf(mirror)
        .forEach(acl -> {
          ResourcePattern pattern = acl.resource();
          if (promoted.isEmpty()
              || (acl.permission() == PermissionType.ALLOW
                  && pattern.type() == ResourceType.TOPIC
                  && !pattern.covers(
                      Objects.requireNonNullElse(promoted.ceiling(pattern.name()), "")))) {
            unused.add(acl);
          }
        });
    unused.sort(Comparator.comparing(it -> it.permission() == PermissionType.DENY));
    unused.forEach(acl -> context.enqueue(new MetadataRecord.AclDeleted(acl)));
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
