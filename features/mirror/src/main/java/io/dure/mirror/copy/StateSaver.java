package io.dure.mirror.copy;

import io.dure.base.PartitionId;
import io.dure.metadata.MirrorChange.PartitionUpdate;
import io.dure.metadata.MirroredPartition;
import io.dure.mirror.source.MirrorServices;
import io.dure.rpc.MirrorRequest.UpdatePartitions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends the new states of partitions to the controller in batches. An update is repeated until the
 * controller has decided it, because the partition cannot continue without knowing its state.
 */
final class StateSaver {
  private static final long TIMEOUT_MS = 2_000;
  private static final long RETRY_MS = 100;

  /** A partition that waits for the decision. */
  interface Requester {
    /** Receives the committed state, which is the requested one if the update was accepted. */
    void onDecided(MirroredPartition state);

    /** Called when the controller has not responded in time. */
    void onDelayed();
  }

  private record Pending(PartitionUpdate update, Requester requester) {}

  private final MirrorServices services;
  private final Map<PartitionId, Pending> queued = new LinkedHashMap<>();
  private boolean sending;

  StateSaver(MirrorServices services) {
    this.services = services;
  }

  /** Queues an update, which replaces any update from an earlier leader epoch. */
  void save(PartitionUpdate update, Requester requester) {
    queued.put(update.partition(), new Pending(update, requester));
    if (!sending) {
      sending = true;
      services.home().execute(this::send);
    }
  }

  private void send() {
    List<Pending> batch = queued.values().stream().limit(UpdatePartitions.MAX_UPDATES).toList();
    sending = !batch.isEmpty();
    if (sending) {
      services
          .cluster()
          .requests()
          .requestController(
              new UpdatePartitions(batch.stream().map(Pending::update).toList()),
              services.cluster().nowMs() + TIMEOUT_MS,
              services.home(),
              response -> onResponse(batch, response));
    }
  }

  private void onResponse(List<Pending> batch, Optional<UpdatePartitions.Response> response) {
    if (response.isEmpty() || response.get().states().size() != batch.size()) {
      List.copyOf(queued.values()).forEach(it -> it.requester().onDelayed());
      services.home().schedule(RETRY_MS, this::send);
      return;
    }
    for (int i = 0; i < batch.size(); i++) {
      Pending decided = batch.get(i);
      if (queued.remove(decided.update().partition(), decided)) {
        decided.requester().onDecided(response.get().states().get(i));
      }
    }
    services.home().execute(this::send);
  }
}
