package io.dure.console.api;

import io.dure.console.access.ConsoleQuotas;
import io.dure.console.access.UserPermissions;
import io.dure.console.access.VisibleNode;
import io.dure.console.http.Page;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.login.Permissions;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.Events;
import io.dure.console.node.GroupLag;
import io.dure.console.node.NodeView;
import io.dure.console.node.TopicStatistics;
import io.dure.console.node.UserQuotas.Kind;
import io.dure.console.records.RecordWriter;
import io.dure.console.security.SecurityApi;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * Serves the data of the pages as JSON under {@code /api/…} for one user. GET requests read. POST
 * requests modify, and have a form-encoded body. An error response is {@code {"error": …}}, with a
 * message that explains what to do.
 *
 * <p>Requests for cluster-wide data or for a topic's records require a permission. Other responses
 * are filtered to what the user may see.
 */
public final class Api implements Page {
  private final UserPermissions permissions;
  private final NodeView nodeView;
  private final Map<String, Page> reads;
  private final Map<String, Page> changes;
  private final SecurityApi security;

  public static Api of(
      NodeView nodeView,
      ClusterClient clusterClient,
      RecordWriter writer,
      Events events,
      GroupLag lag,
      UserPermissions permissions,
      BiFunction<String, String, Permissions> permissionsOf,
      boolean mayWrite) {
    NodeView visible = permissions.allowsAll() ? nodeView : new VisibleNode(nodeView, permissions);
    return new Api(
        visible, clusterClient, writer, events, lag, permissions, permissionsOf, mayWrite);
  }

  private Api(
      NodeView nodeView,
      ClusterClient clusterClient,
      RecordWriter writer,
      Events events,
      GroupLag lag,
      UserPermissions permissions,
      BiFunction<String, String, Permissions> permissionsOf,
      boolean mayWrite) {
    this.permissions = permissions;
    this.nodeView = nodeView;
    this.security = new SecurityApi(nodeView, clusterClient.security(), permissions, mayWrite);
    var cluster = new ClusterApi(nodeView, clusterClient, events, permissions, mayWrite);
    var doctor = new Doctor(nodeView, events);
    var quotas = new ConsoleQuotas(nodeView.quotas(), permissions.visitor());
    var topics = new TopicApi(nodeView, clusterClient, permissions, quotas, mayWrite);
    var records = new RecordApi(nodeView);
    var writes = new RecordWriteApi(nodeView, writer, permissions, quotas);
    var visibleGroups = new VisibleGroups(lag.monitor(), permissions);
    var groups = new GroupApi(nodeView, lag, visibleGroups, mayWrite);
    var queues = new QueueApi(clusterClient, visibleGroups, mayWrite);
    Page oneGroup =
        query -> {
          ClusterClient.Group group = visibleGroups.requested(query, AclOperation.DESCRIBE);
          return group.isShare() ? queues.one(group, query) : groups.one(group, query);
        };
    var groupActions = new GroupActions(nodeView, clusterClient, lag, visibleGroups);
    var statistics = new TopicStatistics(nodeView, clusterClient.topicAdmin());
    var topicActions = new TopicActions(nodeView, clusterClient, permissions, quotas, statistics);
    var deleted = new DeletedTopicApi(clusterClient::deletedTopicAdmin, permissions, mayWrite);
    var clients = new ClientApi(nodeView);
    var denials = new DenialApi(nodeView, permissions, permissionsOf);
    var mirrors = new MirrorApi(nodeView);
    reads =
        Map.ofEntries(
            Map.entry("/api/pulse", cluster::pulse),
            Map.entry("/api/consoles", new ConsoleLinks(nodeView)::list),
            Map.entry("/api/map", cluster::map),
            Map.entry("/api/moves", ofCluster(cluster::moves)),
            Map.entry("/api/numbers", ofCluster(cluster::numbers)),
            Map.entry("/api/findings", ofCluster(doctor::answer)),
            Map.entry("/api/denials", ofCluster(denials::list)),
            Map.entry("/api/mirrors", ofCluster(_ -> mirrors.list())),
            Map.entry("/api/mirror", ofCluster(mirrors::one)),
            Map.entry("/api/topics", new TopicList(nodeView, statistics, visibleGroups)::list),
            Map.entry("/api/topic/settings", topicActions::settings),
            Map.entry("/api/topic/truncate", topicActions::previewTruncation),
            Map.entry("/api/deleted", deleted::list),
            Map.entry("/api/topic", topics::one),
            Map.entry("/api/rights", topics::permissions),
            Map.entry(
                "/api/messages", ofTopic(AclOperation.READ, quotas.consuming(records::messages))),
            Map.entry("/api/records", ofTopic(AclOperation.READ, quotas.consuming(records::page))),
            Map.entry("/api/record", ofTopic(AclOperation.READ, quotas.consuming(records::one))),
            Map.entry("/api/groups", new GroupList(nodeView, visibleGroups, groups, queues)::list),
            Map.entry("/api/group/reset", groupActions::preview),
            Map.entry("/api/group", oneGroup),
            Map.entry(
                "/api/topic/rates", new TopicRateApi(nodeView, clusterClient.topicAdmin())::list),
            Map.entry("/api/topic/producers", ofCluster(new ProducerApi(nodeView)::list)),
            Map.entry("/api/clients", ofCluster(clients::list)));
    changes =
        Map.ofEntries(
            Map.entry(
                "/api/messages",
                ofTopic(AclOperation.WRITE, quotas.limiting(Kind.PRODUCE, writes::write))),
            Map.entry(
                "/api/record/resend",
                ofTopic(AclOperation.WRITE, quotas.limiting(Kind.PRODUCE, writes::resend))),
            Map.entry("/api/topics", quotas.limiting(Kind.PARTITIONS, topics::create)),
            Map.entry(
                "/api/topic/delete",
                ofTopic(AclOperation.DELETE, quotas.limiting(Kind.PARTITIONS, topics::delete))),
            Map.entry("/api/topic/settings", topicActions::configure),
            Map.entry(
                "/api/topic/partitions",
                quotas.limiting(Kind.PARTITIONS, topicActions::addPartitions)),
            Map.entry("/api/topic/truncate", topicActions::truncate),
            Map.entry("/api/topic/reassign", topicActions::reassign),
            Map.entry("/api/deleted/restore", deleted::restore),
            Map.entry("/api/deleted/purge", deleted::purge),
            Map.entry("/api/group/reset", groupActions::reset),
            Map.entry("/api/group/redrive", ofTopic(AclOperation.READ, queues::redrive)),
            Map.entry("/api/group/undo", groupActions::undo),
            Map.entry("/api/group/delete", groupActions::delete));
  }

  /** Returns the paths that accept POST requests. */
  Set<String> changePaths() {
    Set<String> paths = new TreeSet<>(changes.keySet());
    paths.addAll(security.changes().keySet());
    return paths;
  }

  /** Wraps a page that requires DESCRIBE on the cluster. */
  private Page ofCluster(Page page) {
    return query -> {
      permissions.requireDescribeCluster();
      return page.answer(query);
    };
  }

  /** Wraps a page that requires the given operation on the requested topic. */
  private Page ofTopic(AclOperation operation, Page page) {
    return query -> {
      if (!permissions.allowsAll()) {
        String topic = query.required("topic");
        if (nodeView.image().topic(topic).isEmpty()) {
          return Response.rejected(
              404,
              "topic %s does not exist, or you do not have permission to describe it"
                  .formatted(topic));
        }
        permissions.require(operation, ResourceType.TOPIC, topic);
      }
      return page.answer(query);
    };
  }

  @Override
  public Response answer(Query query) throws java.io.IOException {
    Page page = (query.isPost() ? changes : reads).get(query.path());
    if (page == null) {
      page = (query.isPost() ? security.changes() : security.reads()).get(query.path());
    }
    if (page == null) {
      return Response.rejected(404, query.method() + " " + query.path() + " is not supported");
    }
    try {
      return UserPermissions.explaining(page).answer(query);
    } catch (ClusterClient.Rejected e) {
      return Response.rejected(409, String.valueOf(e.getMessage()));
    }
  }
}
