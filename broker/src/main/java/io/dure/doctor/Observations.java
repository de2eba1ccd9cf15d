package io.dure.doctor;

import io.dure.base.MemoryUse;
import io.dure.base.QuotaWait;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The state of a cluster as observed at one moment. What the observer cannot see is empty, and is
 * not checked.
 *
 * @param quorum empty if no broker reported it
 * @param waits what brokers tell of clients that had to wait because of quotas, by broker
 * @param memory the shares of the heap, by broker
 * @param fromOutside whether the observer connects over a network instead of running on a broker's
 *     machine
 */
public record Observations(
    List<Broker> brokers,
    List<Partition> partitions,
    Optional<Quorum> quorum,
    Map<Integer, List<QuotaWait>> waits,
    Map<Integer, List<MemoryUse>> memory,
    boolean fromOutside) {
  public Observations {
    brokers = List.copyOf(brokers);
    partitions = List.copyOf(partitions);
    waits = Map.copyOf(waits);
    memory = Map.copyOf(memory);
  }

  /**
   * A broker of the cluster.
   *
   * @param address the address that clients are given
   * @param live whether the controller considers it live
   * @param clockAheadMs how far its clock is ahead of the observer's; negative if behind
   * @param flushP99Ms recent 99th percentile of its flush times
   * @param failedReplicas folders of replicas that are out of use because the disk failed
   * @param unheard other live brokers from which it receives no messages, and for how many
   *     milliseconds; empty if it does not report this
   * @param certificateLeftMs how long its certificate is still valid; negative after its end, empty
   *     without TLS
   * @param openToAll whether everybody who reaches it from another machine may do everything
   */
  public record Broker(
      int id,
      String address,
      boolean live,
      Reach reach,
      Optional<Disk> disk,
      Optional<Long> clockAheadMs,
      Optional<Double> flushP99Ms,
      List<String> failedReplicas,
      Optional<Map<Integer, Long>> unheard,
      Optional<Long> certificateLeftMs,
      boolean openToAll) {
    public Broker {
      failedReplicas = List.copyOf(failedReplicas);
      unheard = unheard.map(Map::copyOf);
    }

    /** A broker of which no certificate is known. */
    public Broker(
        int id,
        String address,
        boolean live,
        Reach reach,
        Optional<Disk> disk,
        Optional<Long> clockAheadMs,
        Optional<Double> flushP99Ms,
        List<String> failedReplicas,
        Optional<Map<Integer, Long>> unheard) {
      this(
          id,
          address,
          live,
          reach,
          disk,
          clockAheadMs,
          flushP99Ms,
          failedReplicas,
          unheard,
          Optional.empty(),
          false);
    }

    /** A broker without failed replicas and without a report about its links. */
    public Broker(
        int id,
        String address,
        boolean live,
        Reach reach,
        Optional<Disk> disk,
        Optional<Long> clockAheadMs,
        Optional<Double> flushP99Ms) {
      this(id, address, live, reach, disk, clockAheadMs, flushP99Ms, List.of(), Optional.empty());
    }
  }

  /**
   * The volume that holds a data folder.
   *
   * @param low whether the broker refuses producers' records for lack of space
   */
  public record Disk(String folder, long totalBytes, long usableBytes, boolean low) {}

  /** The result of connecting to a broker's address as a client does. */
  public sealed interface Reach {
    record NotTried() implements Reach {}

    record Answers() implements Reach {}

    record Unresolved() implements Reach {}

    record Silent(String why) implements Reach {}

    /** Another broker or program answers at the address. */
    record Somebody(String who) implements Reach {}
  }

  /**
   * @param quorum how many replicas must have a record before it is committed
   * @param troubledForMs for how long it has had no leader or a replica out of sync
   * @param unflushed whether records are acknowledged before they are flushed
   */
  public record Partition(
      String topic,
      int index,
      Optional<Integer> leader,
      List<Integer> replicas,
      List<Integer> inSync,
      int quorum,
      boolean moving,
      Optional<Long> troubledForMs,
      boolean unflushed) {
    public Partition {
      replicas = List.copyOf(replicas);
      inSync = List.copyOf(inSync);
    }

    String name() {
      return topic + "-" + index;
    }
  }

  /**
   * The metadata quorum.
   *
   * @param behind how many records a voter lacks, if that is known
   * @param responsive voters that have caught up lately. This shows the state of controller-only
   *     nodes, which are not listed to clients.
   */
  public record Quorum(
      Optional<Integer> leader,
      List<Integer> voters,
      Map<Integer, Long> behind,
      Set<Integer> responsive) {
    public Quorum(Optional<Integer> leader, List<Integer> voters, Map<Integer, Long> behind) {
      this(leader, voters, behind, Set.of());
    }

    public Quorum {
      responsive = Set.copyOf(responsive);
      voters = List.copyOf(voters);
      behind = Map.copyOf(behind);
    }
  }
}
