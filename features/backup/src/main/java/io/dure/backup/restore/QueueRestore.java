package io.dure.backup.restore;

import io.dure.base.PartitionId;
import io.dure.metadata.backup.BackupChange.TopicCopy;
import io.dure.rpc.BackupRequest.RestoreGroup;
import io.dure.rpc.MirrorRequest.CopiedOffset;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.share.core.StateTransfer;
import io.dure.text.PrintableText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The requests that restore one queue. Its states cover no record beyond the restored logs, because
 * a point notes them first.
 */
final class QueueRestore {
  private static final int PARTITIONS_PER_REQUEST = 1_000;

  /** Only a single state makes a request larger. */
  private static final int REQUEST_BYTES = 256 << 10;

  private final String group;
  private final List<Map<PartitionId, DeliveryState>> parts = new ArrayList<>();
  private long lastPartBytes;
  private long repeatedOffsets;

  QueueRestore(String group) {
    this.group = group;
  }

  /** Adds the state that the point has for a partition of a topic. */
  void add(TopicCopy topic, int partition, DeliveryState stored) {
    DeliveryState state = StateTransfer.cut(stored, Long.MAX_VALUE, DeliveryState.MAX_BYTES);
    if (stored.summary().isPresent()
        && state.summary().get().end() < stored.summary().get().end()) {
      repeatedOffsets += Math.max(0, stored.completedOffsets() - state.completedOffsets());
    }
    if (parts.isEmpty()
        || parts.getLast().size() == PARTITIONS_PER_REQUEST
        || lastPartBytes + state.sizeBytes() > REQUEST_BYTES) {
      parts.add(new LinkedHashMap<>());
      lastPartBytes = 0;
    }
    parts.getLast().put(new PartitionId(topic.id(), partition), state);
    lastPartBytes += state.sizeBytes();
  }

  List<RestoreGroup> requests(UUID restore) {
    List<RestoreGroup> requests = new ArrayList<>();
    for (Map<PartitionId, DeliveryState> states : parts) {
      Map<PartitionId, CopiedOffset> starts = new LinkedHashMap<>();
      states.forEach((id, state) -> starts.put(id, new CopiedOffset(state.start(), "")));
      requests.add(new RestoreGroup(restore, group, true, starts, states));
    }
    return requests;
  }

  /** Says what the restored queue does differently from the original. */
  List<String> notices(boolean lacksSettings) {
    String name = "Queue '%.200s'".formatted(PrintableText.escape(group));
    List<String> notices = new ArrayList<>();
    if (repeatedOffsets > 0) {
      notices.add(
          "%s delivers up to %d of its completed records again, because a partition's state is too large or invalid."
              .formatted(name, repeatedOffsets));
    }
    if (lacksSettings && !parts.isEmpty()) {
      notices.add(
          name
              + " is restored without its settings, such as key order and the dead-letter topic."
              + " Repeat its queue create before you start the workers.");
    }
    return notices;
  }
}
