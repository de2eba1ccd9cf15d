package io.dure.console.api;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.Events;
import io.dure.console.node.GroupLag;
import io.dure.console.node.MirrorLookup;
import io.dure.console.node.NodeView;
import io.dure.console.node.PeerConsoles;
import io.dure.doctor.BackupCheck;
import io.dure.doctor.Checkup;
import io.dure.doctor.Finding;
import io.dure.doctor.FindingTexts;
import io.dure.doctor.LagCheck;
import io.dure.doctor.Observations;
import io.dure.doctor.Observations.Reachability;
import io.dure.memory.MemoryUse;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.BackupStatus;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.BackupAdminRequest.DescribeBackup;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.rpc.MirrorProblems;
import io.dure.rpc.NodeStatus;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.QuotaWait;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the {@link Checkup} inside this broker. It uses the broker's image, the status of all
 * brokers, and a connection attempt to each advertised address. Findings are cached for {@value
 * #CACHE_MS} ms.
 */
final class Doctor {
  private static final long CACHE_MS = 2_000;
  private static final int CONNECT_TIMEOUT_MS = 1_000;

  private final NodeView nodeView;
  private final Events events;
  private final GroupLag lag;
  private final UserPermissions permissions;
  private List<Finding> found = List.of();
  private Optional<BackupStatus> backup = Optional.empty();
  private long foundAtMs;

  Doctor(NodeView nodeView, Events events, GroupLag lag, UserPermissions permissions) {
    this.nodeView = nodeView;
    this.events = events;
    this.lag = lag;
    this.permissions = permissions;
  }

  synchronized Response list(Query query) {
    record Backup(Optional<Long> ageMs) {}
    List<?> texts = texts(findings());
    boolean hasBackup =
        backup
            .map(it -> it.url().isPresent())
            .orElse(nodeView.image().backup().claim().isPresent());
    var age = Optional.of(new Backup(backup.flatMap(BackupCheck::ageMs))).filter(_ -> hasBackup);
    return Response.of(Map.of("findings", texts, "backup", age));
  }

  /** Returns the findings with their texts in each language. */
  static List<?> texts(List<Finding> findings) {
    record Text(String what, String remedy) {
      Text(FindingTexts texts, Finding finding) {
        this(texts.description(finding), texts.remedy(finding));
      }
    }
    record Row(String code, String severity, Text en, Text ko) {}
    return findings.stream()
        .map(it ->
            new Row(
                it.code().name(),
                it.severity().name(),
                new Text(FindingTexts.ENGLISH, it),
                new Text(FindingTexts.KOREAN, it)))
        .toList();
  }

  private List<Finding> findings() {
    long nowMs = nodeView.wallMs();
    if (Math.abs(nowMs - foundAtMs) > CACHE_MS) {
      var all = new ArrayList<>(Checkup.of(observe(nowMs)));
      var groups = lag.problems().filter(this::showsGroup, permissions::showsTopic);
      all.addAll(LagCheck.of(groups.problems(), groups.unexamined(), groups.notReady()));
      backup =
          nodeView
              .quorum()
              .flatMap(NodeView.Quorum::leader)
              .flatMap(_ -> nodeView.request(nodeView.self(), new DescribeBackup()));
      backup.map(BackupCheck::of).ifPresent(all::addAll);
      List<String> tiered =
          nodeView.image().topics().stream()
              .filter(TopicImage::isTiered)
              .map(TopicImage::name)
              .toList();
      if (!tiered.isEmpty()) {
        nodeView
            .request(nodeView.self(), new DescribeTiers(tiered))
            .ifPresent(it -> all.addAll(BackupCheck.ofTiers(it.topics())));
      }
      found = Checkup.sorted(all);
      foundAtMs = nodeView.wallMs();
    }
    return found;
  }

  private boolean showsGroup(String group) {
    return permissions.shows(AclOperation.DESCRIBE, ResourceType.GROUP, group);
  }

  private Observations observe(long nowMs) {
    ClusterImage image = nodeView.image();
    Map<NodeId, NodeStatus> statuses = PeerConsoles.all(nodeView, DescribeNode::new);
    long halfWayMs = (nowMs + nodeView.wallMs()) / 2;
    List<Observations.Broker> brokers = new ArrayList<>();
    Map<Integer, String> racks = new HashMap<>();
    for (BrokerImage broker : image.brokers()) {
      broker
          .rack()
          .filter(_ -> !broker.controllerOnly())
          .ifPresent(rack -> racks.put(broker.node().value(), rack));
      brokers.add(observe(broker, Optional.ofNullable(statuses.get(broker.node())), halfWayMs));
    }
    Map<Integer, List<QuotaWait>> waits = new HashMap<>();
    Map<Integer, List<MemoryUse>> memory = new HashMap<>();
    statuses.forEach((node, status) -> {
      waits.put(node.value(), status.waits());
      memory.put(node.value(), status.memory());
    });
    return new Observations(
        brokers,
        partitions(image, nowMs),
        nodeView.quorum().map(Doctor::of),
        waits,
        memory,
        false,
        statuses.values().stream().flatMap(it -> it.queues().stream()).toList(),
        MirrorLookup.reports(nodeView, Optional.empty()).orElse(List.of()).stream()
            .flatMap(it -> MirrorProblems.of(it).stream())
            .toList(),
        new Observations.Racks(racks, image.configs().leaderRacks()));
  }

  private static Observations.Broker observe(
      BrokerImage broker, Optional<NodeStatus> status, long nowMs) {
    return new Observations.Broker(
        broker.node().value(),
        broker.endpoint().toString(),
        broker.live(),
        broker.live() ? probe(broker.endpoint()) : new Reachability.NotTried(),
        status
            .flatMap(NodeStatus::disk)
            .map(it ->
                new Observations.Disk(it.path(), it.totalBytes(), it.usableBytes(), it.low())),
        status.flatMap(NodeStatus::wallMs).map(theirs -> theirs - nowMs),
        status.flatMap(NodeStatus::flushP99Ms).map(Math::floor),
        status.map(NodeStatus::failedReplicas).orElse(List.of()),
        status.map(NodeStatus::unheard),
        status.map(NodeStatus::brokenLinks).orElse(List.of()),
        status.flatMap(NodeStatus::certificateLeftMs),
        status.filter(NodeStatus::isOpenToAll).isPresent());
  }

  private static Reachability probe(Endpoint address) {
    var target = new InetSocketAddress(address.host(), address.port());
    if (target.isUnresolved()) {
      return new Reachability.Unresolved();
    }
    try (var socket = new Socket()) {
      socket.connect(target, CONNECT_TIMEOUT_MS);
      return new Reachability.Reachable();
    } catch (IOException e) {
      return new Reachability.Unreachable(String.valueOf(e.getMessage()));
    }
  }

  private List<Observations.Partition> partitions(ClusterImage image, long nowMs) {
    Map<PartitionId, Long> troubledSince = events.unhealthySince();
    List<Observations.Partition> partitions = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      boolean unflushed = nodeView.acknowledgesUnflushed(topic);
      for (PartitionImage partition : topic.partitions()) {
        partitions.add(
            new Observations.Partition(
                topic.name(),
                partition.id().index(),
                partition.leader().map(NodeId::value),
                ClusterApi.ids(partition.replicas()),
                ClusterApi.ids(ClusterApi.inSync(partition, image)),
                partition.commitQuorum(),
                partition.isChanging(),
                Optional.ofNullable(troubledSince.get(partition.id())).map(since -> nowMs - since),
                unflushed));
      }
    }
    return partitions;
  }

  private static Observations.Quorum of(NodeView.Quorum quorum) {
    Map<Integer, Long> behind = new HashMap<>();
    quorum.behind().forEach(each -> behind.put(each.node().value(), each.records()));
    return new Observations.Quorum(
        quorum.leader().map(NodeId::value), ClusterApi.ids(quorum.voters()), behind);
  }
}
