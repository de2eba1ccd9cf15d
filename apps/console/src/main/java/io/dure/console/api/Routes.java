package io.dure.console.api;

import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;

import io.dure.console.access.RecordAccess;
import io.dure.console.access.UserPermissions;
import io.dure.console.node.Events;
import io.dure.console.records.RecordEditor;
import io.dure.console.security.AclApi;
import io.dure.console.security.QuotaApi;
import io.dure.console.security.SecurityApi;
import io.dure.console.security.TeamApi;
import io.dure.console.security.UserApi;
import io.dure.http.Page;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.ClusterImage;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.Doctor;
import io.dure.operations.GroupLag;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.NodeView;
import io.dure.operations.TopicStatistics;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The table of all routes under {@code /api}, for one user. A GET handler has only views and
 * readers. A POST handler also receives the user's client, whose requests the brokers authorize.
 *
 * <p>A route checks a permission only if its handler reads the broker's own state, which no request
 * protects. The other responses are filtered to what the user may see.
 */
final class Routes {
  /** Handles a POST request. */
  interface Change {
    Response handle(Query query, ClusterClient client);
  }

  private final Map<String, Page> reads = new HashMap<>();
  private final Map<String, Change> changes = new HashMap<>();
  private final UserPermissions permissions;
  private final RecordAccess recordAccess;

  /**
   * @param node the node as the user sees it
   * @param wholeImage also has the topics that the user may not see
   * @param reader reads with the user's permissions
   */
  Routes(
      NodeView node,
      Supplier<ClusterImage> wholeImage,
      ClusterReader reader,
      Events events,
      GroupLag lag,
      Doctor doctor,
      RecordEditor editor,
      UserPermissions permissions,
      boolean mayWrite) {
    this.permissions = permissions;
    this.recordAccess = new RecordAccess(node, permissions);

    var visibleTopics = new VisibleTopics(node, wholeImage, permissions);
    var cluster = new ClusterApi(node, visibleTopics, reader, events, permissions, mayWrite);
    var mirrors = new MirrorApi(node);
    get("pulse", cluster::pulse);
    get("map", cluster::map);
    get("consoles", new ConsoleLinks(node)::list);
    get("moves", DESCRIBE, cluster::moves);
    get("numbers", DESCRIBE, cluster::numbers);
    get("findings", DESCRIBE, new FindingsApi(node, events, doctor, permissions)::list);
    get("audit", new AuditApi(reader)::list);
    get("denials", DESCRIBE, new DenialApi(node, permissions)::list);
    get("clients", DESCRIBE, new ClientApi(node)::list);
    get("clients/list", new ClientListApi(reader)::list);
    get("mirrors", DESCRIBE, _ -> mirrors.list());
    get("mirror", DESCRIBE, mirrors::one);

    var brokers = new BrokerApi(node, wholeImage, reader, permissions, mayWrite);
    get("brokers", DESCRIBE, brokers::list);
    get("broker/settings", brokers::settings);
    post("broker/drain", brokers::drain);
    post("broker/undrain", brokers::undrain);
    post("broker/decommission", ALTER, brokers::decommission);
    post("clients/subscribe", ALTER_CONFIGS, new ClientApi(node)::subscribe);

    var visibleGroups = new VisibleGroups(lag.monitor(), permissions);
    var statistics = new TopicStatistics(node, reader);
    var topics = new TopicApi(node, reader, permissions, mayWrite);
    var topicActions = new TopicActions(node, reader, statistics);
    get("topics", new TopicList(node, visibleTopics, statistics, visibleGroups)::list);
    get("topic", topics::one);
    get("topic/summary", query -> topics.summary(query, statistics));
    get("rights", topics::offered);
    get("topic/rates", new TopicRateApi(node, reader)::list);
    get(
        "topic/producers",
        query -> {
          if (!permissions.seesClientsOf(node, query.required("topic"))) {
            permissions.requireOnCluster(DESCRIBE);
          }
          return new ProducerApi(node).list(query);
        });
    var team = new TeamPageApi(node, reader, permissions);
    get("topic/consumers", team::consumers);
    get("team", team::one);
    get("topic/schemas", new SchemaApi(node, reader)::ofTopic);
    get("schema", new SchemaApi(node, reader)::version);
    post("schema/check", (query, client) -> SchemaApi.register(query, client, true));
    post("schema/register", (query, client) -> SchemaApi.register(query, client, false));
    get("topic/settings", topicActions::settings);
    get("topic/loss", topicActions::previewSetting);
    get("topic/truncate", topicActions::previewTruncation);
    post("topics", topicActions::create);
    post("topic/delete", ofTopic(topicActions::delete));
    post("topic/settings", topicActions::configure);
    post("topic/partitions", topicActions::addPartitions);
    post("topic/truncate", topicActions::truncate);
    post("topic/reassign", topicActions::reassign);

    var deleted = new DeletedTopicApi(reader, permissions, mayWrite);
    get("deleted", deleted::list);
    post("deleted/restore", deleted::restore);
    post("deleted/purge", deleted::purge);

    var records = new RecordApi(node);
    var writes = new RecordWriteApi(node, recordAccess, editor);
    get("messages", recordAccess.reading(records::messages));
    get("records", recordAccess.reading(records::page));
    get("record", recordAccess.reading(records::one));
    get("records/export", recordAccess.reading(new RecordExportApi(node, editor)::export));
    post(
        "messages/producer",
        ofTopic((query, client) -> {
          permissions.require(AclOperation.WRITE, ResourceType.TOPIC, query.required("topic"));
          return WriteId.newProducer(node.self(), client);
        }));
    post("messages", ofTopic(writes::write));
    post("record/resend", ofTopic(writes::resend));

    var groups = new GroupApi(node, reader, lag, permissions, mayWrite);
    var queues = new QueueApi(reader, lag, permissions, mayWrite);
    var groupActions = new GroupActions(node, reader, lag, visibleGroups);
    get("groups", new GroupList(node, visibleGroups, groups, queues)::list);
    get(
        "group",
        query -> {
          Group group = visibleGroups.requested(query);
          return group.isShare() ? queues.one(group, query) : groups.one(group, query);
        });
    get("group/pending", query -> queues.pending(query, node.image()));
    get(
        "group/letters",
        recordAccess.reading(new DeadLetterApi(node, visibleGroups, reader.client())::list));
    post("group/remedy", ofTopic(queues::remedy));
    get("group/reset", groupActions::preview);
    post("group/reset", groupActions::reset);
    post("group/undo", groupActions::undo);
    post("group/delete", groupActions::delete);
    get(
        "group/dead",
        query -> {
          recordAccess.requireVisible(query.required("topic"));
          return queues.deadState(query);
        });
    post("group/redrive", ofTopic(queues::redrive));

    var acls = new AclApi(node, permissions);
    get("preview", new PreviewApi(reader, topicActions, acls)::preview);
    var users = new UserApi(node, acls, permissions);
    var quotas = new QuotaApi(node);
    get("security", new SecurityApi(node, permissions, mayWrite)::summary);
    get("security/users", DESCRIBE, users::list);
    get("security/acls", DESCRIBE, acls::list);
    get("security/acls/add", ALTER, acls::previewAdd);
    get("security/acls/remove", ALTER, acls::previewRemove);
    get("security/teams", DESCRIBE, new TeamApi(node)::list);
    get("security/quotas", DESCRIBE_CONFIGS, quotas::list);
    // These responses reveal which users, ACLs and quotas exist, even if no request is sent.
    post("security/users/create", ALTER, users::create);
    post("security/users/password", ALTER, users::changePassword);
    post("security/users/delete", ALTER, users::delete);
    post("security/acls/remove", ALTER, acls::remove);
    post("security/quotas/remove", ALTER_CONFIGS, quotas::remove);
    post("security/acls/add", acls::add);
    post("security/quotas/set", quotas::set);
  }

  /** Returns the handlers of GET and HEAD requests, by path. */
  Map<String, Page> reads() {
    return reads;
  }

  /** Returns the handlers of POST requests, by path. */
  Map<String, Change> changes() {
    return changes;
  }

  private void get(String path, Page page) {
    reads.put("/api/" + path, page);
  }

  private void get(String path, AclOperation onCluster, Page page) {
    get(
        path,
        query -> {
          permissions.requireOnCluster(onCluster);
          return page.handle(query);
        });
  }

  private void post(String path, Change change) {
    changes.put("/api/" + path, change);
  }

  private void post(String path, AclOperation onCluster, Change change) {
    post(
        path,
        (query, client) -> {
          permissions.requireOnCluster(onCluster);
          return change.handle(query, client);
        });
  }

  /** Wraps a change that responds with 404 if {@code topic} is hidden from the user. */
  private Change ofTopic(Change change) {
    return (query, client) -> {
      recordAccess.requireVisible(query.required("topic"));
      return change.handle(query, client);
    };
  }
}
