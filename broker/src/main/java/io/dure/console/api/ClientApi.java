package io.dure.console.api;

import io.dure.base.JsonWriter;
import io.dure.console.http.Answer;
import io.dure.console.http.Query;
import io.dure.console.node.NodeView;
import io.dure.console.node.PeerConsoles;
import io.dure.rpc.ConsoleRequest.Clients;
import java.util.TreeMap;

/**
 * Lists clients that push their metrics (KIP-714), each as the node that receives them knows it.
 */
public final class ClientApi {
  /** Most clients listed per node. */
  static final int MOST = 200;

  private final NodeView nodeView;

  ClientApi(NodeView nodeView) {
    this.nodeView = nodeView;
  }

  /** Lists the clients of all nodes. Nodes that do not answer are left out. */
  Answer list(Query query) {
    var json = new JsonWriter().begin().put("most", MOST);
    PeerConsoles.write(json, "clients", nodeView, new Clients(query.value("filter").orElse("")));
    return Answer.json(json.end().toString());
  }

  /** Returns the clients of this node. */
  public static String local(NodeView nodeView, String filter) {
    var json = new JsonWriter().beginArray();
    for (NodeView.Client client : nodeView.clients(filter, MOST)) {
      json.begin()
          .put("client", client.clientId())
          .put("instance", client.instance())
          .put("software", client.software())
          .put("address", client.address())
          .put("silentMs", client.silentMs())
          .put("everyMs", client.everyMs());
      json.object("labels", into -> new TreeMap<>(client.labels()).forEach(into::put));
      json.object("figures", into -> new TreeMap<>(client.figures()).forEach(into::put));
      json.end();
    }
    return json.endArray().toString();
  }
}
