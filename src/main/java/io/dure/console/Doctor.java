package io.dure.console;

import io.dure.base.Endpoint;
import io.dure.base.JsonWriter;
import io.dure.base.MemoryUse;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.QuotaWait;
import io.dure.doctor.Checkup;
import io.dure.doctor.Finding;
import io.dure.doctor.FindingTexts;
import io.dure.doctor.Observations;
import io.dure.doctor.Observations.Reach;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs the {@link Checkup} from inside this node. The observations are its image, the vitals of all
 * nodes, and an attempt to connect to each address that clients are given. Findings are cached for
 * {@value #KEPT_MS} ms.
 */
final class Doctor {
  private static final long KEPT_MS = 2_000;
  private static final int KNOCK_MS = 1_000;

  private final NodeView nodeView;
  private final Events events;
  private List<Finding> found = List.of();
  private long foundAtMs;

  Doctor(NodeView nodeView, Events events) {
    this.nodeView = nodeView;
    this.events = events;
  }

  Answer answer(Query query) {
    var json = new JsonWriter().begin();
    json.array(
        "findings",
        into -> {
          for (Finding finding : findings()) {
            into.begin()
                .put("code", finding.code().name())
                .put("severity", finding.severity().name());
            write(into, "en", FindingTexts.ENGLISH, finding);
            write(into, "ko", FindingTexts.KOREAN, finding);
            into.end();
          }
        });
    return Answer.json(json.end().toString());
  }

  private static void write(
      JsonWriter json, String name, FindingTexts findingTexts, Finding finding) {
    json.object(
        name,
        into ->
            into.put("what", findingTexts.what(finding))
                .put("remedy", findingTexts.remedy(finding)));
  }

  private synchronized List<Finding> findings() {
    long nowMs = nodeView.wallMs();
    if (Math.abs(nowMs - foundAtMs) > KEPT_MS) {
      found = Checkup.of(observe(nowMs));
      foundAtMs = nodeView.wallMs();
    }
    return found;
  }

  private Observations observe(long nowMs) {
    ClusterImage image = nodeView.image();
    Map<NodeId, Map<String, String>> vitals = new HashMap<>();
    PeerConsoleReply.all(nodeView, "vitals?")
        .forEach(each -> vitals.put(each.node(), ConsoleRpcHandler.lines(each.answer())));
    long halfWayMs = (nowMs + nodeView.wallMs()) / 2;
    List<Observations.Broker> brokers = new ArrayList<>();
    for (BrokerImage broker : image.brokers()) {
      brokers.add(observe(broker, vitals.getOrDefault(broker.node(), Map.of()), halfWayMs));
    }
    Map<Integer, List<QuotaWait>> waits = new HashMap<>();
    vitals.forEach((node, told) ->
        waits.put(
            node.value(),
            Stream.of(told.getOrDefault("waits", "").split(" "))
                .flatMap(text -> QuotaWait.read(text).stream())
                .toList()));
    Map<Integer, List<MemoryUse>> memory = new HashMap<>();
    vitals.forEach((node, values) ->
        memory.put(
            node.value(),
            MemoryUse.parseAll(List.of(values.getOrDefault("memory", "").split(" ", -1)))));
    return new Observations(
        brokers, partitions(image, nowMs), nodeView.quorum().map(Doctor::of), waits, memory, false);
  }

  private Observations.Broker observe(BrokerImage broker, Map<String, String> vitals, long nowMs) {
    Optional<Observations.Disk> disk =
        vitals.containsKey("diskTotal")
            ? Optional.of(
                new Observations.Disk(
                    vitals.getOrDefault("data", ""),
                    number(vitals, "diskTotal").orElse(0L),
                    number(vitals, "diskUsable").orElse(0L),
                    Boolean.parseBoolean(vitals.getOrDefault("diskLow", "false"))))
            : Optional.empty();
    return new Observations.Broker(
        broker.node().value(),
        broker.endpoint().toString(),
        broker.live(),
        broker.live() ? knock(broker.endpoint()) : new Reach.NotTried(),
        disk,
        number(vitals, "wallMs").map(theirs -> theirs - nowMs),
        number(vitals, "flushP99Ms").map(Long::doubleValue).filter(ms -> ms >= 0),
        Stream.of(vitals.getOrDefault("failed", "").split(","))
            .filter(folder -> !folder.isEmpty())
            .toList(),
        Optional.ofNullable(vitals.get("unheard")).map(Doctor::unheard),
        number(vitals, "certificateLeftMs"),
        Boolean.parseBoolean(vitals.getOrDefault("open", "false")));
  }

  /** Parses NODE:MS,NODE:MS,… */
  private static Map<Integer, Long> unheard(String text) {
    Map<Integer, Long> unheard = new HashMap<>();
    for (String each : text.split(",", -1)) {
      int colon = each.indexOf(':');
      if (colon > 0) {
        PeerConsoleReply.read(each.substring(0, colon), Integer::valueOf)
            .ifPresent(node ->
                PeerConsoleReply.read(each.substring(colon + 1), Long::valueOf)
                    .ifPresent(ms -> unheard.put(node, ms)));
      }
    }
    return unheard;
  }

  private static Optional<Long> number(Map<String, String> vitals, String name) {
    return Optional.ofNullable(vitals.get(name))
        .flatMap(value -> PeerConsoleReply.read(value, Double::parseDouble))
        .map(Double::longValue);
  }

  private static Reach knock(Endpoint address) {
    var target = new InetSocketAddress(address.host(), address.port());
    if (target.isUnresolved()) {
      return new Reach.Unresolved();
    }
    try (var socket = new Socket()) {
      socket.connect(target, KNOCK_MS);
      return new Reach.Answers();
    } catch (IOException e) {
      return new Reach.Silent(String.valueOf(e.getMessage()));
    }
  }

  private List<Observations.Partition> partitions(ClusterImage image, long nowMs) {
    Map<PartitionId, Long> troubledSince = events.troubledSince();
    List<Observations.Partition> partitions = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      boolean unflushed = nodeView.acknowledgesUnflushed(topic);
      for (PartitionImage partition : topic.partitions()) {
        partitions.add(
            new Observations.Partition(
                topic.name(),
                partition.id().index(),
                partition.leader().map(NodeId::value),
                numbers(partition.replicas()),
                numbers(ClusterApi.inSync(partition, image)),
                partition.commitQuorum(),
                partition.isChanging(),
                Optional.ofNullable(troubledSince.get(partition.id())).map(since -> nowMs - since),
                unflushed));
      }
    }
    return partitions;
  }

  private static List<Integer> numbers(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }

  private static Observations.Quorum of(NodeView.Quorum quorum) {
    Map<Integer, Long> behind = new HashMap<>();
    quorum.behind().forEach(each -> behind.put(each.node().value(), each.records()));
    return new Observations.Quorum(
        quorum.leader().map(NodeId::value), numbers(quorum.voters()), behind);
  }
}
