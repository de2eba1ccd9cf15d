package io.dure.balance;

import io.dure.base.NodeId;
import io.dure.metadata.DiskLimits.Mark;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * The working copy of a layout during planning, stored as arrays. Brokers and partitions are
 * indexes into the lists of the layout. All totals are updated on every change, and the changes are
 * recorded in order with their reasons.
 */
final class LayoutDraft {
  private static final int MAX_REASONS = 4;

  /** Brokers without a rack share this index, but are treated as separate racks. */
  private static final int NO_RACK = -1;

  private final Layout layout;
  private final DraftSpace space;
  private final ImbalanceTolerance imbalanceTolerance;
  private final int maxMoves;
  private final boolean[] open;
  private final int[] rack;
  private final int[] leaderRank;
  private final int openCount;

  /** The open brokers by leader rank, best first. */
  private final List<BrokerGroup> leaderGroups;

  private final int[] topicOf;

  /** The first partition of each topic, followed by the number of partitions. */
  private final int[] topicStart;

  private final int[][] before;
  private final int[][] replicas;
  private final int[] replicaCount;
  private final int[] leaderCount;
  private final long[] disk;
  private final long[] traffic;
  private final TopicBrokerCounts topicReplicaCount;
  private final TopicBrokerCounts topicLeaderCount;

  /** The partitions of each broker in ascending order; {@link #replicaCount} entries are in use. */
  private final int[][] hosted;

  private final Map<Integer, List<Reason>> changed = new LinkedHashMap<>();
  private long examined;

  LayoutDraft(Layout layout, ImbalanceTolerance imbalanceTolerance, int maxMoves) {
    this.layout = layout;
    this.space = new DraftSpace(layout);
    this.imbalanceTolerance = imbalanceTolerance;
    this.maxMoves = maxMoves;
    int brokers = layout.brokers().size();
    int partitions = layout.partitions().size();
    open = new boolean[brokers];
    rack = new int[brokers];
    leaderRank = layout.brokers().stream().mapToInt(Layout.Broker::leaderRank).toArray();
    Map<NodeId, Integer> indexes = new HashMap<>();
    Map<String, Integer> racks = new HashMap<>();
    for (int b = 0; b < brokers; b++) {
      Layout.Broker broker = layout.brokers().get(b);
      indexes.put(broker.node(), b);
      open[b] = broker.brokerDuty() == BrokerDuty.OPEN;
      rack[b] =
          broker.rack().map(name -> racks.computeIfAbsent(name, _ -> racks.size())).orElse(NO_RACK);
    }
    openCount = (int) IntStream.range(0, brokers).filter(b -> open[b]).count();
    leaderGroups = openBy(b -> leaderRank[b]);
    topicOf = new int[partitions];
    before = new int[partitions][];
    replicas = new int[partitions][];
    replicaCount = new int[brokers];
    leaderCount = new int[brokers];
    disk = new long[brokers];
    traffic = new long[brokers];
    int topic = -1;
    int all = 0;
    for (int p = 0; p < partitions; p++) {
      Layout.Partition partition = layout.partitions().get(p);
      boolean same =
          p > 0 && partition.id().topic().equals(layout.partitions().get(p - 1).id().topic());
      topic += same ? 0 : 1;
      topicOf[p] = topic;
      int[] on = new int[partition.replicas().size()];
      for (int i = 0; i < on.length; i++) {
        on[i] = Objects.requireNonNull(indexes.get(partition.replicas().get(i)));
        replicaCount[on[i]]++;
      }
      before[p] = on;
      replicas[p] = on;
      all += on.length;
    }
    topicStart =
        IntStream.rangeClosed(0, partitions)
            .filter(p -> p == 0 || p == partitions || topicOf[p] != topicOf[p - 1])
            .toArray();
    topicReplicaCount = new TopicBrokerCounts(all);
    topicLeaderCount = new TopicBrokerCounts(partitions);
    hosted = new int[brokers][];
    for (int b = 0; b < brokers; b++) {
      hosted[b] = new int[replicaCount[b] + 8];
    }
    Arrays.fill(replicaCount, 0);
    for (int p = 0; p < partitions; p++) {
      for (int b : replicas[p]) {
        host(p, b);
      }
      countLead(p, 1);
    }
  }

  private List<BrokerGroup> openBy(IntUnaryOperator key) {
    Map<Integer, List<Integer>> groups = new TreeMap<>();
    for (int b = 0; b < open.length; b++) {
      if (open[b]) {
        groups.computeIfAbsent(key.applyAsInt(b), _ -> new ArrayList<>()).add(b);
      }
    }
    return groups.values().stream().map(BrokerGroup::new).toList();
  }

  // ---- current state ----

  BrokerGroup openBrokers() {
    return new BrokerGroup(IntStream.range(0, open.length).filter(b -> open[b]).boxed().toList());
  }

  /** Returns the open brokers, grouped by leader rank, best first. */
  List<BrokerGroup> leaderGroups() {
    return leaderGroups;
  }

  /** Returns the open brokers of each rack. */
  List<BrokerGroup> rackGroups() {
    return openBy(b -> rack[b]).stream()
        .filter(group -> rack[group.brokers().getFirst()] != NO_RACK)
        .toList();
  }

  int rackOf(int broker) {
    return rack[broker];
  }

  int leaderRank(int broker) {
    return leaderRank[broker];
  }

  /** Returns the best leader rank of the partition's replicas, ignoring {@code without}. */
  int bestLeaderRank(int p, int without) {
    int best = Integer.MAX_VALUE;
    for (int b : replicas[p]) {
      best = b == without ? best : Math.min(best, leaderRank[b]);
    }
    return best;
  }

  int brokers() {
    return open.length;
  }

  /** Returns the number of brokers that may be assigned replicas. */
  int openCount() {
    return openCount;
  }

  boolean isOpen(int broker) {
    return open[broker];
  }

  BrokerDuty duty(int broker) {
    return layout.brokers().get(broker).brokerDuty();
  }

  String rackName(int broker) {
    return layout.brokers().get(broker).rack().orElse("-");
  }

  int partitions() {
    return replicas.length;
  }

  Layout.Partition partition(int p) {
    return layout.partitions().get(p);
  }

  int topics() {
    return topicStart.length - 1;
  }

  /** Returns the first partition of the topic. The last precedes the start of the next topic. */
  int topicStart(int topic) {
    return topicStart[topic];
  }

  int topicOf(int p) {
    return topicOf[p];
  }

  /** Returns the brokers in preference order. The array must not be modified. */
  int[] replicas(int p) {
    return replicas[p];
  }

  boolean isOn(int p, int broker) {
    return indexOf(replicas[p], broker) >= 0;
  }

  /**
   * Returns whether the broker originally had no replica of the partition, so that the data would
   * have to be copied.
   */
  boolean isNew(int p, int broker) {
    return indexOf(before[p], broker) < 0;
  }

  int replicaCount(int broker) {
    return replicaCount[broker];
  }

  int leaderCount(int broker) {
    return leaderCount[broker];
  }

  long disk(int broker) {
    return disk[broker];
  }

  long traffic(int broker) {
    return traffic[broker];
  }

  DraftSpace space() {
    return space;
  }

  ImbalanceTolerance tolerance() {
    return imbalanceTolerance;
  }

  int topicReplicaCount(int topic, int broker) {
    return topicReplicaCount.of(topic, broker);
  }

  int topicLeaderCount(int topic, int broker) {
    return topicLeaderCount.of(topic, broker);
  }

  /**
   * Returns how many more partitions of {@code p}'s topic are led by {@code from} than by {@code
   * to}.
   */
  int topicGap(int p, int from, int to) {
    return topicLeaderCount(topicOf[p], from) - topicLeaderCount(topicOf[p], to);
  }

  /** Returns the partitions that currently have a replica on the broker. */
  int[] hosted(int broker) {
    examined += replicaCount[broker];
    return Arrays.copyOf(hosted[broker], replicaCount[broker]);
  }

  /** Returns the partitions of the topic that currently have a replica on the broker. */
  int[] hosted(int broker, int topic) {
    int from = insertionPoint(broker, topicStart[topic]);
    int to = insertionPoint(broker, topicStart[topic + 1]);
    examined += to - from;
    return Arrays.copyOfRange(hosted[broker], from, to);
  }

  private int insertionPoint(int broker, int p) {
    int at = Arrays.binarySearch(hosted[broker], 0, replicaCount[broker], p);
    return at < 0 ? -at - 1 : at;
  }

  /** Returns the broker ID, for use in reasons. */
  int brokerId(int broker) {
    return layout.brokers().get(broker).node().value();
  }

  // ---- allowed moves ----

  /**
   * Returns whether the partition may be moved to balance the cluster. A move could not complete
   * while it still has a replica on a lost broker.
   */
  boolean isFree(int p) {
    examined++;
    for (int b : replicas[p]) {
      if (!open[b] && duty(b) == BrokerDuty.LOST) {
        return false;
      }
    }
    return partition(p).hold() != Layout.Hold.PINNED && isMovable(p);
  }

  /** Returns whether the partition may be moved off a broker that is leaving. */
  boolean isMovable(int p) {
    return partition(p).hold() != Layout.Hold.HELD && isWithinBound(p);
  }

  private boolean isWithinBound(int p) {
    return changed.size() < maxMoves || changed.containsKey(p);
  }

  boolean isFull() {
    return changed.size() >= maxMoves;
  }

  /**
   * Returns whether {@code to} may replace {@code from}. It must accept replicas, must have room,
   * must not have a replica of the partition, must not increase the number of replicas that share a
   * rack, and must not force the leader into a less preferred rack.
   */
  boolean fits(int p, int from, int to) {
    return open[to] && !isOn(p, to) && fitsRack(p, from, to) && hasRoom(p, from, to, Mark.BALANCE);
  }

  boolean hasRoom(int p, int from, int to, Mark mark) {
    return space.room(from, to, mark) >= copiedBytes(p, to);
  }

  private long copiedBytes(int p, int to) {
    return isNew(p, to) ? space.size(p) : 0;
  }

  /**
   * Returns the part of {@link #fits} that is the same for all brokers in the rack of {@code to}.
   */
  boolean fitsRack(int p, int from, int to) {
    return (!sharesRack(p, from, to) || sharesRack(p, from, from)) && keepsLeaderRank(p, from, to);
  }

  private boolean keepsLeaderRank(int p, int from, int to) {
    return leaderRank[to] <= leaderRank[from] || bestLeaderRank(p, from) <= leaderRank[from];
  }

  /** Returns whether the rack of {@code to} has a replica other than that on {@code without}. */
  boolean sharesRack(int p, int without, int to) {
    for (int b : replicas[p]) {
      if (b != without && rack[b] == rack[to] && rack[b] != NO_RACK) {
        return true;
      }
    }
    return false;
  }

  // ---- changes ----

  /** Replaces {@code from} with {@code to} at the same position in the preference order. */
  void replace(int p, int from, int to, Reason reason) {
    int[] now = replicas[p].clone();
    now[indexOf(now, from)] = to;
    if (partition(p).hold() != Layout.Hold.PINNED) {
      evenLeaders(now, to);
    }
    set(p, now, reason);
  }

  /**
   * Keeps a broker that replaced the preferred leader in that position only if it leads fewer
   * partitions than its share. Otherwise the replica with the same leader rank whose broker leads
   * the fewest becomes the preferred leader.
   */
  private void evenLeaders(int[] now, int to) {
    int share = Math.ceilDiv(partitions(), leaderGroups.getFirst().size());
    if (now[0] == to && leaderCount[to] >= share) {
      int least = to;
      for (int b : now) {
        least =
            open[b] && leaderRank[b] == leaderRank[to] && leaderCount[b] < leaderCount[least]
                ? b
                : least;
      }
      bringToFront(now, least);
    }
  }

  /**
   * Returns whether the move changes the leader exactly when that leader should move. Clients
   * notice only leader changes.
   */
  boolean suitsLeaders(int p, int from, int to) {
    int share = partitions() / leaderGroups.getFirst().size();
    int topic = topicOf[p];
    boolean shouldGo =
        leaderCount[from] > share
            && leaderCount[to] < share
            && topicLeaderCount(topic, from) > topicLeaderCount(topic, to);
    return shouldGo == (replicas[p][0] == from);
  }

  void add(int p, int to, Reason reason) {
    int[] now = Arrays.copyOf(replicas[p], replicas[p].length + 1);
    now[now.length - 1] = to;
    set(p, now, reason);
  }

  void drop(int p, int from, Reason reason) {
    set(p, Arrays.stream(replicas[p]).filter(b -> b != from).toArray(), reason);
  }

  void lead(int p, int leader, Reason reason) {
    int[] now = replicas[p].clone();
    bringToFront(now, leader);
    set(p, now, reason);
  }

  /**
   * Swaps the broker with the first one, which changes the order of the followers as little as
   * possible.
   */
  private static void bringToFront(int[] list, int broker) {
    int at = indexOf(list, broker);
    list[at] = list[0];
    list[0] = broker;
  }

  private void set(int p, int[] now, Reason reason) {
    countLead(p, -1);
    int[] old = replicas[p];
    for (int b : old) {
      if (indexOf(now, b) < 0) {
        unhost(p, b);
      }
    }
    replicas[p] = now;
    for (int b : now) {
      if (indexOf(old, b) < 0) {
        host(p, b);
      }
    }
    countLead(p, 1);
    List<Reason> reasons = changed.computeIfAbsent(p, _ -> new ArrayList<>());
    if (reasons.size() < MAX_REASONS) {
      reasons.add(reason);
    }
  }

  private void count(int p, int broker, int more) {
    replicaCount[broker] += more;
    space.promise(broker, more * copiedBytes(p, broker));
    disk[broker] += more * partition(p).bytes();
    topicReplicaCount.add(topicOf[p], broker, more);
  }

  private void countLead(int p, int more) {
    int leader = replicas[p][0];
    leaderCount[leader] += more;
    traffic[leader] += more * partition(p).bytesPerSecond();
    topicLeaderCount.add(topicOf[p], leader, more);
  }

  /** Adds a replica to the broker's partitions and totals. */
  private void host(int p, int broker) {
    int size = replicaCount[broker];
    if (size == hosted[broker].length) {
      hosted[broker] = Arrays.copyOf(hosted[broker], size * 2);
    }
    int at = insertionPoint(broker, p);
    System.arraycopy(hosted[broker], at, hosted[broker], at + 1, size - at);
    hosted[broker][at] = p;
    count(p, broker, 1);
  }

  private void unhost(int p, int broker) {
    int at = insertionPoint(broker, p);
    System.arraycopy(hosted[broker], at + 1, hosted[broker], at, replicaCount[broker] - at - 1);
    count(p, broker, -1);
  }

  private static int indexOf(int[] list, int value) {
    for (int i = 0; i < list.length; i++) {
      if (list[i] == value) {
        return i;
      }
    }
    return -1;
  }

  // ---- result ----

  /** Returns how many times a partition was considered for a move, as a measure of work. */
  long examined() {
    return examined;
  }

  /**
   * Returns the moves of the partitions whose replicas have changed, in the order of their first
   * change.
   */
  List<Move> moves() {
    List<Move> moves = new ArrayList<>();
    changed.forEach((p, reasons) -> {
      if (!Arrays.equals(before[p], replicas[p])) {
        long added = Arrays.stream(replicas[p]).filter(b -> isNew(p, b)).count();
        Layout.Partition partition = partition(p);
        moves.add(
            new Move(
                partition.topic(),
                partition.id(),
                partition.replicas(),
                Arrays.stream(replicas[p]).mapToObj(b -> layout.brokers().get(b).node()).toList(),
                added * partition.bytes(),
                reasons));
      }
    });
    return moves;
  }
}
