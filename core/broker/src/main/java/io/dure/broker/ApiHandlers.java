package io.dure.broker;

import static io.dure.broker.operation.Permission.cluster;
import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.broker.operation.Permission.transaction;
import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.CLUSTER_ACTION;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.security.AclOperation.IDEMPOTENT_WRITE;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;

import io.dure.base.Rng;
import io.dure.broker.admin.AdminApi;
import io.dure.broker.admin.ClientRequests;
import io.dure.broker.admin.ClusterReports;
import io.dure.broker.admin.DeletedTopicRequests;
import io.dure.broker.admin.ObservationRequests;
import io.dure.broker.admin.TeamRequests;
import io.dure.broker.audit.AuditTrail;
import io.dure.broker.audit.ConfigChanges;
import io.dure.broker.audit.GroupChanges;
import io.dure.broker.audit.OffsetResets;
import io.dure.broker.audit.TopicChanges;
import io.dure.broker.config.AlterConfigsApi;
import io.dure.broker.config.DeadLetterTargets;
import io.dure.broker.config.DescribeConfigsHandler;
import io.dure.broker.config.IncrementalAlterConfigsApi;
import io.dure.broker.config.IncrementalAlterConfigsHandler;
import io.dure.broker.config.ListConfigResourcesHandler;
import io.dure.broker.config.RuleChecks;
import io.dure.broker.config.StoreReloads;
import io.dure.broker.config.UpdateFeaturesApi;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.broker.fetch.FetchHandler;
import io.dure.broker.fetch.ListOffsetsHandler;
import io.dure.broker.fetch.OffsetForLeaderEpochHandler;
import io.dure.broker.forward.ForwardingHandler;
import io.dure.broker.group.ConsumerGroupDescribeHandler;
import io.dure.broker.group.ConsumerGroupHeartbeatHandler;
import io.dure.broker.group.DeleteGroupsHandler;
import io.dure.broker.group.DescribeGroupsHandler;
import io.dure.broker.group.FindCoordinatorHandler;
import io.dure.broker.group.GroupShards;
import io.dure.broker.group.HeartbeatHandler;
import io.dure.broker.group.InternalTopicCreation;
import io.dure.broker.group.JoinGroupHandler;
import io.dure.broker.group.LeaveForwarding;
import io.dure.broker.group.LeaveGroupHandler;
import io.dure.broker.group.ListGroupsHandler;
import io.dure.broker.group.OffsetCommitHandler;
import io.dure.broker.group.OffsetDeleteHandler;
import io.dure.broker.group.OffsetFetchHandler;
import io.dure.broker.group.StreamsGroupDescribeHandler;
import io.dure.broker.group.StreamsGroupHeartbeatHandler;
import io.dure.broker.group.SyncGroupHandler;
import io.dure.broker.group.TopologyDescriptionHandler;
import io.dure.broker.group.TxnOffsetCommitHandler;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.produce.ProduceHandler;
import io.dure.broker.quota.ClientQuotas;
import io.dure.broker.replica.AlterPartitionReassignmentsApi;
import io.dure.broker.replica.AlterReplicaLogDirsHandler;
import io.dure.broker.replica.DescribeLogDirsHandler;
import io.dure.broker.replica.DescribeQuorumHandler;
import io.dure.broker.replica.ElectLeadersHandler;
import io.dure.broker.replica.ListPartitionReassignmentsHandler;
import io.dure.broker.replica.UnregisterBrokerApi;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Delegation;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.RecordChecks;
import io.dure.broker.security.AccessLog;
import io.dure.broker.security.Authorization;
import io.dure.broker.security.SecurityApis;
import io.dure.broker.topic.CreatePartitionsApi;
import io.dure.broker.topic.CreateTopicsApi;
import io.dure.broker.topic.DeleteRecordsHandler;
import io.dure.broker.topic.DeleteTopicsHandler;
import io.dure.broker.topic.DescribeClusterHandler;
import io.dure.broker.topic.DescribeTopicPartitionsHandler;
import io.dure.broker.topic.MetadataHandler;
import io.dure.broker.topic.TopicCreation;
import io.dure.broker.txn.AddOffsetsToTxnHandler;
import io.dure.broker.txn.AddPartitionsToTxnHandler;
import io.dure.broker.txn.DescribeProducersHandler;
import io.dure.broker.txn.DescribeTransactionsHandler;
import io.dure.broker.txn.EndTxnHandler;
import io.dure.broker.txn.FencingAudit;
import io.dure.broker.txn.InitProducerIdHandler;
import io.dure.broker.txn.ListTransactionsHandler;
import io.dure.broker.txn.ProducerIds;
import io.dure.broker.txn.RemoteTransactionVerifier;
import io.dure.broker.txn.TxnShards;
import io.dure.broker.txn.WriteTxnMarkersHandler;
import io.dure.memory.Budget;
import io.dure.runtime.clients.ClientQueries;
import io.dure.runtime.clients.ClientTable;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.security.AclOperation;
import io.dure.wire.ConnectionSignals;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Creates the handlers of a broker, and adds them to the table of operations. Each {@link
 * BrokerFeature} adds its own.
 *
 * @param dispatcher passes the requests of clients and nodes to the table
 * @param reports the state that this node reports to other nodes
 * @param clientRequests the table of clients and its requests
 * @param telemetry the metrics pushed by clients
 * @param authorization determines the permissions of clients
 * @param accessLog the log of denied operations
 * @param quotas the client quotas and throttle times
 */
public record ApiHandlers(
    Operations operations,
    Dispatcher dispatcher,
    ClusterReports reports,
    ClientRequests clientRequests,
    ClientTelemetry telemetry,
    Authorization authorization,
    AccessLog accessLog,
    ClientQuotas quotas,
    UserRequests userRequests,
    GroupShards groups,
    TxnShards transactions,
    Delegation delegation,
    RecordChecks recordChecks) {

  /** Registers the handlers for the typed requests of other nodes. */
  public void registerWith(RequestHandlers handlers) {
    reports.registerWith(handlers);
    clientRequests.registerWith(handlers);
    userRequests.registerWith(handlers);
    ListGroupsHandler.registerWith(handlers, groups);
    ListTransactionsHandler.registerWith(handlers, transactions);
  }

  /**
   * Builds the table. Call it before the node starts: the coordinators must be notified of every
   * partition that this node leads.
   */
  public static ApiHandlers of(BrokerServices broker) {
    Cluster cluster = broker.cluster();
    Partitions partitions = broker.partitions();
    BrokerSettings settings = broker.settings();
    Rng rng = broker.rng();
    var audit = new AuditTrail(broker.audit(), broker.blocking());
    var table =
        new Operations(cluster, audit, broker.authorizer(), broker.joinTokens().isPresent());
    var accessLog = new AccessLog(cluster::wallMs);
    var authorization = new Authorization(broker.authorizer(), cluster, accessLog);
    var quotas = new ClientQuotas(cluster, broker.quotaWindow(), broker.clock(), broker.home());
    var delegation =
        new Delegation(
            it -> authorization.of(ApiKeys.PRODUCE, it.principal(), it.host()),
            (it, bytes) ->
                quotas.of(it.principal(), Delegation.CLIENT_ID, bytes, ConnectionSignals.NONE),
            audit::writeOwn);
    var creation = new TopicCreation(cluster, settings, rng, audit);
    var groups = new GroupShards(cluster, broker.groupSettings(), broker.memory(), broker.clock());
    partitions.listen(InternalTopics.OFFSETS, groups);
    var ids = new ProducerIds(cluster, broker.home());
    var transactions =
        new TxnShards(cluster, broker.txnSettings(), ids, broker.memory(), broker.clock());
    partitions.listen(InternalTopics.TRANSACTIONS, transactions);
    TransactionVerifier verifier = new RemoteTransactionVerifier(cluster);
    var telemetry = new ClientTelemetry(cluster, broker.home(), broker.telemetryMaxBytes(), rng);

    var reports =
        new ClusterReports(cluster, partitions, broker.status(), broker.home(), broker.blocking());
    new AdminApi(reports, broker.joinTokens(), broker.authorities(), broker.blocking())
        .addTo(table);
    new DeletedTopicRequests(cluster, settings).addTo(table);
    new ObservationRequests(cluster).addTo(table);
    new TeamRequests(cluster, settings, broker.authorizer().isPresent(), broker.blocking())
        .addTo(table);
    var clients = new ClientTable(broker.memory().of(Budget.CLIENTS), cluster::nowMs);
    var clientRequests =
        new ClientRequests(
            cluster, new ClientQueries(clients, cluster::wallMs), broker.home(), broker.blocking());
    clientRequests.addTo(table);
    var recordChecks = new RecordChecks();
    var rules = new RuleChecks(recordChecks);
    // Records
    table
        .traffic(
            ApiKeys.PRODUCE,
            topic(WRITE).and(transaction(WRITE).when("if transactional")),
            new ProduceHandler(
                cluster,
                partitions,
                settings,
                verifier,
                clients,
                broker.validation(),
                recordChecks))
        .read(
            ApiKeys.FETCH,
            topic(READ),
            new FetchHandler(cluster, partitions, settings, broker.memory(), rng))
        .read(ApiKeys.LIST_OFFSETS, topic(DESCRIBE), new ListOffsetsHandler(cluster, partitions))
        .read(
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            topic(DESCRIBE).or(cluster(CLUSTER_ACTION)),
            new OffsetForLeaderEpochHandler(cluster, partitions))
        .change(
            ApiKeys.DELETE_RECORDS,
            topic(DELETE),
            TopicChanges::recordsDeleted,
            new DeleteRecordsHandler(cluster, partitions, settings.staticDefaults()));
    // Topics and the cluster
    Permission createTopic = topic(CREATE).or(cluster(CREATE));
    table
        .change(
            ApiKeys.METADATA,
            topic(DESCRIBE).and(createTopic.when("to create it automatically")),
            (_, _, _) -> {} /* TopicCreation records the topics that it creates */,
            new MetadataHandler(cluster, creation, settings, broker.blocking()))
        .read(
            ApiKeys.DESCRIBE_CLUSTER,
            cluster(DESCRIBE)
                .when("for the authorized operations")
                .and(cluster(ALTER).when("for controller endpoints")),
            new DescribeClusterHandler(cluster))
        .read(
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            topic(DESCRIBE),
            new DescribeTopicPartitionsHandler(cluster))
        .change(
            ApiKeys.CREATE_TOPICS,
            createTopic.when("the settings in the response require DESCRIBE_CONFIGS"),
            TopicChanges::created,
            rules.wrapCreation(ForwardingHandler.of(new CreateTopicsApi(rng), cluster)))
        .change(
            ApiKeys.DELETE_TOPICS,
            cluster(DELETE).or(topic(DELETE, DESCRIBE)),
            TopicChanges::deleted,
            new DeleteTopicsHandler(cluster, settings))
        .change(
            ApiKeys.CREATE_PARTITIONS,
            topic(ALTER),
            TopicChanges::partitionsAdded,
            ForwardingHandler.of(new CreatePartitionsApi(), cluster));
    // Consumer groups
    var internalTopics =
        new InternalTopicCreation(
            cluster,
            audit.around(
                TopicChanges::created,
                rules.wrapCreation(ForwardingHandler.of(new CreateTopicsApi(rng), cluster))));
    table
        .traffic(
            ApiKeys.FIND_COORDINATOR,
            group(DESCRIBE).or(transaction(DESCRIBE)),
            new FindCoordinatorHandler(cluster, creation))
        .traffic(ApiKeys.JOIN_GROUP, group(READ), new JoinGroupHandler(groups, rng))
        .traffic(ApiKeys.SYNC_GROUP, group(READ), new SyncGroupHandler(groups))
        .traffic(ApiKeys.HEARTBEAT, group(READ), new HeartbeatHandler(groups))
        .traffic(
            ApiKeys.LEAVE_GROUP,
            group(READ),
            LeaveForwarding.of(cluster, new LeaveGroupHandler(groups)))
        .traffic(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            group(READ).and(topic(DESCRIBE)),
            LeaveForwarding.of(cluster, new ConsumerGroupHeartbeatHandler(cluster, groups, rng)))
        .read(
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            group(DESCRIBE).and(topic(DESCRIBE)),
            new ConsumerGroupDescribeHandler(cluster, groups))
        .traffic(
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            group(READ).and(topic(DESCRIBE)).when("creating internal topics requires CREATE"),
            LeaveForwarding.of(
                cluster, new StreamsGroupHeartbeatHandler(cluster, groups, internalTopics, rng)))
        .read(
            ApiKeys.STREAMS_GROUP_DESCRIBE,
            group(DESCRIBE).and(topic(DESCRIBE)),
            new StreamsGroupDescribeHandler(cluster, groups))
        .read(
            ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
            group(READ).when("descriptions are not stored"),
            new TopologyDescriptionHandler())
        .read(ApiKeys.DESCRIBE_GROUPS, group(DESCRIBE), new DescribeGroupsHandler(groups))
        .read(
            ApiKeys.LIST_GROUPS,
            group(DESCRIBE).or(cluster(DESCRIBE)),
            new ListGroupsHandler(groups))
        .change(
            ApiKeys.DELETE_GROUPS,
            group(DELETE),
            GroupChanges::deleted,
            new DeleteGroupsHandler(groups))
        .change(
            ApiKeys.OFFSET_COMMIT,
            group(READ).and(topic(READ)),
            new OffsetResets(cluster::nowMs),
            new OffsetCommitHandler(cluster, groups))
        .traffic(
            ApiKeys.TXN_OFFSET_COMMIT,
            transaction(WRITE).and(group(READ)).and(topic(READ)),
            new TxnOffsetCommitHandler(cluster, groups, verifier))
        .read(
            ApiKeys.OFFSET_FETCH,
            group(DESCRIBE).and(topic(DESCRIBE)),
            new OffsetFetchHandler(cluster, groups))
        .change(
            ApiKeys.OFFSET_DELETE,
            group(DELETE).and(topic(READ)),
            GroupChanges::offsetsDeleted,
            new OffsetDeleteHandler(cluster, groups));
    // Transactions
    table
        .traffic(
            ApiKeys.INIT_PRODUCER_ID,
            transaction(WRITE)
                .when("if transactional")
                .and(cluster(IDEMPOTENT_WRITE).or(topic(WRITE)).when("otherwise; any topic")),
            new FencingAudit(new InitProducerIdHandler(transactions, ids), transactions, audit))
        .traffic(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            transaction(WRITE)
                .and(topic(WRITE))
                .and(cluster(CLUSTER_ACTION).when("instead, from version 4")),
            new AddPartitionsToTxnHandler(cluster, transactions))
        .traffic(
            ApiKeys.ADD_OFFSETS_TO_TXN,
            transaction(WRITE).and(group(READ)),
            new AddOffsetsToTxnHandler(cluster, transactions, creation))
        .traffic(ApiKeys.END_TXN, transaction(WRITE), new EndTxnHandler(transactions))
        .change(
            ApiKeys.WRITE_TXN_MARKERS,
            cluster(ALTER).or(cluster(CLUSTER_ACTION)),
            TopicChanges::transactionsEnded,
            new WriteTxnMarkersHandler(cluster, partitions))
        .read(
            ApiKeys.DESCRIBE_TRANSACTIONS,
            transaction(DESCRIBE).and(topic(DESCRIBE)),
            new DescribeTransactionsHandler(cluster, transactions))
        .read(
            ApiKeys.LIST_TRANSACTIONS,
            transaction(DESCRIBE),
            new ListTransactionsHandler(transactions, cluster))
        .read(
            ApiKeys.DESCRIBE_PRODUCERS,
            topic(READ),
            new DescribeProducersHandler(cluster, partitions));
    // Settings
    var replace = new AlterConfigsApi(settings.staticDefaults());
    var alter = new IncrementalAlterConfigsApi(settings.staticDefaults());
    Permission manual = cluster(ALTER).or(topic(WRITE, CREATE, DELETE));
    Permission alterSettings =
        onSettings(ALTER_CONFIGS)
            .and(
                manual.when(
                    "[some settings](../secure/acls.md#settings-that-make-the-broker-act)"));
    var reloads = new StoreReloads(cluster.self(), broker.tlsStores(), broker.blocking());
    var targets = new DeadLetterTargets(cluster);
    table
        .read(
            ApiKeys.DESCRIBE_CONFIGS,
            onSettings(DESCRIBE_CONFIGS),
            new DescribeConfigsHandler(
                cluster, settings.staticDefaults(), broker.configs(), broker.loggers()))
        .change(
            ApiKeys.ALTER_CONFIGS,
            alterSettings,
            ConfigChanges::replaced,
            reloads.wrap(
                replace,
                targets.wrap(replace, rules.wrap(replace, ForwardingHandler.of(replace, cluster)))))
        .change(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            alterSettings,
            ConfigChanges::altered,
            reloads.wrap(
                alter,
                targets.wrap(
                    alter,
                    rules.wrap(
                        alter,
                        new IncrementalAlterConfigsHandler(alter, cluster, broker.loggers())))))
        .read(
            ApiKeys.LIST_CONFIG_RESOURCES,
            cluster(DESCRIBE_CONFIGS),
            new ListConfigResourcesHandler(cluster))
        .change(
            ApiKeys.UPDATE_FEATURES,
            cluster(ALTER),
            ConfigChanges::featuresUpdated,
            ForwardingHandler.of(new UpdateFeaturesApi(), cluster));
    // Replicas and brokers
    table
        .change(
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            cluster(ALTER),
            TopicChanges::reassigned,
            ForwardingHandler.of(new AlterPartitionReassignmentsApi(), cluster))
        .read(
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            cluster(DESCRIBE),
            new ListPartitionReassignmentsHandler(cluster))
        .change(
            ApiKeys.ELECT_LEADERS,
            cluster(ALTER),
            ElectLeadersHandler::describe,
            new ElectLeadersHandler(cluster, broker.audit(), broker.blocking()))
        .read(
            ApiKeys.DESCRIBE_LOG_DIRS,
            cluster(DESCRIBE),
            new DescribeLogDirsHandler(cluster, partitions, broker.volume()))
        .read(
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            cluster(ALTER),
            new AlterReplicaLogDirsHandler(cluster, partitions, broker.volume()))
        .read(
            ApiKeys.DESCRIBE_QUORUM,
            cluster(DESCRIBE),
            new DescribeQuorumHandler(cluster, broker.metadata()))
        .change(
            ApiKeys.UNREGISTER_BROKER,
            cluster(ALTER),
            ConfigChanges::brokerUnregistered,
            ForwardingHandler.of(new UnregisterBrokerApi(), cluster));
    // Client metrics
    table
        .traffic(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, Permission.NONE, telemetry::getSubscriptions)
        .traffic(ApiKeys.PUSH_TELEMETRY, Permission.NONE, telemetry.push(broker.blocking()));
    SecurityApis.addTo(table, cluster, broker.authorizer().isPresent(), broker.blocking());
    table.read(
        ApiKeys.API_VERSIONS, Permission.NONE, new ApiVersionsHandler(cluster, table.served()));
    return new ApiHandlers(
        table,
        new Dispatcher(table, authorization, quotas, clients, broker.partitions()::tryAdmitWrite),
        reports,
        clientRequests,
        telemetry,
        authorization,
        accessLog,
        quotas,
        new UserRequests(table, authorization, quotas, broker.home()),
        groups,
        transactions,
        delegation,
        recordChecks);
  }

  /**
   * Returns the permission for the settings of a resource. Other settings belong to the cluster.
   */
  private static Permission onSettings(AclOperation operation) {
    return topic(operation).or(group(operation)).or(cluster(operation).when("other resources"));
  }
}
