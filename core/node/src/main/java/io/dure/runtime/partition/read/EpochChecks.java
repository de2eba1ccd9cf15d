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
import io.dure.runtime.states.ReplicaStates;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks whether the epoch that this node leads is still the latest. Accessed only from the
 * partitions' event loop, except for {@link #respond}.
 *
 * <p>Any leader, current or not, may serve committed records, but only the current leader knows the
 * log end. This leader may have been replaced while it was paused or partitioned, so it queries the
 * replicas for their adopted epoch, as in Raft's read index. An election needs a response from at
 * least one replica of every commit quorum. If a commit quorum has not adopted a newer epoch after
 * a read began, no other leader can have served later records to that reader.
 *
 * <p>All checks of one loop turn are batched into one request per node.
 */
public final class EpochChecks {
  /** The time to wait for enough responses before the client must retry. */
  private static final long TIMEOUT_MS = 2_000;

  /**
   * The maximum number of partitions in in-flight requests. Beyond this limit clients must retry.
   */
  private static final int MAX_IN_FLIGHT = 100_000;

  /** The check of one partition in one turn of the loop. */
  private static final class Check {
    private final Appointment appointment;
    private final Set<NodeId> agreed = new HashSet<>();
    private final List<Consumer<Boolean>> waiting = new ArrayList<>(1);
    private int pendingResponses;

    Check(Appointment appointment) {
      this.appointment = appointment;
    }

    boolean isConfirmed() {
      return appointment.replicas().stream().filter(agreed::contains).count()
          >= appointment.commitQuorum();
    }

    void complete(boolean confirmed) {
      List<Consumer<Boolean>> callbacks = List.copyOf(waiting);
      waiting.clear();
      callbacks.forEach(each -> each.accept(confirmed));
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
      check = new Check(appointment);
      next.put(host.id(), check);
    }
    check.waiting.add(done);
  }

  private void requestAll() {
    Map<PartitionId, Check> batch = next;
    next = new LinkedHashMap<>();
    Map<NodeId, List<PartitionId>> partitionsByNode = new TreeMap<>();
    batch.forEach((partition, check) -> {
      for (NodeId replica : check.appointment.replicas()) {
        if (replica.equals(context.settings().self())) {
          check.agreed.add(replica);
        } else {
          check.pendingResponses++;
          partitionsByNode.computeIfAbsent(replica, _ -> new ArrayList<>()).add(partition);
        }
      }
    });
    inFlight += batch.size();
    long deadlineMs = context.clock().nowMs() + TIMEOUT_MS;
    partitionsByNode.forEach((node, partitions) -> {
      List<Check> checks = partitions.stream().map(batch::get).toList();
      brokerRequests.request(
          node,
          new AdoptedEpochs(partitions),
          deadlineMs,
          context.loop(),
          response -> onResponse(node, checks, response.map(it -> it.epochs()).orElse(List.of())));
    });
  }

  private void onResponse(NodeId node, List<Check> checks, List<Optional<Integer>> epochs) {
    for (int i = 0; i < checks.size(); i++) {
      Check check = checks.get(i);
      if (i < epochs.size()
          && epochs.get(i).filter(epoch -> epoch <= check.appointment.epoch()).isPresent()) {
        check.agreed.add(node);
        if (check.isConfirmed()) {
          check.complete(true);
        }
      }
      onResponseCounted(check);
    }
  }

  private void onResponseCounted(Check check) {
    check.pendingResponses--;
    if (check.pendingResponses == 0) {
      inFlight--;
      check.complete(false); // fails the callers that are still waiting
    }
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
