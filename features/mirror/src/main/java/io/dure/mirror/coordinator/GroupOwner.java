package io.dure.mirror.coordinator;

import io.dure.base.NodeId;
import io.dure.broker.request.InternalTopics;
import io.dure.metadata.ClusterImage;
import io.dure.mirror.source.MirrorServices;
import io.dure.model.GroupUse;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.MirrorRequest;
import io.dure.runtime.loop.Async;
import io.dure.security.AclFilter;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import io.dure.text.ProgramName;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The owner of a group ID that the source uses. Only a group that belongs to the mirror gets ACLs
 * and settings, so the source has no authority over the applications of this cluster.
 */
public enum GroupOwner {
  MIRROR,
  CLUSTER,
  /** The group's coordinator is unavailable. */
  UNKNOWN;

  private static final int CONCURRENT_REQUESTS = 64;

  /**
   * The consequence of an owner other than the mirror.
   *
   * @param effect completes a sentence whose subject is the group
   */
  public record Problem(Code code, String effect, String remedy) {
    MirrorFinding of(String group) {
      return code.of(group, "Group %s %s %s".formatted(Messages.quoted(group), effect, remedy));
    }
  }

  /**
   * Asks the coordinators of this cluster. Runs on the home event loop.
   *
   * @param groups for each ID, whether it is a share group on the source
   */
  public static Async<Map<String, GroupOwner>> find(
      MirrorServices services, Map<String, Boolean> groups) {
    Map<String, GroupOwner> owners = new TreeMap<>();
    return Async.each(
            groups.entrySet(),
            CONCURRENT_REQUESTS,
            group ->
                ask(services, new MirrorRequest.DescribeGroup(group.getKey(), group.getValue()))
                    .accept(owner -> owners.put(group.getKey(), owner)))
        .map(_ -> owners);
  }

  private static Async<GroupOwner> ask(
      MirrorServices services, MirrorRequest.DescribeGroup request) {
    ClusterImage image = services.cluster().image();
    Optional<NodeId> coordinator = GroupCoordinators.of(image, request.groupId());
    if (image.topic(InternalTopics.OFFSETS).isEmpty()) {
      return Async.of(MIRROR);
    }
    if (coordinator.isEmpty()) {
      return Async.of(UNKNOWN);
    }
    long deadlineMs = services.cluster().nowMs() + services.timing().syncMs();
    Async<Optional<MirrorRequest.DescribeGroup.Response>> sent =
        (done, _) ->
            services
                .cluster()
                .requests()
                .request(coordinator.get(), request, deadlineMs, services.home(), done);
    return sent.map(
        response -> response.map(it -> of(services, request.groupId(), it.use())).orElse(UNKNOWN));
  }

  private static GroupOwner of(MirrorServices services, String group, GroupUse use) {
    return switch (use) {
      case MIRRORED -> MIRROR;
      // A moved application has replaced its copied offsets, but still has its copied ACLs.
      case MIXED ->
          services.authorizer().isEmpty() || hasCopiedGrant(services.cluster().image(), group)
              ? MIRROR
              : CLUSTER;
      case LOCAL -> CLUSTER;
    };
  }

  private static boolean hasCopiedGrant(ClusterImage image, String group) {
    var grants =
        new AclFilter(
            Optional.of(ResourceType.GROUP),
            Optional.of(group),
            AclFilter.NameMatch.COVERING,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(PermissionType.ALLOW));
    return image.mirrors().acls().values().stream().anyMatch(it -> !it.matching(grants).isEmpty());
  }

  /** Returns why a group with this owner is not copied completely. */
  public Optional<Problem> problem() {
    return switch (this) {
      case MIRROR -> Optional.empty();
      case CLUSTER ->
          Optional.of(
              new Problem(
                  Code.GROUP_NOT_COPIED,
                  "is not copied, because this cluster has its own group with that ID, for other topics or of another type.",
                  "Delete the group in this cluster, or select other groups with --groups."));
      case UNKNOWN ->
          Optional.of(
              new Problem(
                  Code.OFFSETS_PENDING,
                  "is not copied yet, because its coordinator in this cluster is unavailable.",
                  "If this persists, run: " + ProgramName.DURE + " doctor"));
    };
  }
}
