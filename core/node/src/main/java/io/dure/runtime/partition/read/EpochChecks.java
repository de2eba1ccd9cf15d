package io.dure.runtime.partition.read;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.replication.Appointment;
import io.dure.replication.ReplicaState;
import io.dure.replication.Role;
import io.dure.rpc.PeerRequest.AdoptedEpochs;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.EpochTally;
import io.dure.runtime.states.ReplicaStates;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks whether the epoch that this node leads is still the latest. Accessed only from the
 * partitions' event loop, except for {@link #respond}.
 *
 * <p>Any leader, current or not, may serve committed records, but only the current leader knows the
 * log end. The replicas must therefore {@linkplain EpochTally confirm} its epoch first.
 *
 * <p>All checks of one loop turn are batched into one request per node.
 *
 * <p>These responses need a check: ListOffsets for the latest offset, the maximum timestamp or a
 * timestamp after all records; committed offset lookups; a fetch beyond the end, or one that
 * diverges at or above the high watermark; OffsetForLeaderEpoch for an epoch that has not ended;
 * DeleteRecords up to the end; the rejection of a batch as invalid or out of sequence; and a
 * coordinator's rejection of a producer or a member.
 */
public final class EpochChecks {
  /** The time to wait for enough responses before the client must retry. */
  private static final long TIMEOUT_MS = 2_000;

  /** The maximum number of epochs that are being requested. Beyond it, clients must retry. */
  private static final int MAX_IN_FLIGHT = 200_000;

  /** The check of one partition in one turn of the loop. */
  private record Check(Appointment appointment, List<Consumer<Boolean>> waiting) {
    void complete(boolean isConfirmed) {
      waiting.forEach(each -> each.accept(isConfirmed));
    }
  }

  private final LoopContext context;
  private final BrokerRequests brokerRequests;
  private Map<PartitionId, Check> next = new LinkedHashMap<>();
  private int inFlight;

  public EpochChecks(LoopContext context, BrokerRequests brokerRequests) {
    this.context = context;
    this.brokerRequests = brokerRequests;
  }

  /**
   * Verifies that no other node led the partition in a later epoch at the time of the call, and
   * passes the result to {@code done}. The result is also false if too few replicas respond.
   */
  public void check(ReplicaHost host, Consumer<Boolean> done) {
    if (!(host.replica().role() instanceof Role.Leading(var leadership))) {
      done.accept(false);
      return;
    }
    Appointment appointment = leadership.appointment();
    if (appointment.commitQuorum() <= 1
        && appointment.replicas().contains(context.settings().self())) {
      done.accept(true);
      return;
    }
    if (inFlight + next.size() >= MAX_IN_FLIGHT) {
      done.accept(false);
      return;
    }
    if (next.isEmpty()) {
      context.loop().atTurnEnd(this::requestAll);
    }
    Check check = next.get(host.id());
    if (check == null || check.appointment.epoch() != appointment.epoch()) {
      if (check != null) {
        check.complete(false);
      }
      check = new Check(appointment, new ArrayList<>(1));
      next.put(host.id(), check);
    }
    check.waiting.add(done);
  }

  private void requestAll() {
    Map<PartitionId, Check> batch = next;
    next = new LinkedHashMap<>();
    Map<NodeId, Map<PartitionId, EpochTally>> talliesByNode = new TreeMap<>();
    batch.forEach((partition, check) -> {
      Appointment led = check.appointment();
      var tally =
          new EpochTally(led.epoch(), led.replicas().size(), led.commitQuorum(), check::complete);
      for (NodeId replica : led.replicas()) {
        if (replica.equals(context.settings().self())) {
          tally.count(Optional.of(led.epoch()));
        } else {
          talliesByNode.computeIfAbsent(replica, _ -> new LinkedHashMap<>()).put(partition, tally);
        }
      }
    });
    talliesByNode.forEach(this::request);
  }

  private void request(NodeId node, Map<PartitionId, EpochTally> tallies) {
    inFlight += tallies.size();
    brokerRequests.request(
        node,
        new AdoptedEpochs(List.copyOf(tallies.keySet())),
        context.clock().nowMs() + TIMEOUT_MS,
        context.loop(),
        response -> {
          inFlight -= tallies.size();
          var epochs = response.map(AdoptedEpochs.Response::epochs).orElse(List.of()).iterator();
          for (EpochTally tally : tallies.values()) {
            tally.count(epochs.hasNext() ? epochs.next() : Optional.empty());
          }
        });
  }

  /**
   * Returns the adopted epochs. Callable from any thread, because {@code states} contains a new
   * epoch before the replica reports it.
   */
  public static AdoptedEpochs.Response respond(AdoptedEpochs request, ReplicaStates states) {
    return new AdoptedEpochs.Response(
        request.partitions().stream().map(states::of).map(EpochChecks::epoch).toList());
  }

  private static Optional<Integer> epoch(ReplicaState state) {
    return state.equals(ReplicaState.INITIAL) || state.isIncomplete()
        ? Optional.empty()
        : Optional.of(state.epoch());
  }
}
