package io.dure.console.api;

import io.dure.base.JsonWriter;
import io.dure.base.NodeId;
import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.GroupLag;
import io.dure.console.node.NodeView;
import io.dure.metadata.BrokerImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Serves consumer groups, with their members and lag. */
final class GroupApi {
  private static final int GROUPS_PER_PAGE = 50;
  private static final int PARTITIONS_PER_PAGE = 100;

  private final NodeView nodeView;
  private final ClusterClient clusterClient;
  private final GroupLag lag;
  private final UserPermissions permissions;

  GroupApi(
      NodeView nodeView, ClusterClient clusterClient, GroupLag lag, UserPermissions permissions) {
    this.nodeView = nodeView;
    this.clusterClient = clusterClient;
    this.lag = lag;
    this.permissions = permissions;
  }

  /**
   * Returns the groups that the user may list. A user who may describe the cluster sees all group
   * names.
   */
  private List<ClusterClient.Group> groups() {
    boolean seesCluster = permissions.showsCluster();
    List<NodeId> live =
        nodeView.image().brokers().stream()
            .filter(BrokerImage::live)
            .map(BrokerImage::node)
            .toList();
    return clusterClient.groups(live).stream()
        .filter(group -> seesCluster || shows(group))
        .sorted(Comparator.comparing(ClusterClient.Group::id))
        .toList();
  }

  private boolean shows(ClusterClient.Group group) {
    return permissions.shows(AclOperation.DESCRIBE, ResourceType.GROUP, group.id());
  }

  /** The partitions of a group in the topics that the user may describe. */
  private record Progress(List<GroupLag.Lag> lags, List<GroupLag.Uncommitted> uncommitted) {
    long topics() {
      return Stream.concat(
              lags.stream().map(GroupLag.Lag::topic),
              uncommitted.stream().map(GroupLag.Uncommitted::topic))
          .distinct()
          .count();
    }

    /**
     * Returns the number of partitions whose lag is unknown. A partition that has never had a
     * record has no lag.
     */
    long unmeasured() {
      return lags.stream().filter(each -> each.records() < 0).count()
          + uncommitted.stream().filter(each -> each.end() != 0).count();
    }
  }

  private Progress progress(ClusterClient.Group group) {
    return new Progress(
        lag.of(group).stream().filter(each -> permissions.showsTopic(each.topic())).toList(),
        lag.uncommitted(group).stream()
            .filter(each -> permissions.showsTopic(each.topic()))
            .toList());
  }

  Response list(Query query) {
    String filter = query.value("filter").orElse("");
    int from = (int) query.number("from", 0, 0, Integer.MAX_VALUE);
    List<ClusterClient.Group> groups =
        groups().stream().filter(group -> group.id().contains(filter)).toList();
    var json =
        new JsonWriter()
            .begin()
            .put("total", groups.size())
            .put("from", from)
            .put("page", GROUPS_PER_PAGE);
    json.array(
        "groups",
        into -> {
          for (ClusterClient.Group group :
              groups.stream().skip(from).limit(GROUPS_PER_PAGE).toList()) {
            write(into, group, progressIfKnown(group)).put("described", shows(group)).end();
          }
        });
    return Response.json(json.end().toString());
  }

  /**
   * Returns empty for a group that was deleted or whose coordinator has moved, so that the other
   * groups are still listed.
   */
  private Optional<Progress> progressIfKnown(ClusterClient.Group group) {
    try {
      return shows(group) ? Optional.of(progress(group)) : Optional.empty();
    } catch (ClusterClient.Rejected moved) {
      return Optional.empty();
    }
  }

  /** Opens the JSON object of a group. The caller must close it. */
  private static JsonWriter write(
      JsonWriter json, ClusterClient.Group group, Optional<Progress> progress) {
    List<GroupLag.Lag> lags = progress.map(Progress::lags).orElse(List.of());
    json.begin()
        .put("id", group.id())
        .put("type", group.type())
        .put("state", group.state())
        .put("coordinator", group.coordinator().value());
    progress.ifPresent(
        known -> json.put("commits", lags.size()).put("unmeasured", known.unmeasured()));
    long topics = progress.map(Progress::topics).orElse(0L);
    return json.put("topics", topics)
        .put("lag", lags.stream().mapToLong(GroupLag.Lag::records).filter(n -> n > 0).sum())
        .put("seconds", lags.stream().mapToDouble(GroupLag.Lag::seconds).max().orElse(0));
  }

  Response one(Query query) {
    String id = query.required("group");
    ClusterClient.Group group =
        groups().stream()
            .filter(each -> each.id().equals(id))
            .findFirst()
            .orElseThrow(() -> new ClusterClient.Rejected("group " + id + " does not exist"));
    permissions.require(AclOperation.DESCRIBE, ResourceType.GROUP, id);
    Progress progress = progress(group);
    List<GroupLag.Lag> lags = progress.lags();
    var json = write(new JsonWriter(), group, Optional.of(progress));
    int from = (int) query.number("from", 0, 0, Integer.MAX_VALUE);
    json.put("total", lags.size()).put("from", from).put("page", PARTITIONS_PER_PAGE);
    json.array(
        "lags",
        into -> {
          for (GroupLag.Lag each : page(lags, from)) {
            into.begin()
                .put("topic", each.topic())
                .put("partition", each.partition())
                .put("committed", each.committed())
                .put("end", each.end())
                .put("lag", each.records())
                .put("seconds", each.seconds())
                .end();
          }
        });
    int uncommittedFrom = (int) query.number("uncommittedFrom", 0, 0, Integer.MAX_VALUE);
    json.object("uncommitted", into -> write(into, progress.uncommitted(), uncommittedFrom));
    json.array(
        "members",
        into -> {
          for (ClusterClient.Member member : clusterClient.members(group)) {
            into.begin()
                .put("id", member.id())
                .put("client", member.client())
                .put("host", member.host())
                .put("holds", formatAssignment(member))
                .end();
          }
        });
    return Response.json(json.end().toString());
  }

  /**
   * Returns a page sorted by topic and partition, or by descending lag if there is more than one
   * page.
   */
  private static List<GroupLag.Lag> page(List<GroupLag.Lag> lags, int from) {
    Comparator<GroupLag.Lag> order =
        Comparator.comparing(GroupLag.Lag::topic).thenComparing(GroupLag.Lag::partition);
    if (lags.size() > PARTITIONS_PER_PAGE) {
      order = Comparator.comparing(GroupLag.Lag::records).reversed().thenComparing(order);
    }
    return lags.stream().sorted(order).skip(from).limit(PARTITIONS_PER_PAGE).toList();
  }

  private static void write(JsonWriter json, List<GroupLag.Uncommitted> all, int from) {
    json.put("total", all.size()).put("from", from).put("page", PARTITIONS_PER_PAGE);
    json.array(
        "partitions",
        into -> {
          for (GroupLag.Uncommitted each :
              all.stream().skip(from).limit(PARTITIONS_PER_PAGE).toList()) {
            into.begin()
                .put("topic", each.topic())
                .put("partition", each.partition())
                .put("end", each.end())
                .end();
          }
        });
  }

  private String formatAssignment(ClusterClient.Member member) {
    return member.partitions().entrySet().stream()
        .filter(topic -> permissions.showsTopic(topic.getKey()))
        .map(topic -> topic.getKey() + " " + ranges(topic.getValue()))
        .sorted()
        .collect(Collectors.joining("; "));
  }

  /** Formats partitions as ranges: 0–4, 7, 9–11. */
  private static String ranges(List<Integer> partitions) {
    int[] sorted = partitions.stream().mapToInt(Integer::intValue).sorted().toArray();
    var formatAssignment = new ArrayList<String>();
    for (int i = 0, first = 0; i < sorted.length; i++) {
      if (i + 1 == sorted.length || sorted[i + 1] != sorted[i] + 1) {
        formatAssignment.add(
            first == i ? String.valueOf(sorted[i]) : sorted[first] + "–" + sorted[i]);
        first = i + 1;
      }
    }
    return String.join(", ", formatAssignment);
  }
}
