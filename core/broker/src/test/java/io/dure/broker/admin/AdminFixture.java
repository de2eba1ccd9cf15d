package io.dure.broker.admin;

import io.dure.balance.BrokerDuty;
import io.dure.balance.Move;
import io.dure.balance.Reason;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.BrokerParts;
import io.dure.broker.ControllerRequestHandler;
import io.dure.broker.FakeCluster;
import io.dure.broker.FakePartitions;
import io.dure.broker.FakeRng;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.JoinTokens;
import io.dure.controller.api.CommandResult;
import io.dure.model.BalanceOutlook;
import io.dure.model.LinkFailure;
import io.dure.rpc.AdminRequest.Authorities;
import io.dure.rpc.AdminRequest.CreateJoinToken;
import io.dure.rpc.AdminRequest.ListJoinTokens;
import io.dure.rpc.AdminRequest.RevokeJoinToken;
import io.dure.rpc.CorruptRange;
import io.dure.rpc.NodeStatus;
import io.dure.text.QuotaWait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The admin API of node 1 in a fake cluster whose controller is node 2. */
public final class AdminFixture {
  public static final NodeStatus STATUS =
      new NodeStatus(
          Map.of(3, 7_000L),
          List.of(
              new QuotaWait(
                  "user a b", "producer_byte_rate", 100, Map.of("user", "a b"), 5_000, 20)),
          List.of("10.0.0.1:9092"),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          "0.2.0",
          List.of(new LinkFailure(1, 3, 6_000)),
          Optional.empty(),
          List.of(new CorruptRange("my-topic", 0, 5, 7, "bad checksum", true)),
          1,
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Optional.empty());

  /** The join token that every request creates. */
  String token = "secret";

  public final FakeCluster cluster = new FakeCluster();
  public final FakePartitions partitions = new FakePartitions();
  public final ClusterReports reports =
      new ClusterReports(cluster, partitions, () -> STATUS, cluster.loop, Runnable::run);

  /** The operations on join tokens and CAs that were executed. */
  public final List<String> executed = new ArrayList<>();

  /**
   * Creates the fixture. The topic {@code my-topic} has two partitions, and node 1 has a replica of
   * partition 0.
   */
  public AdminFixture() {
    var partition = new PartitionId(cluster.topic("my-topic", 2), 0);
    partitions.lead(partition, 70);
    List<NodeId> from = List.of(NodeId.of(1), NodeId.of(2));
    List<NodeId> to = List.of(NodeId.of(1), NodeId.of(3));
    var reason = new Reason(Reason.Code.TOPIC_UNEVEN, List.of("my-topic", "2", "60", "3", "0"));
    var balance =
        new CommandResult.Balance(
            true,
            Map.of(NodeId.of(2), BrokerDuty.DRAINED, NodeId.of(1), BrokerDuty.OPEN),
            Map.of(NodeId.of(1), new CommandResult.BrokerLoad(700, 9)),
            List.of(new Move("my-topic", partition, from, to, 700, List.of(reason))),
            List.of(new CommandResult.OngoingReassignment("my-topic", 1, to, from, true)),
            new BalanceOutlook(Map.of(), List.of(), 0, Optional.empty()));
    cluster.controllerRequests =
        new ControllerRequestHandler((_, done) -> done.accept(Optional.of(balance)), new FakeRng());
    cluster.principal = "User:ann";
  }

  public Operations openApi() {
    return table(Optional.empty(), CertificateAuthorities.NONE);
  }

  public Operations secureApi() {
    return table(Optional.of(tokens()), authorities());
  }

  Operations table(Optional<JoinTokens> tokens, CertificateAuthorities authorities) {
    var table = new Operations(cluster, cluster.audit, Optional.empty(), tokens.isPresent());
    new AdminApi(reports, tokens, authorities, Runnable::run).addTo(table);
    var backup = new BrokerSettings.Backup(Optional.of("file:///backup"), 5_000);
    var settings = Modified.of(BrokerParts.SETTINGS).with(BrokerSettings::backup, backup).get();
    new DeletedTopicRequests(cluster, settings).addTo(table);
    return table;
  }

  public CertificateAuthorities authorities() {
    return (step, name) -> {
      executed.add(step + name);
      return new Authorities(Map.of(1, List.of("new", "old")), "PEM");
    };
  }

  public JoinTokens tokens() {
    return new Tokens();
  }

  private final class Tokens implements JoinTokens {
    @Override
    public CreateJoinToken.Response create(CreateJoinToken request, String client) {
      executed.add(request.minutes() + " " + request.maxUses().orElse(0) + " " + client);
      return new CreateJoinToken.Response(token);
    }

    @Override
    public ListJoinTokens.Response list() {
      executed.add("list");
      return new ListJoinTokens.Response(List.of());
    }

    @Override
    public RevokeJoinToken.Response revoke(RevokeJoinToken request, String client) {
      executed.add(request.id() + " " + client);
      return new RevokeJoinToken.Response();
    }
  }
}
