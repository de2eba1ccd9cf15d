package io.dure.console.api;

import io.dure.base.JsonWriter;
import io.dure.base.NodeId;
import io.dure.console.access.VisitorRights;
import io.dure.console.http.Answer;
import io.dure.console.http.Query;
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

/** Serves consumer groups: their members, and how far they are behind. */
final class GroupApi {
  private static final int GROUPS_A_PAGE = 50;
  private static final int PARTITIONS_A_PAGE = 100;

  private final NodeView nodeView;
  private final ClusterClient clusterClient;
  private final GroupLag lag;
  private final VisitorRights rights;

  GroupApi(NodeView nodeView, ClusterClient clusterClient, GroupLag lag, VisitorRights rights) {
    this.nodeView = nodeView;
    this.clusterClient = clusterClient;
    this.lag = lag;
    this.rights = rights;
  }

  /** The groups that the visitor may know. Who may describe the cluster is told their names. */
  private List<ClusterClient.Group> groups() {
    boolean seesCluster = rights.showsCluster();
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
    return rights.shows(AclOperation.DESCRIBE, ResourceType.GROUP, group.id());
  }

  /** The partitions of a group in the topics that the visitor may describe. */
  private record Progress(List<GroupLag.Lag> lags, List<GroupLag.Uncommitted> uncommitted) {
    long topics() {
      return Stream.concat(
              lags.stream().map(GroupLag.Lag::topic),
              uncommitted.stream().map(GroupLag.Uncommitted::topic))
          .distinct()
          .count();
    }

    /** Partitions whose lag is not known. One that has never had a record has none. */
    long unmeasured() {
      return lags.stream().filter(each -> each.records() < 0).count()
          + uncommitted.stream().filter(each -> each.end() != 0).count();
    }
  }

  private Progress progress(ClusterClient.Group group) {
    return new Progress(
        lag.of(group).stream().filter(each -> rights.showsTopic(each.topic())).toList(),
        lag.uncommitted(group).stream().filter(each -> rights.showsTopic(each.topic())).toList());
  }

  Answer list(Query query) {
    String filter = query.value("filter").orElse("");
    int from = (int) query.number("from", 0, 0, Integer.MAX_VALUE);
    List<ClusterClient.Group> groups =
        groups().stream().filter(group -> group.id().contains(filter)).toList();
    var json =
        new JsonWriter()
            .begin()
            .put("total", groups.size())
            .put("from", from)
            .put("page", GROUPS_A_PAGE);
    json.array(
        "groups",
        into -> {
          for (ClusterClient.Group group :
              groups.stream().skip(from).limit(GROUPS_A_PAGE).toList()) {
            write(into, group, progressIfKnown(group)).put("described", shows(group)).end();
          }
        });
    return Answer.json(json.end().toString());
  }

  /**
   * Returns no lag for a group that was deleted or has another coordinator now, so that it does not
   * hide the other groups.
   */
  private Optional<Progress> progressIfKnown(ClusterClient.Group group) {
    try {
      return shows(group) ? Optional.of(progress(group)) : Optional.empty();
    } catch (ClusterClient.Refused moved) {
      return Optional.empty();
    }
  }

  /** Begins the object of a group; the caller ends it. */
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

  Answer one(Query query) {
    String id = query.needed("group");
    ClusterClient.Group group =
        groups().stream()
            .filter(each -> each.id().equals(id))
            .findFirst()
            .orElseThrow(() -> new ClusterClient.Refused("there is no group " + id));
    rights.need(AclOperation.DESCRIBE, ResourceType.GROUP, id);
    Progress progress = progress(group);
    List<GroupLag.Lag> lags = progress.lags();
    var json = write(new JsonWriter(), group, Optional.of(progress));
    int from = (int) query.number("from", 0, 0, Integer.MAX_VALUE);
    json.put("total", lags.size()).put("from", from).put("page", PARTITIONS_A_PAGE);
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
                .put("holds", words(member))
                .end();
          }
        });
    return Answer.json(json.end().toString());
  }

  /**
   * Returns a page in the order of topics and partitions, or of the largest lag if there is more
   * than one page.
   */
  private static List<GroupLag.Lag> page(List<GroupLag.Lag> lags, int from) {
    Comparator<GroupLag.Lag> order =
        Comparator.comparing(GroupLag.Lag::topic).thenComparing(GroupLag.Lag::partition);
    if (lags.size() > PARTITIONS_A_PAGE) {
      order = Comparator.comparing(GroupLag.Lag::records).reversed().thenComparing(order);
    }
    return lags.stream().sorted(order).skip(from).limit(PARTITIONS_A_PAGE).toList();
  }

  private static void write(JsonWriter json, List<GroupLag.Uncommitted> all, int from) {
    json.put("total", all.size()).put("from", from).put("page", PARTITIONS_A_PAGE);
    json.array(
        "partitions",
        into -> {
          for (GroupLag.Uncommitted each :
              all.stream().skip(from).limit(PARTITIONS_A_PAGE).toList()) {
            into.begin()
                .put("topic", each.topic())
                .put("partition", each.partition())
                .put("end", each.end())
                .end();
          }
        });
  }

  private String words(ClusterClient.Member member) {
    return member.partitions().entrySet().stream()
        .filter(topic -> rights.showsTopic(topic.getKey()))
        .map(topic -> topic.getKey() + " " + ranges(topic.getValue()))
        .sorted()
        .collect(Collectors.joining("; "));
  }

  /** Formats partitions as ranges: 0–4, 7, 9–11. */
  private static String ranges(List<Integer> partitions) {
    int[] sorted = partitions.stream().mapToInt(Integer::intValue).sorted().toArray();
    var words = new ArrayList<String>();
    for (int i = 0, first = 0; i < sorted.length; i++) {
      if (i + 1 == sorted.length || sorted[i + 1] != sorted[i] + 1) {
        words.add(first == i ? String.valueOf(sorted[i]) : sorted[first] + "–" + sorted[i]);
        first = i + 1;
      }
    }
    return String.join(", ", words);
  }
}
