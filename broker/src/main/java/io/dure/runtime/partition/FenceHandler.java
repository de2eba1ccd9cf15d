package io.dure.runtime.partition;

import io.dure.base.NodeId;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaHost.FenceRequest;
import io.dure.runtime.peer.PeerMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Handles the controller's fence requests for the replicas of one event loop. The answers of one
 * turn of the loop are sent in one message. Accessed only from that loop.
 */
final class FenceHandler {
  private final LoopContext context;
  private final AssignedReplicas assigned;
  private final Map<FenceRequest, List<PeerMessage.FencedAt>> answers = new LinkedHashMap<>();
  private int newestController = -1;

  FenceHandler(LoopContext context, AssignedReplicas assigned) {
    this.context = context;
    this.assigned = assigned;
  }

  /**
   * Fences the replicas. Unknown partitions are skipped, and the controller asks again. Requests of
   * an older controller are ignored: that controller would not finish the election, and the current
   * one would not notice it.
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
        host.onFence(request, each.epoch());
      } else if (assigned.failed().contains(each.partition())) {
        refuse(request, each);
      } else {
        assigned
            .openQueue()
            .whenOpen(each.partition(), () -> onFence(from, controllerEpoch, List.of(each)));
      }
    }
  }

  /**
   * Tells an election that the disk has failed under the replica, so that it will never answer. A
   * fence of the partition's current epoch is not answered: the controller sends it to find out
   * whether the replica works, and takes silence for no.
   */
  private void refuse(FenceRequest request, PeerMessage.FenceOf fence) {
    assigned
        .image()
        .partition(fence.partition())
        .filter(partition -> fence.epoch() > partition.epoch())
        .ifPresent(partition -> answer(request, PeerMessage.FencedAt.diskFailed(partition.id())));
  }

  void answer(FenceRequest request, PeerMessage.FencedAt answer) {
    if (answers.isEmpty()) {
      context.loop().atTurnEnd(this::sendAnswers);
    }
    answers.computeIfAbsent(request, _ -> new ArrayList<>()).add(answer);
  }

  /**
   * Sends the answers that wait. To be called before a newer image is applied, as each answer
   * describes a replica under the image whose end it carries.
   */
  void sendAnswers() {
    assigned
        .incarnation()
        .ifPresent(incarnation ->
            answers.forEach((request, fenced) ->
                context
                    .sender()
                    .send(
                        request.controller(),
                        new PeerMessage.Fenced(
                            request.controllerEpoch(),
                            incarnation,
                            assigned.image().endOffset(),
                            fenced))));
    answers.clear();
  }
}
