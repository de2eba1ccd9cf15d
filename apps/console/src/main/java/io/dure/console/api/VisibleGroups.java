package io.dure.console.api;

import io.dure.console.access.UserPermissions;
import io.dure.console.api.Omissions.Reason;
import io.dure.http.Query;
import io.dure.operations.ClusterClient;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.GroupReader.Listing;
import io.dure.operations.LagMonitor;
import io.dure.operations.LagMonitor.TopicLag;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The groups that one user may see. */
record VisibleGroups(LagMonitor monitor, UserPermissions permissions) {
  /**
   * Returns the groups that the user may list, sorted by ID. A user who may describe the cluster
   * sees all group names.
   */
  Listing all() {
    boolean seesCluster = permissions.showsCluster();
    Listing listing = monitor.list();
    return new Listing(
        listing.groups().stream()
            .filter(group -> seesCluster || mayDescribe(group.id()))
            .sorted(Comparator.comparing(Group::id))
            .toList(),
        listing.isComplete());
  }

  /**
   * Marks counts of the groups that {@link #all} has returned.
   *
   * @param needsOffsets whether they cover only the groups that the user may describe
   */
  Omissions omittedFrom(Listing listing, boolean needsOffsets, String... counts) {
    boolean mayHide =
        !permissions.showsCluster()
            || (needsOffsets && !listing.groups().stream().allMatch(it -> mayDescribe(it.id())));
    return new Omissions()
        .mark(!listing.isComplete(), Reason.MISSING_COORDINATOR, counts)
        .mark(mayHide, Reason.HIDDEN_GROUPS, counts);
  }

  boolean mayDescribe(String group) {
    return permissions.shows(AclOperation.DESCRIBE, ResourceType.GROUP, group);
  }

  /**
   * Returns the group in the parameter {@code group}, which the user must be allowed to describe.
   */
  Group requested(Query query) {
    String id = query.required("group");
    Listing listing = all();
    String absence =
        listing.isComplete()
            ? "does not exist"
            : "was not found, but some coordinators are unavailable; try again";
    Group group =
        listing.groups().stream()
            .filter(each -> each.id().equals(id))
            .findFirst()
            .orElseThrow(() -> new ClusterClient.Rejected("group " + id + " " + absence));
    permissions.require(AclOperation.DESCRIBE, ResourceType.GROUP, id);
    return group;
  }

  /** Like {@link #requested}, but rejects a share group. */
  Group consumerGroup(Query query) {
    Group group = requested(query);
    if (group.isShare()) {
      throw new ClusterClient.Rejected(
          "group %s is a share group; use the command dure queue instead".formatted(group.id()));
    }
    return group;
  }

  /** Returns the lag of the groups that the user may describe, on the visible topics. */
  Map<String, List<TopicLag>> lags() {
    Map<String, List<TopicLag>> lags = new HashMap<>();
    monitor
        .current()
        .forEach((group, topics) -> {
          if (mayDescribe(group)) {
            lags.put(
                group, topics.stream().filter(it -> permissions.showsTopic(it.topic())).toList());
          }
        });
    return lags;
  }
}
