package io.dure.mirror.coordinator;

import io.dure.metadata.MirrorImage;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.MirrorRequest.CopiedOffset;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Deletes the copied offsets that the source lacks in two consecutive passes. One pass is not
 * enough, because a source also omits the offsets of a topic that it has just deleted or denied.
 *
 * <p>The copies stay while the group cannot be read from the source, or has members in this
 * cluster.
 */
final class OffsetRemoval {
  private static final int CONCURRENT_REQUESTS = 16;

  private Set<LocalOffsets.Stale> earlier = Set.of();

  Async<Unit> run(Round round, List<LocalOffsets.Stale> stale) {
    Map<String, MirrorRequest.DeleteCopies> requests = new TreeMap<>();
    for (LocalOffsets.Stale each : stale) {
      if (earlier.contains(each)) {
        requests
            .computeIfAbsent(each.group(), _ -> request(round.mirror(), each))
            .copy()
            .offsets()
            .put(each.partition(), new CopiedOffset(-1, ""));
      }
    }
    earlier = Set.copyOf(stale);
    return Async.each(
        requests.entrySet(),
        CONCURRENT_REQUESTS,
        it -> GroupCoordinators.send(round, it.getKey(), it.getValue()));
  }

  private static MirrorRequest.DeleteCopies request(MirrorImage mirror, LocalOffsets.Stale stale) {
    var copy =
        new MirrorRequest.CopyOffsets(
            stale.group(), mirror.id(), mirror.step(), new LinkedHashMap<>());
    return new MirrorRequest.DeleteCopies(copy, stale.isShare());
  }
}
