package io.dure.broker;

import io.dure.base.Clock;
import io.dure.base.Rng;
import io.dure.broker.quota.QuotaWindow;
import io.dure.broker.request.Audit;
import io.dure.broker.request.BrokerConfig;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.DataVolume;
import io.dure.broker.request.JoinTokens;
import io.dure.broker.request.Loggers;
import io.dure.broker.request.TlsStores;
import io.dure.group.GroupSettings;
import io.dure.rpc.NodeStatus;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.runtime.metadata.MetadataStatus;
import io.dure.runtime.partition.api.Partitions;
import io.dure.security.Authorizer;
import io.dure.txn.TxnSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Everything that the handlers of one broker depend on.
 *
 * @param metadata the current state of the metadata quorum, as this node knows it
 * @param configs this node's settings as it was started with, for DescribeConfigs
 * @param telemetryMaxBytes limit for one push of client metrics, as sent (possibly compressed)
 * @param audit records requests that may lose records, with the client
 * @param authorizer the rules for access lists; empty if everybody may do everything
 * @param status of this node; may block
 * @param joinTokens empty unless the node is secure ({@code --secure})
 * @param quotaWindow how much of its quota a client may use at once
 * @param home the event loop that owns producer ids and client metrics
 * @param blocking runs tasks that may block, each on its own thread
 */
public record BrokerServices(
    Cluster cluster,
    Partitions partitions,
    Supplier<MetadataStatus> metadata,
    BrokerSettings settings,
    GroupSettings groupSettings,
    TxnSettings txnSettings,
    List<BrokerConfig> configs,
    int telemetryMaxBytes,
    DataVolume volume,
    Loggers loggers,
    Audit audit,
    Optional<Authorizer> authorizer,
    Supplier<NodeStatus> status,
    Optional<JoinTokens> joinTokens,
    CertificateAuthorities authorities,
    TlsStores tlsStores,
    QuotaWindow quotaWindow,
    MemoryAccounts memory,
    Clock clock,
    Rng rng,
    Loop home,
    Executor blocking) {}
