package io.dure.console.api;

import static io.dure.operations.ClusterClient.RESPONSE_TIMEOUT_MS;

import io.dure.base.NodeId;
import io.dure.config.BalanceKeys;
import io.dure.config.Scope;
import io.dure.console.access.UserPermissions;
import io.dure.console.node.BrokerMode;
import io.dure.doctor.BalanceCheck;
import io.dure.doctor.Drain;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.model.BalanceOutlook;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.operations.ClusterReader;
import io.dure.operations.Drains;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.rpc.AdminRequest.DescribeBalance;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.NodeStatus;
import io.dure.security.AclOperation;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;

/** Describes the brokers, and takes them out of service. */
record BrokerApi(
    NodeView nodeView,
    Supplier<ClusterImage> wholeImage,
    ClusterReader reader,
    UserPermissions permissions,
    boolean mayWrite) {

  /** A {@link Drain}. It also counts the partitions of hidden topics, but does not name them. */
  private record DrainState(int leads, int stranded, String partitions) {}

  /**
   * Returns the details of the brokers. Values that a broker or the controller did not report are
   * omitted.
   */
  Response list(Query query) {
    record Row(
        int id,
        String mode,
        Optional<String> version,
        Optional<NodeStatus.Disk> disk,
        Optional<BalanceReport.Load> load,
        Optional<BalanceOutlook.Rates> rates,
        DrainState drain) {}
    ClusterImage image = wholeImage.get();
    var drains = new Drains(image);
    Map<NodeId, NodeStatus> statuses = PeerConsoles.all(nodeView, DescribeNode::new);
    Optional<BalanceReport> balance =
        nodeView.quorum().flatMap(NodeView.Quorum::leader).flatMap(_ -> reader.balance());
    List<Row> rows = new ArrayList<>();
    for (BrokerImage broker : image.brokers()) {
      NodeId node = broker.node();
      Optional<NodeStatus> status = Optional.ofNullable(statuses.get(node));
      Drain drain = drains.of(node);
      rows.add(
          new Row(
              node.value(),
              BrokerMode.of(image, node).text(),
              status.map(NodeStatus::version),
              status.flatMap(NodeStatus::disk),
              balance.map(it -> it.loads().get(node.value())),
              balance
                  .flatMap(it -> it.outlookOf(node.value()))
                  .flatMap(BalanceOutlook.Broker::rates),
              new DrainState(
                  drain.leads(), drain.stranded().size(), drain.names(permissions::showsTopic))));
    }
    boolean mayAlter =
        mayWrite
            && permissions.showsOnCluster(AclOperation.ALTER_CONFIGS)
            && permissions.showsOnCluster(AclOperation.ALTER);
    boolean maySeeSettings = permissions.showsOnCluster(AclOperation.DESCRIBE_CONFIGS);
    record Result(
        boolean mayAlter,
        boolean maySeeSettings,
        Optional<Boolean> balancing,
        List<Row> brokers,
        List<?> findings) {}
    return Response.of(
        new Result(
            mayAlter,
            maySeeSettings,
            balance.map(BalanceReport::enabled),
            rows,
            FindingsApi.texts(
                BalanceCheck.of(balance.map(BalanceReport::outlook), permissions::showsTopic))));
  }

  /** Returns the effective settings of {@code broker}. Secret values are empty. */
  Response settings(Query query) {
    record Row(String name, String value, String formatted, String source) {}
    List<Row> rows =
        reader.settings(Scope.BROKER, String.valueOf(broker(query))).stream()
            .map(it ->
                new Row(it.name(), it.value(), Units.format(it.name(), it.value()), it.source()))
            .toList();
    return Response.of(Map.of("settings", rows));
  }

  Response drain(Query query, ClusterClient client) {
    return update(broker(query), client, OpType.APPEND, BalanceKeys.DRAINED.key());
  }

  Response undrain(Query query, ClusterClient client) {
    String[] keys = {BalanceKeys.DRAINED.key(), BalanceKeys.DECOMMISSIONED.key()};
    return update(broker(query), client, OpType.SUBTRACT, keys);
  }

  /** Starts moving all replicas off {@code broker}. {@code confirm} must equal its ID. */
  Response decommission(Query query, ClusterClient client) {
    int broker = broker(query);
    query.confirm(String.valueOf(broker), "broker ID");
    Optional<String> obstacle =
        client.send(new DescribeBalance(), RESPONSE_TIMEOUT_MS).decommissionObstacle(broker);
    if (obstacle.isPresent()) {
      throw new Rejected(obstacle.get());
    }
    return update(broker, client, OpType.APPEND, BalanceKeys.DECOMMISSIONED.key());
  }

  /** Adds a broker to cluster-wide lists, or removes it from them. */
  private Response update(int broker, ClusterClient client, OpType operation, String... keys) {
    List<AlterableConfig> changes = new ArrayList<>();
    for (String key : keys) {
      var change = new AlterableConfig().setName(key).setValue(String.valueOf(broker));
      changes.add(change.setConfigOperation(operation.id()));
    }
    client.alterConfigs(nodeView.self(), ConfigResource.Type.BROKER, "", changes);
    return Response.of(Map.of("broker", broker));
  }

  private int broker(Query query) {
    int id = (int) query.requiredNumber("broker", Integer.MAX_VALUE);
    if (nodeView.image().broker(new NodeId(id)).isEmpty()) {
      throw new Rejected(404, "broker " + id + " is not registered");
    }
    return id;
  }
}
