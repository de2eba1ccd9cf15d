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
import java.util.function.Predicate;

/**
 * The owner of a group ID that the source uses. Only a group that belongs to the mirror gets ACLs
 * and settings, so the source has no authority over the applications of this cluster.
 *
 * <p>A local application can still take a free ID before its offsets arrive, and a reset of a local
 * share group on a mirrored topic looks like a copied offset until its next fetch.
 */
enum GroupOwner {
  MIRROR,
  CLUSTER,
  /** The group's coordinator is unavailable. */
  UNKNOWN;

  private static final int CONCURRENT_REQUESTS = 64;

  /**
   * Returns the groups with their owners, which the coordinators of this cluster determine.
   *
   * @param isAdopted the groups that are known to be the mirror's
   */
  static Async<SourceGroups> find(Round round, SourceGroups source, Predicate<String> isAdopted) {
    Map<String, GroupOwner> owners = new TreeMap<>();
    return Async.each(
            source.groups().entrySet().stream().filter(it -> !isAdopted.test(it.getKey())).toList(),
            CONCURRENT_REQUESTS,
            group ->
                ask(
                        round,
                        new MirrorRequest.DescribeGroup(group.getKey(), group.getValue().isShare()))
                    .accept(owner -> owners.put(group.getKey(), owner)))
        .map(_ -> source.with(owners));
  }

  private static Async<GroupOwner> ask(Round round, MirrorRequest.DescribeGroup request) {
    ClusterImage image = round.image();
    Optional<NodeId> coordinator = GroupCoordinators.of(image, request.groupId());
    if (image.topic(InternalTopics.OFFSETS).isEmpty()) {
      return Async.of(MIRROR);
    }
    if (coordinator.isEmpty()) {
      return Async.of(UNKNOWN);
    }
    return round
        .request(coordinator.get(), request, round.timing().syncMs())
        .map(response ->
            response.map(it -> of(round.services(), request.groupId(), it.use())).orElse(UNKNOWN));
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
  Optional<MirrorFinding> finding(String id) {
    String group = "Group " + Messages.quoted(id);
    return switch (this) {
      case MIRROR -> Optional.empty();
      case CLUSTER ->
          Optional.of(
              Code.GROUP_NOT_COPIED.of(
                  id,
                  group
                      + " is not copied, because this cluster has its own group with that ID, for other topics or of another type. Delete the group in this cluster, or select other groups with --groups."));
      case UNKNOWN ->
          Optional.of(
              Code.OFFSETS_PENDING.of(
                  id,
                  group
                      + " is not copied yet, because its coordinator in this cluster is unavailable. If this persists, run: "
                      + ProgramName.DURE
                      + " doctor"));
    };
  }
}
