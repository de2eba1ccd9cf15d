package io.dure.runtime.partition;

import io.dure.base.NodeId;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.FenceRequest;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaInbox;
import io.dure.runtime.peer.PeerMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Handles the controller's fence requests for the replicas of one event loop. All responses of one
 * loop turn are sent in a single message. Accessed only from that loop.
 */
final class FenceHandler {
  private final LoopContext context;
  private final AssignedReplicas assigned;
  private final LoopWrites writes;
  private final Map<FenceRequest, List<PeerMessage.FencedAt>> responses = new LinkedHashMap<>();
  private int newestController = -1;

  FenceHandler(LoopContext context, AssignedReplicas assigned, LoopWrites writes) {
    this.writes = writes;
    this.context = context;
    this.assigned = assigned;
  }

  /**
   * Fences the replicas. Unknown partitions are skipped, and the controller retries them. Requests
   * from an older controller are ignored, because that controller would not finish the election and
   * the current one would be unaware of it.
   */
  void onFence(NodeId from, int controllerEpoch, List<PeerMessage.FenceOf> partitions) {
    if (controllerEpoch < newestController) {
      return;
    }
    newestController = controllerEpoch;
    var request = new FenceRequest(from, controllerEpoch);
    for (PeerMessage.FenceOf each : partitions) {
      ReplicaHost host = assigned.open().get(each.partition());
      if (host != null) {
        fence(host, request, each);
      } else if (assigned.failed().contains(each.partition())) {
        reject(request, each);
      } else {
        Runnable later = () -> onFence(from, controllerEpoch, List.of(each));
        if (assigned.openQueue().tryKeepLatest(each.partition(), FenceRequest.class, later)) {
          assigned.openQueue().hurry(each.partition());
        }
      }
    }
  }

  private void fence(ReplicaHost host, FenceRequest request, PeerMessage.FenceOf fence) {
    var inbox = new ReplicaInbox(host);
    if (inbox.beginsPlannedElection(fence) && host.partition().leads()) {
      writes.onHandover(host);
    }
    inbox.onFence(request, fence);
  }

  /**
   * Reports to an election that the replica's disk has failed, so that the replica will never
   * respond. A fence for the partition's current epoch gets no response: the controller uses it to
   * probe the replica, and treats silence as failure.
   */
  private void reject(FenceRequest request, PeerMessage.FenceOf fence) {
    assigned
        .image()
        .partition(fence.partition())
        .filter(partition -> fence.epoch() > partition.epoch())
        .ifPresent(partition -> respond(request, PeerMessage.FencedAt.diskFailed(partition.id())));
  }

  void respond(FenceRequest request, PeerMessage.FencedAt response) {
    if (responses.isEmpty()) {
      context.loop().atTurnEnd(this::sendResponses);
    }
    responses.computeIfAbsent(request, _ -> new ArrayList<>()).add(response);
  }

  /**
   * Sends the queued responses. Must be called before a newer image is applied, because each
   * response describes a replica as of the image whose end offset it carries.
   */
  void sendResponses() {
    assigned
        .incarnation()
        .ifPresent(incarnation ->
            responses.forEach((request, fenced) ->
                context
                    .sender()
                    .send(
                        request.controller(),
                        new PeerMessage.Fenced(
                            request.controllerEpoch(),
                            incarnation,
                            assigned.image().endOffset(),
                            fenced))));
    responses.clear();
  }
}
