package io.dure.console.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterDelta;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.text.Units;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;

/**
 * Derives events from consecutive committed images, and retains the latest {@value #MAX_EVENTS}
 * since startup. The cost is proportional to the change, not to the size of the cluster.
 * Thread-safe.
 */
public final class Events {
  public static final int MAX_EVENTS = 500;

  /** The maximum number of partitions listed in one event. */
  private static final int MAX_LISTED_PARTITIONS = 5;

  private final LongSupplier wallMs;
  private final ArrayDeque<Event> events = new ArrayDeque<>();
  private final Map<PartitionId, Long> unhealthySince = new HashMap<>();

  /**
   * The partitions that recovered in the latest image, with the time at which they became
   * unhealthy.
   */
  private final Map<PartitionId, Long> recovered = new HashMap<>();

  /**
   * The replicas that were reported as out of sync and have not yet been reported as back in sync.
   */
  private final Map<PartitionId, Set<NodeId>> reportedOutOfSync = new HashMap<>();

  private final NewPartitions newPartitions = new NewPartitions();
  private ClusterImage image = ClusterImage.EMPTY;
  private Optional<NodeId> controller = Optional.empty();
  private final Map<NodeId, Long> leaderChanges = new HashMap<>();
  private long lastId;

  public Events(LongSupplier wallMs) {
    this.wallMs = wallMs;
  }

  public synchronized void onImage(ClusterImage newer) {
    reportNewPartitions();
    ClusterImage older = image;
    image = newer;
    boolean first = older.brokers().isEmpty();
    ClusterDelta delta = newer.changedSince(older);
    // A change in broker liveness also affects partitions whose metadata did not change.
    Collection<PartitionImage> affected =
        delta.changedBrokers().isEmpty()
            ? delta.changedPartitions()
            : newer.topics().stream().flatMap(topic -> topic.partitions().stream()).toList();
    trackHealth(delta, affected, newer);
    if (first) {
      return; // the initial state produces no events
    }
    delta.changedBrokers().forEach(broker -> onBroker(older.broker(broker.node()), broker));
    delta
        .removedBrokers()
        .forEach(gone -> add(Event.Kind.BROKER_REMOVED, Map.of("broker", text(gone.node()))));
    onModes(older, newer);
    onTopics(older, delta);
    onPartitions(older, newer, delta, affected);
  }

  /** Records the current leader of the metadata log, as known to this broker. */
  public synchronized void onController(Optional<NodeId> now) {
    if (now.isPresent() && !now.equals(controller)) {
      if (controller.isPresent()) {
        reportNewPartitions();
        add(
            Event.Kind.CONTROLLER_MOVED,
            Map.of("from", text(controller.get()), "to", text(now.get())));
      }
      controller = now;
    }
  }

  private void onBroker(Optional<BrokerImage> before, BrokerImage now) {
    Map<String, String> facts =
        Map.of("broker", text(now.node()), "address", now.endpoint().toString());
    if (before.isEmpty()) {
      add(Event.Kind.BROKER_JOINED, facts);
    } else if (before.get().live() && !now.live()) {
      add(Event.Kind.BROKER_AWAY, facts);
    } else if (!before.get().live() && now.live()) {
      add(Event.Kind.BROKER_BACK, facts);
    }
  }

  private void onModes(ClusterImage older, ClusterImage newer) {
    for (BrokerImage broker : newer.brokers()) {
      BrokerMode mode = BrokerMode.of(newer, broker.node());
      if (mode != BrokerMode.of(older, broker.node())) {
        Event.Kind kind =
            switch (mode) {
              case OPEN -> Event.Kind.BROKER_IN_SERVICE;
              case DRAINED -> Event.Kind.BROKER_DRAINED;
              case DECOMMISSIONED -> Event.Kind.BROKER_DECOMMISSIONED;
            };
        add(kind, Map.of("broker", text(broker.node())));
      }
    }
  }

  private void onTopics(ClusterImage older, ClusterDelta delta) {
    for (TopicImage topic : delta.changedTopics()) {
      Optional<TopicImage> before = older.topic(topic.id());
      if (before.isEmpty() && older.deletedTopic(topic.id()).isPresent()) {
        add(Event.Kind.TOPIC_RESTORED, Map.of("topic", topic.name()));
      } else if (before.isEmpty()) {
        add(
            Event.Kind.TOPIC_CREATED,
            Map.of("topic", topic.name(), "count", String.valueOf(topic.partitions().size())));
      } else if (!before.get().configs().equals(topic.configs())) {
        Map<String, String> was = before.get().configs();
        String exact = changed(was, topic, (_, value) -> value);
        String formatted = changed(was, topic, Units::format);
        add(
            Event.Kind.TOPIC_SET,
            Map.of("topic", topic.name(), "settings", exact, "formatted", formatted));
      }
    }
    delta
        .removedTopics()
        .forEach(gone -> add(Event.Kind.TOPIC_DELETED, Map.of("topic", gone.name())));
  }

  private static String changed(
      Map<String, String> before, TopicImage topic, BinaryOperator<String> format) {
    var changes = new ArrayList<String>();
    Set<String> keys = new TreeSet<>(before.keySet());
    keys.addAll(topic.configs().keySet());
    for (String key : keys) {
      String now = topic.configs().get(key);
      if (!Objects.equals(before.get(key), now)) {
        changes.add(now == null ? key + " (default)" : key + "=" + format.apply(key, now));
      }
    }
    return String.join(", ", changes);
  }

  /** The key by which partition changes are grouped into one event. */
  private record EventKey(Event.Kind kind, String from, String to) {}

  private void onPartitions(
      ClusterImage older,
      ClusterImage newer,
      ClusterDelta delta,
      Collection<PartitionImage> affected) {
    Map<EventKey, List<PartitionImage>> together = new LinkedHashMap<>();
    long nowMs = wallMs.getAsLong();
    for (PartitionImage now : delta.changedPartitions()) {
      newPartitions.onChange(older.partition(now.id()), now, nowMs);
    }
    for (PartitionImage now : affected) {
      older
          .partition(now.id())
          .ifPresent(before ->
              changes(before, now, older, newer)
                  .forEach(
                      same -> together.computeIfAbsent(same, _ -> new ArrayList<>()).add(now)));
    }
    together.forEach((same, partitions) -> add(same.kind(), facts(same, partitions, newer)));
  }

  /**
   * Reports the replicas that were out of sync when the grace period of their partition ended. This
   * runs before the image changes and before events are added or read, so it needs no timer.
   */
  private void reportNewPartitions() {
    for (NewPartitions.Expired expired : newPartitions.expire(wallMs.getAsLong())) {
      Map<EventKey, List<PartitionImage>> together = new LinkedHashMap<>();
      expired.partitions().stream()
          .flatMap(id -> image.partition(id).stream())
          .filter(partition -> partition.leader().isPresent())
          .forEach(partition -> {
            for (NodeId replica : partition.replicas()) {
              if (!isInSync(replica, partition, image) && markOutOfSync(replica, partition.id())) {
                together.computeIfAbsent(outOfSync(replica), _ -> new ArrayList<>()).add(partition);
              }
            }
          });
      together.forEach(
          (same, partitions) -> add(expired.atMs(), same.kind(), facts(same, partitions, image)));
    }
  }

  /** Returns false if the replica has already been reported. */
  private boolean markOutOfSync(NodeId replica, PartitionId id) {
    return reportedOutOfSync.computeIfAbsent(id, _ -> new HashSet<>()).add(replica);
  }

  private static EventKey outOfSync(NodeId replica) {
    return new EventKey(Event.Kind.COPY_BEHIND, "", text(replica));
  }

  private List<EventKey> changes(
      PartitionImage before, PartitionImage now, ClusterImage older, ClusterImage newer) {
    var all = new ArrayList<EventKey>(1);
    if (!before.leader().equals(now.leader())) {
      leaderChange(before, now, newer).ifPresent(all::add);
    }
    if (!before.isChanging() && now.isChanging()) {
      all.add(
          new EventKey(
              Event.Kind.MOVE_BEGUN, texts(before.replicas()), texts(targetReplicas(now))));
    } else if (before.isChanging() && !now.isChanging()) {
      all.add(new EventKey(Event.Kind.MOVE_DONE, "", texts(now.replicas())));
      before.replicas().stream()
          .filter(replica -> !now.replicas().contains(replica))
          .forEach(removed -> clearReportedOutOfSync(removed, now.id()));
    }
    boolean led = now.leader().isPresent();
    boolean settled = led && before.epoch() == now.epoch() && !newPartitions.contains(now.id());
    for (NodeId replica : now.replicas()) {
      boolean was = isInSync(replica, before, older);
      boolean is = isInSync(replica, now, newer);
      boolean failed = older.isLive(replica) && !newer.isLive(replica);
      if ((failed || (settled && was && !is)) && markOutOfSync(replica, now.id())) {
        all.add(outOfSync(replica));
      } else if (led
          && is
          && (clearReportedOutOfSync(replica, now.id())
              || (settled && !was && wasUnhealthyLong(now.id())))) {
        all.add(new EventKey(Event.Kind.COPY_IN_STEP, "", text(replica)));
      }
    }
    return all;
  }

  /** Returns whether the replica was reported as out of sync, and clears that mark. */
  private boolean clearReportedOutOfSync(NodeId replica, PartitionId id) {
    Set<NodeId> told = reportedOutOfSync.get(id);
    if (told == null || !told.remove(replica)) {
      return false;
    }
    if (told.isEmpty()) {
      reportedOutOfSync.remove(id);
    }
    return true;
  }

  /**
   * Returns whether the partition was unhealthy for more than 2 s. At the start of an epoch only
   * the leader is in sync, which does not warrant an event if it is brief.
   */
  private boolean wasUnhealthyLong(PartitionId id) {
    Long since = recovered.get(id);
    return since != null && wallMs.getAsLong() - since > 2_000;
  }

  private Optional<EventKey> leaderChange(
      PartitionImage before, PartitionImage now, ClusterImage newer) {
    String from = before.leader().map(Events::text).orElse("");
    if (now.leader().isEmpty()) {
      return Optional.of(new EventKey(Event.Kind.LEADER_MISSING, from, ""));
    }
    NodeId leader = now.leader().get();
    leaderChanges.merge(leader, 1L, Long::sum);
    if (before.leader().isEmpty()) {
      return before.epoch() < 0
          ? Optional.empty() // the partition was just created
          : Optional.of(new EventKey(Event.Kind.LEADER_FOUND, "", text(leader)));
    }
    boolean died = !newer.isLive(before.leader().get());
    Event.Kind kind =
        died
            ? Event.Kind.LEADER_DIED
            : leader.equals(newer.preferredLeader(now.replicas()))
                ? Event.Kind.LEADER_HOME
                : Event.Kind.LEADER_MOVED;
    return Optional.of(new EventKey(kind, from, text(leader)));
  }

  private static Map<String, String> facts(
      EventKey same, List<PartitionImage> partitions, ClusterImage image) {
    Map<String, String> facts = new TreeMap<>();
    facts.put("from", same.from());
    facts.put("to", same.to());
    facts.put("count", String.valueOf(partitions.size()));
    facts.put("partitions", names(partitions, image));
    return facts;
  }

  /** Returns the names of some of the partitions, those of user topics first. */
  private static String names(List<PartitionImage> partitions, ClusterImage image) {
    var names = new ArrayList<String>();
    for (boolean internal : new boolean[] {false, true}) {
      for (PartitionImage each : partitions) {
        Optional<TopicImage> topic = image.topic(each.id().topic());
        if (names.size() < MAX_LISTED_PARTITIONS
            && topic.map(TopicImage::internal).orElse(true) == internal) {
          names.add(topic.map(TopicImage::name).orElse("?") + "-" + each.id().index());
        }
      }
    }
    return String.join(", ", names);
  }

  private static List<NodeId> targetReplicas(PartitionImage partition) {
    return partition.target().isEmpty() ? partition.replicas() : partition.target();
  }

  private void trackHealth(
      ClusterDelta delta, Collection<PartitionImage> affected, ClusterImage newer) {
    recovered.clear();
    affected.forEach(now -> trackHealth(now, newer));
    delta
        .removedPartitions()
        .forEach(gone -> {
          unhealthySince.remove(gone.id());
          reportedOutOfSync.remove(gone.id());
          newPartitions.remove(gone.id());
        });
  }

  /** Returns whether the partition has a leader and all its replicas are live and in sync. */
  public static boolean isHealthy(PartitionImage partition, ClusterImage image) {
    if (partition.leader().isEmpty()) {
      return false;
    }
    for (NodeId replica : partition.replicas()) {
      if (!isInSync(replica, partition, image)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether the replica is live and in sync. Liveness is checked because an idle leader
   * does not remove an offline replica from the ISR immediately.
   */
  public static boolean isInSync(NodeId replica, PartitionImage partition, ClusterImage image) {
    return partition.inSync().contains(replica) && image.isLive(replica);
  }

  private void trackHealth(PartitionImage now, ClusterImage newer) {
    if (isHealthy(now, newer)) {
      Long since = unhealthySince.remove(now.id());
      if (since != null) {
        recovered.put(now.id(), since);
      }
    } else {
      unhealthySince.putIfAbsent(now.id(), wallMs.getAsLong());
    }
  }

  private void add(Event.Kind kind, Map<String, String> facts) {
    add(wallMs.getAsLong(), kind, facts);
  }

  private void add(long atMs, Event.Kind kind, Map<String, String> facts) {
    events.addLast(new Event(++lastId, atMs, kind, facts));
    if (events.size() > MAX_EVENTS) {
      events.removeFirst();
    }
  }

  /** Returns up to {@code most} of the latest events after {@code id}, oldest first. */
  public synchronized List<Event> after(long id, int most) {
    reportNewPartitions();
    List<Event> found = new ArrayList<>();
    for (Event event : events) {
      if (event.id() > id) {
        found.add(event);
      }
    }
    return List.copyOf(found.subList(Math.max(0, found.size() - most), found.size()));
  }

  /**
   * Returns the partitions that have no leader or have an out-of-sync replica, with the time at
   * which that began.
   */
  public synchronized Map<PartitionId, Long> unhealthySince() {
    return Map.copyOf(unhealthySince);
  }

  /**
   * Returns how many times {@code node} has become a partition leader since this broker started.
   */
  public synchronized long leaderChanges(NodeId node) {
    return leaderChanges.getOrDefault(node, 0L);
  }

  private static String text(NodeId node) {
    return String.valueOf(node.value());
  }

  private static String texts(List<NodeId> nodes) {
    return String.join(", ", nodes.stream().map(Events::text).toList());
  }
}
