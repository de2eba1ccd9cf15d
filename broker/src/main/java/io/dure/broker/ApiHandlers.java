package io.dure.broker;

import io.dure.base.Rng;
import io.dure.broker.admin.AdminApi;
import io.dure.broker.admin.ClusterReports;
import io.dure.broker.admin.DeletedTopicRequests;
import io.dure.broker.audit.AuditTrail;
import io.dure.broker.config.AdminResourceHandler;
import io.dure.broker.config.AlterConfigsApi;
import io.dure.broker.config.DescribeConfigsHandler;
import io.dure.broker.config.IncrementalAlterConfigsApi;
import io.dure.broker.config.IncrementalAlterConfigsHandler;
import io.dure.broker.config.ListConfigResourcesHandler;
import io.dure.broker.config.StoreReloads;
import io.dure.broker.config.UpdateFeaturesApi;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.broker.fetch.FetchHandler;
import io.dure.broker.fetch.ListOffsetsHandler;
import io.dure.broker.fetch.OffsetForLeaderEpochHandler;
import io.dure.broker.forward.ForwardingHandler;
import io.dure.broker.group.ConsumerGroupDescribeHandler;
import io.dure.broker.group.ConsumerGroupHeartbeatHandler;
import io.dure.broker.group.CopyOffsetsHandler;
import io.dure.broker.group.DeleteGroupsHandler;
import io.dure.broker.group.DescribeGroupsHandler;
import io.dure.broker.group.FindCoordinatorHandler;
import io.dure.broker.group.GroupShards;
import io.dure.broker.group.HeartbeatHandler;
import io.dure.broker.group.JoinGroupHandler;
import io.dure.broker.group.LeaveForwarding;
import io.dure.broker.group.LeaveGroupHandler;
import io.dure.broker.group.ListGroupsHandler;
import io.dure.broker.group.OffsetCommitHandler;
import io.dure.broker.group.OffsetDeleteHandler;
import io.dure.broker.group.OffsetFetchHandler;
import io.dure.broker.group.SyncGroupHandler;
import io.dure.broker.group.TxnOffsetCommitHandler;
import io.dure.broker.produce.ProduceHandler;
import io.dure.broker.quota.ClientQuotas;
import io.dure.broker.replica.AlterPartitionReassignmentsApi;
import io.dure.broker.replica.AlterReplicaLogDirsHandler;
import io.dure.broker.replica.DescribeLogDirsHandler;
import io.dure.broker.replica.DescribeQuorumHandler;
import io.dure.broker.replica.ElectLeadersHandler;
import io.dure.broker.replica.ListPartitionReassignmentsHandler;
import io.dure.broker.replica.UnregisterBrokerApi;
import io.dure.broker.request.BrokerAudit;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Delegation;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.security.AccessLog;
import io.dure.broker.security.AlterCredentialsApi;
import io.dure.broker.security.AlterQuotasApi;
import io.dure.broker.security.Authorization;
import io.dure.broker.security.CreateAclsApi;
import io.dure.broker.security.DelegationTokenApis;
import io.dure.broker.security.DeleteAclsApi;
import io.dure.broker.security.DescribeAclsHandler;
import io.dure.broker.security.DescribeCredentialsHandler;
import io.dure.broker.security.DescribeQuotasHandler;
import io.dure.broker.security.SaslApis;
import io.dure.broker.security.WithAuthentication;
import io.dure.broker.security.WithAuthorizer;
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
import io.dure.broker.txn.InitProducerIdHandler;
import io.dure.broker.txn.ListTransactionsHandler;
import io.dure.broker.txn.ProducerIds;
import io.dure.broker.txn.RemoteTransactionVerifier;
import io.dure.broker.txn.TxnShards;
import io.dure.broker.txn.WriteTxnMarkersHandler;
import io.dure.mirror.admin.MirrorAdminRequests;
import io.dure.mirror.admin.Mirrors;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Sources;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.share.api.DescribeShareGroupOffsetsHandler;
import io.dure.share.api.QueueAdminRequests;
import io.dure.share.api.QueueProblems;
import io.dure.share.api.QueueReports;
import io.dure.share.api.ShareFetchApis;
import io.dure.share.api.ShareGroupApis;
import io.dure.share.core.ShareDefaults;
import io.dure.share.host.SharePartitions;
import io.dure.wire.ConnectionSignals;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The table of all APIs that a broker serves and their handlers.
 *
 * @param dispatcher dispatches requests to the handlers
 * @param reports the state that this node reports to other nodes
 * @param telemetry the metrics pushed by clients
 * @param authorization determines the permissions of clients
 * @param accessLog the log of denied operations
 * @param quotas the client quotas and throttle times
 */
public record ApiHandlers(
    Dispatcher dispatcher,
    ClusterReports reports,
    ClientTelemetry telemetry,
    Authorization authorization,
    AccessLog accessLog,
    ClientQuotas quotas,
    UserRequests userRequests,
    ShareGroupApis shareGroups,
    SharePartitions sharePartitions,
    QueueProblems queueProblems,
    CopyOffsetsHandler copiedOffsets,
    Mirrors mirrors) {

  /** Registers the handlers for the typed requests of other nodes. */
  public void registerWith(RequestHandlers handlers) {
    reports.registerWith(handlers);
    userRequests.registerWith(handlers);
    shareGroups.registerWith(handlers);
    sharePartitions.registerWith(handlers);
    copiedOffsets.registerWith(handlers);
    mirrors.registerWith(handlers);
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
    var accessLog = new AccessLog(cluster::wallMs);
    var authorization = new Authorization(broker.authorizer(), cluster, accessLog);
    var quotas = new ClientQuotas(cluster, broker.quotaWindow(), broker.clock(), broker.home());
    var delegation =
        new Delegation(
            it -> authorization.of(ApiKeys.PRODUCE, it.principal(), it.host()),
            (it, bytes) ->
                quotas.of(it.principal(), Delegation.CLIENT_ID, bytes, ConnectionSignals.NONE),
            new BrokerAudit(broker.audit(), broker.blocking())::write);
    var creation = new TopicCreation(cluster, settings, rng);
    var groups = new GroupShards(cluster, broker.groupSettings(), broker.memory(), broker.clock());
    partitions.listen(InternalTopics.OFFSETS, groups);
    var shareGroups = new ShareGroupApis(cluster, groups, broker.home());
    ShareDefaults shareDefaults = broker.groupSettings().share();
    var sharePartitions =
        new SharePartitions(
            cluster,
            partitions,
            shareDefaults,
            settings,
            delegation,
            broker.memory(),
            broker.clock(),
            rng);
    var ids = new ProducerIds(cluster, broker.home());
    var transactions =
        new TxnShards(cluster, broker.txnSettings(), ids, broker.memory(), broker.clock());
    partitions.listen(InternalTopics.TRANSACTIONS, transactions);
    TransactionVerifier verifier = new RemoteTransactionVerifier(cluster);
    var telemetry = new ClientTelemetry(cluster, broker.home(), broker.telemetryMaxBytes(), rng);

    var reports =
        new ClusterReports(cluster, partitions, broker.status(), broker.home(), broker.blocking());
    var audit = new AuditTrail(broker.audit(), broker.blocking(), cluster::nowMs);
    var deletedTopics = new DeletedTopicRequests(cluster, settings, audit);
    var queueReports = new QueueReports(cluster, shareDefaults);
    var queues = new QueueAdminRequests(cluster, queueReports, audit);
    Mirrors mirrors = Mirrors.of(mirrorServices(broker));
    var admin =
        new AdminApi(
            reports,
            deletedTopics,
            queues,
            new MirrorAdminRequests(mirrors.services(), audit),
            broker.joinTokens(),
            broker.authorities(),
            broker.blocking());
    Dispatcher.Builder table = Dispatcher.builder(broker.blocking()).admin(admin);
    // Records
    table
        .on(
            ApiKeys.PRODUCE,
            new ProduceHandler(cluster, partitions, settings, verifier, reports.producers()))
        .on(ApiKeys.FETCH, new FetchHandler(cluster, partitions, settings, broker.memory(), rng))
        .on(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(cluster, partitions))
        .on(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(cluster, partitions))
        .on(
            ApiKeys.DELETE_RECORDS,
            new DeleteRecordsHandler(cluster, partitions, settings.staticDefaults()));
    // Topics and the cluster
    table
        .on(ApiKeys.METADATA, new MetadataHandler(cluster, creation, settings, broker.blocking()))
        .on(ApiKeys.DESCRIBE_CLUSTER, new DescribeClusterHandler(cluster))
        .on(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, new DescribeTopicPartitionsHandler(cluster))
        .on(ApiKeys.CREATE_TOPICS, ForwardingHandler.of(new CreateTopicsApi(rng), cluster))
        .on(ApiKeys.DELETE_TOPICS, new DeleteTopicsHandler(cluster, settings))
        .on(ApiKeys.CREATE_PARTITIONS, ForwardingHandler.of(new CreatePartitionsApi(), cluster));
    // Consumer groups
    table
        .on(ApiKeys.FIND_COORDINATOR, new FindCoordinatorHandler(cluster, creation))
        .on(ApiKeys.JOIN_GROUP, new JoinGroupHandler(groups, rng))
        .on(ApiKeys.SYNC_GROUP, new SyncGroupHandler(groups))
        .on(ApiKeys.HEARTBEAT, new HeartbeatHandler(groups))
        .on(ApiKeys.LEAVE_GROUP, LeaveForwarding.of(cluster, new LeaveGroupHandler(groups)))
        .on(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            LeaveForwarding.of(cluster, new ConsumerGroupHeartbeatHandler(cluster, groups, rng)))
        .on(ApiKeys.CONSUMER_GROUP_DESCRIBE, new ConsumerGroupDescribeHandler(cluster, groups))
        .on(ApiKeys.DESCRIBE_GROUPS, new DescribeGroupsHandler(groups))
        .on(ApiKeys.LIST_GROUPS, new ListGroupsHandler(groups))
        .on(ApiKeys.DELETE_GROUPS, new DeleteGroupsHandler(groups))
        .on(ApiKeys.OFFSET_COMMIT, new OffsetCommitHandler(cluster, groups))
        .on(ApiKeys.TXN_OFFSET_COMMIT, new TxnOffsetCommitHandler(cluster, groups, verifier))
        .on(ApiKeys.OFFSET_FETCH, new OffsetFetchHandler(cluster, groups))
        .on(ApiKeys.OFFSET_DELETE, new OffsetDeleteHandler(cluster, groups));
    // Share groups
    shareGroups.handlers().forEach(table::on);
    new ShareFetchApis(
            cluster, sharePartitions, shareDefaults, settings, broker.memory(), broker.home())
        .handlers()
        .forEach(table::on);
    table.on(
        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        new DescribeShareGroupOffsetsHandler(cluster, queueReports));
    // Transactions
    table
        .on(ApiKeys.INIT_PRODUCER_ID, new InitProducerIdHandler(transactions, ids))
        .on(ApiKeys.ADD_PARTITIONS_TO_TXN, new AddPartitionsToTxnHandler(cluster, transactions))
        .on(ApiKeys.ADD_OFFSETS_TO_TXN, new AddOffsetsToTxnHandler(cluster, transactions, creation))
        .on(ApiKeys.END_TXN, new EndTxnHandler(transactions))
        .on(ApiKeys.WRITE_TXN_MARKERS, new WriteTxnMarkersHandler(cluster, partitions))
        .on(ApiKeys.DESCRIBE_TRANSACTIONS, new DescribeTransactionsHandler(cluster, transactions))
        .on(ApiKeys.LIST_TRANSACTIONS, new ListTransactionsHandler(transactions, cluster))
        .on(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(cluster, partitions));
    // Settings
    var configs =
        new DescribeConfigsHandler(
            cluster, settings.staticDefaults(), broker.configs(), broker.loggers());
    var replace = new AlterConfigsApi(settings.staticDefaults());
    var alter = new IncrementalAlterConfigsApi(settings.staticDefaults());
    var reloads = new StoreReloads(cluster.self(), broker.tlsStores(), broker.blocking());
    table
        .on(ApiKeys.DESCRIBE_CONFIGS, new AdminResourceHandler(configs, admin, cluster))
        .on(ApiKeys.ALTER_CONFIGS, reloads.wrap(replace, ForwardingHandler.of(replace, cluster)))
        .on(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            reloads.wrap(
                alter, new IncrementalAlterConfigsHandler(alter, cluster, broker.loggers())))
        .on(ApiKeys.LIST_CONFIG_RESOURCES, new ListConfigResourcesHandler(cluster))
        .on(ApiKeys.UPDATE_FEATURES, ForwardingHandler.of(new UpdateFeaturesApi(), cluster));
    // Replicas and brokers
    table
        .on(
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ForwardingHandler.of(new AlterPartitionReassignmentsApi(), cluster))
        .on(ApiKeys.LIST_PARTITION_REASSIGNMENTS, new ListPartitionReassignmentsHandler(cluster))
        .on(
            ApiKeys.ELECT_LEADERS,
            new ElectLeadersHandler(cluster, broker.audit(), broker.blocking()))
        .on(
            ApiKeys.DESCRIBE_LOG_DIRS,
            new DescribeLogDirsHandler(cluster, partitions, broker.volume()))
        .on(
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            new AlterReplicaLogDirsHandler(cluster, partitions, broker.volume()))
        .on(ApiKeys.DESCRIBE_QUORUM, new DescribeQuorumHandler(cluster, broker.metadata()))
        .on(ApiKeys.UNREGISTER_BROKER, ForwardingHandler.of(new UnregisterBrokerApi(), cluster));
    // Client metrics
    table
        .on(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, telemetry::getSubscriptions)
        .on(ApiKeys.PUSH_TELEMETRY, telemetry.push(broker.blocking()));
    // Authentication, ACLs and quotas
    boolean hasAuthorizer = broker.authorizer().isPresent();
    boolean isSecure = broker.joinTokens().isPresent();
    var createAcls = new CreateAclsApi();
    var deleteAcls = new DeleteAclsApi();
    var credentials = new AlterCredentialsApi();
    table
        .on(ApiKeys.SASL_HANDSHAKE, SaslApis::handshake)
        .on(ApiKeys.SASL_AUTHENTICATE, SaslApis::authenticate)
        .blocking(ApiKeys.DESCRIBE_ACLS, new DescribeAclsHandler(cluster, hasAuthorizer))
        .on(
            ApiKeys.CREATE_ACLS,
            WithAuthentication.of(
                createAcls, isSecure, WithAuthorizer.of(createAcls, cluster, hasAuthorizer)))
        .on(
            ApiKeys.DELETE_ACLS,
            WithAuthentication.of(
                deleteAcls, isSecure, WithAuthorizer.of(deleteAcls, cluster, hasAuthorizer)))
        .on(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, new DescribeCredentialsHandler(cluster))
        .on(
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            WithAuthentication.of(
                credentials, isSecure, ForwardingHandler.of(credentials, cluster)))
        .on(ApiKeys.DESCRIBE_CLIENT_QUOTAS, new DescribeQuotasHandler(cluster))
        .on(ApiKeys.ALTER_CLIENT_QUOTAS, ForwardingHandler.of(new AlterQuotasApi(), cluster))
        .on(ApiKeys.CREATE_DELEGATION_TOKEN, DelegationTokenApis::create)
        .on(ApiKeys.RENEW_DELEGATION_TOKEN, DelegationTokenApis::renew)
        .on(ApiKeys.EXPIRE_DELEGATION_TOKEN, DelegationTokenApis::expire)
        .on(ApiKeys.DESCRIBE_DELEGATION_TOKEN, DelegationTokenApis::describe);
    Dispatcher dispatcher = table.wrap(audit::around).build(cluster, authorization, quotas);
    return new ApiHandlers(
        dispatcher,
        reports,
        telemetry,
        authorization,
        accessLog,
        quotas,
        new UserRequests(dispatcher, admin, authorization, quotas, broker.home()),
        shareGroups,
        sharePartitions,
        new QueueProblems(shareGroups::localSummaries, queueReports, broker.home()),
        new CopyOffsetsHandler(cluster, groups),
        mirrors);
  }

  private static MirrorServices mirrorServices(BrokerServices broker) {
    return new MirrorServices(
        broker.cluster(),
        broker.partitions(),
        new Sources(broker.sourceLinks(), broker.home(), MirrorTiming.DEFAULTS),
        broker.settings(),
        broker.authorizer().isPresent(),
        broker.memory(),
        MirrorTiming.DEFAULTS,
        broker.rng(),
        broker.home());
  }
}
