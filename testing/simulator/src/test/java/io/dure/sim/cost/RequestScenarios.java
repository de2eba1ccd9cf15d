package io.dure.sim.cost;

import static io.dure.sim.cost.Allowance.ABORTED_SEARCH;
import static io.dure.sim.cost.Allowance.EACH_SEGMENT;
import static io.dure.sim.cost.SizedCluster.FIRST;
import static io.dure.sim.cost.SizedCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.broker.request.FakeVolume;
import io.dure.config.Feature;
import io.dure.metadata.password.PasswordChange;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.CheckPermissions;
import io.dure.rpc.ClientAdminRequest;
import io.dure.rpc.PasswordAdminRequest;
import io.dure.rpc.TeamAdminRequest;
import io.dure.runtime.partition.api.Partitions;
import io.dure.security.AclOperation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The requests of the broker without its features. */
final class RequestScenarios {
  private RequestScenarios() {}

  /** The broker restarts before each read, so that none profits from an earlier one. */
  static void reads(SizedCluster site) {
    var requests = new Requests(site);
    long end = site.log().endOffset();
    requests.set(
        "isolationLevel",
        1,
        "forgottenTopicsData",
        List.of(),
        "partitionMaxBytes",
        2_000,
        "minBytes",
        1,
        "maxWaitMs",
        500);
    for (long offset : List.of(0L, end * 2 / 5, end - 2)) {
      site.restart();
      var response =
          (FetchResponseData)
              requests.measured(
                  ApiKeys.FETCH.name,
                  () -> requests.call(ApiKeys.FETCH, "fetchOffset", offset),
                  ABORTED_SEARCH);
      assertThat(response.responses().getFirst().partitions().getFirst().records().sizeInBytes())
          .isPositive();
    }
    site.measure(
        "two consumers in different segments",
        () -> {
          for (int i = 0; i < 10; i++) {
            requests.call(ApiKeys.FETCH, "fetchOffset", end / 3 * (1 + i % 2) + i);
          }
        },
        ABORTED_SEARCH);
    for (long time : List.of(-3L, 0L, site.wallMs() - Content.AGE_MS * 2 / 5, site.wallMs())) {
      site.restart();
      requests.send(ApiKeys.LIST_OFFSETS, "timestamp", time);
    }
    for (long kind : List.of(-1L, -2L, -4L, -5L, -6L)) {
      requests.send(ApiKeys.LIST_OFFSETS, "timestamp", kind);
    }
    requests.send(ApiKeys.OFFSET_FOR_LEADER_EPOCH);
    requests.send(ApiKeys.DESCRIBE_PRODUCERS);
  }

  static void deletions(SizedCluster site) {
    var requests = new Requests(site);
    TopicId id = site.partition().topic();
    site.measure(
        ApiKeys.DELETE_RECORDS.name,
        () -> {
          requests.call(ApiKeys.DELETE_RECORDS, "offset", site.log().endOffset() * 2 / 5);
          site.cluster.runForMs(TaskScenarios.FREE_MS);
        },
        EACH_SEGMENT);
    requests.set("name", Optional.empty());
    requests.send(ApiKeys.DELETE_TOPICS);
    requests.send(new AdminRequest.ListDeletedTopics(Optional.empty()));
    requests.send(new AdminRequest.RestoreTopic(id, TOPIC));
    requests.call(ApiKeys.DELETE_TOPICS);
    site.measure(
        "PurgeTopic",
        () -> {
          requests.call(new AdminRequest.PurgeTopic(id));
          site.cluster.runForMs(TaskScenarios.FREE_MS);
        },
        EACH_SEGMENT);
    assertThat(site.cluster.disk(FIRST).files()).noneMatch(it -> it.startsWith(TOPIC));
  }

  static void cluster(SizedCluster site) {
    var requests = new Requests(site);
    requests.set("resourceType", 2);
    Stream.of(
            ApiKeys.API_VERSIONS,
            ApiKeys.METADATA,
            ApiKeys.DESCRIBE_CLUSTER,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            ApiKeys.DESCRIBE_CONFIGS,
            ApiKeys.LIST_CONFIG_RESOURCES,
            ApiKeys.DESCRIBE_LOG_DIRS,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS)
        .forEach(
            it -> requests.send(it, "clientSoftwareName", "test", "clientSoftwareVersion", "1"));
    requests.send(ApiKeys.DESCRIBE_QUORUM, "topicName", "__cluster_metadata");
    requests.send(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, "replicas", 1);
    requests.send(ApiKeys.ALTER_REPLICA_LOG_DIRS, "path", new FakeVolume().path());
    requests.reject(ApiKeys.ELECT_LEADERS, Errors.ELECTION_NOT_NEEDED);
    requests.reject(ApiKeys.UNREGISTER_BROKER, Errors.BROKER_ID_NOT_REGISTERED, "brokerId", 9);
    requests.send(
        ApiKeys.UPDATE_FEATURES,
        "feature",
        Feature.DURE_VERSION.featureName(),
        "maxVersionLevel",
        Feature.DURE_VERSION.max());
    requests.send(new AdminRequest.DescribeNode(FIRST));
    requests.send(
        new AdminRequest.DescribeReplicas(
            FIRST, List.of(new AdminRequest.DescribeReplicas.Partition(TOPIC, 0))));
    requests.send(new AdminRequest.ListTopicProducers(FIRST, TOPIC));
    var user = ClientAdminRequest.Selection.ofUser("User:ann");
    requests.send(
        new ClientAdminRequest.ListClients(
            user,
            ClientAdminRequest.Scope.ALL,
            Optional.empty(),
            true,
            ClientAdminRequest.Order.TRAFFIC));
    requests.send(new ClientAdminRequest.DisconnectClients(user));
    requests.send(new AdminRequest.GiveUpRecords(FIRST, TOPIC, 0, 0, 1));
    requests.send(new AdminRequest.DescribeBalance());
    requests.send(ApiKeys.INCREMENTAL_ALTER_CONFIGS, "name", "retention.ms", "value", "86400000");
    requests.send(ApiKeys.ALTER_CONFIGS, "name", "index.interval.bytes", "value", "8192");
    requests.send(ApiKeys.CREATE_PARTITIONS, "count", 2, "assignments", Optional.empty());
    requests.send(
        ApiKeys.CREATE_TOPICS,
        "name",
        "new",
        "numPartitions",
        1,
        "replicationFactor",
        1,
        "assignments",
        List.of(),
        "configs",
        List.of());
    var client =
        (GetTelemetrySubscriptionsResponseData) requests.send(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS);
    requests.send(
        ApiKeys.PUSH_TELEMETRY,
        "clientInstanceId",
        client.clientInstanceId(),
        "subscriptionId",
        client.subscriptionId());
    security(requests);
    teams(requests);
    console(site);
  }

  private static void teams(Requests requests) {
    var team = new Team("team", TOPIC, List.of(), Team.Limits.NONE);
    requests.send(new TeamAdminRequest.ChangeTeam(new TeamChange.Define(Optional.empty(), team)));
    requests.send(new TeamAdminRequest.ShareTopics(new TeamChange.Share("team", List.of(), false)));
    requests.send(new TeamAdminRequest.DescribeTeams(Optional.of("team")));
    requests.send(new TeamAdminRequest.DescribeOwnedTeam(List.of()));
  }

  /** Simulated brokers have no SASL, join tokens or CAs. */
  private static void security(Requests requests) {
    requests.set(
        "principal",
        "User:ann",
        "host",
        "*",
        "operation",
        3,
        "permissionType",
        3,
        "resourceTypeFilter",
        2,
        "entityType",
        "user",
        "entityName",
        "ann");
    Stream.of(ApiKeys.CREATE_ACLS, ApiKeys.DESCRIBE_ACLS, ApiKeys.DELETE_ACLS)
        .forEach(requests::send);
    requests.send(ApiKeys.ALTER_CLIENT_QUOTAS, "key", "producer_byte_rate", "value", 1e6);
    requests.send(ApiKeys.DESCRIBE_CLIENT_QUOTAS, "match", "ann");
    requests.send(
        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
        "deletions",
        List.of(),
        "mechanism",
        1,
        "iterations",
        4096,
        "salt",
        new byte[16],
        "saltedPassword",
        new byte[32]);
    requests.send(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS);
    requests.send(new PasswordAdminRequest.DescribePassword("ann"));
    requests.send(
        new CheckPermissions(List.of(CheckPermissions.Item.onTopic(AclOperation.READ, "any"))));
    requests.reject(
        new PasswordAdminRequest.ChangePassword(new PasswordChange.Finish("nobody")),
        "does not exist");
    Stream.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE)
        .forEach(it -> requests.reject(it, Errors.ILLEGAL_SASL_STATE));
    Stream.of(
            ApiKeys.CREATE_DELEGATION_TOKEN,
            ApiKeys.RENEW_DELEGATION_TOKEN,
            ApiKeys.EXPIRE_DELEGATION_TOKEN,
            ApiKeys.DESCRIBE_DELEGATION_TOKEN)
        .forEach(it -> requests.reject(it, Errors.DELEGATION_TOKEN_AUTH_DISABLED));
    Stream.of(
            new AdminRequest.CreateJoinToken(1, Optional.empty()),
            new AdminRequest.ListJoinTokens(),
            new AdminRequest.RevokeJoinToken("0".repeat(16), Optional.empty()),
            new AdminRequest.DescribeAuthorities(),
            new AdminRequest.AddAuthority(),
            new AdminRequest.UseAuthority("a"),
            new AdminRequest.DropAuthority("a"))
        .forEach(it -> requests.reject(it, "--secure"));
  }

  /**
   * The calls of the console that no request makes. {@code ArchitectureTest} allows it no others.
   */
  private static void console(SizedCluster site) {
    Partitions partitions = site.cluster.node(FIRST).partitions();
    site.measure(
        "console",
        () -> {
          TaskScenarios.metrics(site);
          partitions.traffic();
          partitions.failures(Runnable::run, _ -> {});
          partitions.listReplicas(Runnable::run, _ -> {});
        });
  }
}
