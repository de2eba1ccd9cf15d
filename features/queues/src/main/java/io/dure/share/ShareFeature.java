package io.dure.share;

import static io.dure.broker.operation.Permission.cluster;
import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DESCRIBE;

import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerFeature;
import io.dure.broker.BrokerServices;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Cluster;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.share.api.DescribeShareGroupOffsetsHandler;
import io.dure.share.api.QueueAdminRequests;
import io.dure.share.api.QueueProblems;
import io.dure.share.api.QueueRecordRequests;
import io.dure.share.api.QueueReports;
import io.dure.share.api.ShareFetchApis;
import io.dure.share.api.ShareGroupApis;
import io.dure.share.core.ShareDefaults;
import io.dure.share.host.DeadLetterResumer;
import io.dure.share.host.QueueRetention;
import io.dure.share.host.SharePartitions;
import org.apache.kafka.common.protocol.ApiKeys;

/** Assembles share groups on one broker. */
public final class ShareFeature implements BrokerFeature {
  private final BrokerServices broker;
  private final ShareDefaults defaults;
  private final ShareGroupApis groups;
  private final SharePartitions partitions;
  private final QueueReports reports;
  private final QueueProblems problems;

  public ShareFeature(BrokerServices broker, ApiHandlers handlers) {
    this.broker = broker;
    defaults = broker.groupSettings().share();
    groups = new ShareGroupApis(broker.cluster(), handlers.groups(), broker.home());
    partitions =
        new SharePartitions(
            broker.cluster(),
            broker.partitions(),
            defaults,
            broker.settings(),
            handlers.delegation(),
            broker.memory(),
            broker.clock(),
            broker.rng());
    reports = new QueueReports(broker.cluster(), defaults);
    problems = new QueueProblems(groups::localSummaries, reports, broker.home());
  }

  @Override
  public void register(Operations table, RequestHandlers peers) {
    Cluster cluster = broker.cluster();
    groups.addTo(table);
    new ShareFetchApis(
            cluster,
            partitions,
            broker.partitions()::countFetched,
            defaults,
            broker.settings(),
            broker.memory(),
            broker.home())
        .addTo(table);
    table.read(
        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        group(DESCRIBE).and(topic(DESCRIBE)),
        new DescribeShareGroupOffsetsHandler(cluster, reports));
    new QueueAdminRequests(cluster, reports).addTo(table);
    new QueueRecordRequests(cluster, reports).addTo(table);
    groups.registerWith(peers);
    partitions.registerWith(peers);
  }

  @Override
  public void start() {
    new DeadLetterResumer(broker.cluster(), groups::localSummaries, broker.home()).start();
    new QueueRetention(broker.cluster(), broker.partitions(), defaults, broker.home()).start();
  }

  @Override
  public void onImage() {
    partitions.onImage();
  }

  public QueueProblems problems() {
    return problems;
  }

  /** Visible for the simulator's invariant checks. */
  public ShareGroupApis groups() {
    return groups;
  }

  /** Visible for the simulator, which records each lock at the moment at which it is taken. */
  public SharePartitions partitions() {
    return partitions;
  }
}
