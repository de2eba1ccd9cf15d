package io.dure.admin;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The requests that undo a reset. The removal is sent first, because it requires an additional
 * permission, and a denied undo must change nothing.
 *
 * @param <O> the caller's type of a committed offset
 */
public record OffsetUndo<P, O>(Set<P> removed, Map<P, O> restored) {
  /**
   * @param previous the offset of each partition before the reset, if it had one
   * @param committed the partitions that have an offset now
   */
  public static <P, O> OffsetUndo<P, O> of(Map<P, Optional<O>> previous, Set<P> committed) {
    var undo = new OffsetUndo<P, O>(new HashSet<>(previous.keySet()), new HashMap<>());
    previous.forEach(
        (partition, offset) -> offset.ifPresent(it -> undo.restored.put(partition, it)));
    undo.removed.removeIf(it -> undo.restored.containsKey(it) || !committed.contains(it));
    return undo;
  }
}
