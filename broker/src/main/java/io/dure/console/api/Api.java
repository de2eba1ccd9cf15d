package io.dure.console.api;

import io.dure.console.access.VisibleNode;
import io.dure.console.access.VisitorQuotas;
import io.dure.console.access.VisitorRights;
import io.dure.console.http.Answer;
import io.dure.console.http.Page;
import io.dure.console.http.Query;
import io.dure.console.login.Rights;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.Events;
import io.dure.console.node.GroupLag;
import io.dure.console.node.NodeView;
import io.dure.console.node.UserQuotas.Kind;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Serves {@code /api/…} to one visitor: the data of the pages as JSON. GET reads. POST changes
 * something; its body has form-encoded values. An error is {@code {"error": …}}, which says what to
 * do.
 *
 * <p>Requests about the whole cluster, or for a topic's records, need a right. The others show what
 * the visitor may see.
 */
public final class Api implements Page {
  private final VisitorRights rights;
  private final NodeView nodeView;
  private final Map<String, Page> reads;
  private final Map<String, Page> changes;

  public static Api of(
      NodeView nodeView,
      ClusterClient clusterClient,
      Events events,
      GroupLag lag,
      VisitorRights rights,
      BiFunction<String, String, Rights> rightsOf,
      boolean mayWrite) {
    NodeView visible = rights.areAll() ? nodeView : new VisibleNode(nodeView, rights);
    return new Api(visible, clusterClient, events, lag, rights, rightsOf, mayWrite);
  }

  private Api(
      NodeView nodeView,
      ClusterClient clusterClient,
      Events events,
      GroupLag lag,
      VisitorRights rights,
      BiFunction<String, String, Rights> rightsOf,
      boolean mayWrite) {
    this.rights = rights;
    this.nodeView = nodeView;
    var cluster = new ClusterApi(nodeView, clusterClient, events, rights, mayWrite);
    var doctor = new Doctor(nodeView, events);
    var quotas = new VisitorQuotas(nodeView.quotas(), rights.visitor());
    var topics = new TopicApi(nodeView, clusterClient, rights, quotas, mayWrite);
    var records = new RecordApi(nodeView);
    var groups = new GroupApi(nodeView, clusterClient, lag, rights);
    var clients = new ClientApi(nodeView);
    var denials = new DenialApi(nodeView, rights, rightsOf);
    reads =
        Map.ofEntries(
            Map.entry("/api/pulse", cluster::pulse),
            Map.entry("/api/consoles", new ConsoleLinks(nodeView)::list),
            Map.entry("/api/map", cluster::map),
            Map.entry("/api/moves", ofCluster(cluster::moves)),
            Map.entry("/api/numbers", ofCluster(cluster::numbers)),
            Map.entry("/api/findings", ofCluster(doctor::answer)),
            Map.entry("/api/denials", ofCluster(denials::list)),
            Map.entry("/api/topics", topics::list),
            Map.entry("/api/topic", topics::one),
            Map.entry("/api/rights", topics::rights),
            Map.entry(
                "/api/messages", ofTopic(AclOperation.READ, quotas.consuming(records::messages))),
            Map.entry("/api/records", ofTopic(AclOperation.READ, quotas.consuming(records::page))),
            Map.entry("/api/record", ofTopic(AclOperation.READ, quotas.consuming(records::one))),
            Map.entry("/api/groups", groups::list),
            Map.entry("/api/group", groups::one),
            Map.entry("/api/clients", ofCluster(clients::list)));
    changes =
        Map.of(
            "/api/messages",
                ofTopic(AclOperation.WRITE, quotas.limiting(Kind.PRODUCE, topics::write)),
            "/api/topics", quotas.limiting(Kind.PARTITIONS, topics::create),
            "/api/topic/delete",
                ofTopic(AclOperation.DELETE, quotas.limiting(Kind.PARTITIONS, topics::delete)));
  }

  /** A page about the whole cluster. */
  private Page ofCluster(Page page) {
    return query -> {
      rights.needCluster();
      return page.answer(query);
    };
  }

  /** A page for those who may perform the operation on the topic that is asked for. */
  private Page ofTopic(AclOperation operation, Page page) {
    return query -> {
      if (!rights.areAll()) {
        String topic = query.needed("topic");
        if (nodeView.image().topic(topic).isEmpty()) {
          return Answer.refused(404, "there is no topic %s that you may describe".formatted(topic));
        }
        rights.need(operation, ResourceType.TOPIC, topic);
      }
      return page.answer(query);
    };
  }

  @Override
  public Answer answer(Query query) throws java.io.IOException {
    Page page = (query.isPost() ? changes : reads).get(query.path());
    if (page == null) {
      return Answer.refused(404, query.method() + " " + query.path() + " is not served");
    }
    try {
      return VisitorRights.explaining(page).answer(query);
    } catch (ClusterClient.Refused e) {
      return Answer.refused(409, String.valueOf(e.getMessage()));
    }
  }
}
