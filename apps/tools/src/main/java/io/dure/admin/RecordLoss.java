package io.dure.admin;

import io.dure.admin.Position.Resolved;
import io.dure.rpc.Consequence;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * The records that a change removes. The counts are differences of offsets, so they include
 * transaction markers and compacted records.
 *
 * @param stored the records of the partitions that could be examined
 * @param deleted those that are deleted, or that retention deletes together with their segments
 * @param compacted the others that compaction starts to reduce to the last one of each key
 * @param unknownPartitions the partitions that could not be examined
 */
public record RecordLoss(long stored, long deleted, long compacted, long unknownPartitions) {
  public static final RecordLoss NONE = new RecordLoss(0, 0, 0, 0);
  public static final RecordLoss UNKNOWN_PARTITION = new RecordLoss(0, 0, 0, 1);

  /** Returns the loss of a truncation to the given offsets. */
  public static <P> RecordLoss ofTruncation(List<Resolved<P>> offsets) {
    return offsets.stream()
        .map(it -> new RecordLoss(it.end() - it.start(), it.preceding(), 0, 0))
        .reduce(NONE, RecordLoss::plus);
  }

  /** Returns the losses by retention and compaction that a preview reports, by topic. */
  public static Map<String, RecordLoss> byTopic(List<Consequence> consequences) {
    Map<String, RecordLoss> losses = new TreeMap<>();
    for (Consequence each : consequences) {
      Map<String, String> facts = each.facts();
      if (facts.containsKey("unknownPartitions")) {
        ToLongFunction<String> count = key -> Long.parseLong(facts.getOrDefault(key, "0"));
        losses.put(
            facts.getOrDefault("topic", ""),
            new RecordLoss(
                count.applyAsLong("stored"),
                count.applyAsLong("deleted"),
                count.applyAsLong("compacted"),
                count.applyAsLong("unknownPartitions")));
      }
    }
    return losses;
  }

  /** Returns the facts that {@link #byTopic} reads, as names and values in turn. */
  public List<Object> facts(String topic) {
    return List.of(
        "topic",
        topic,
        "stored",
        stored,
        "deleted",
        deleted,
        "compacted",
        compacted,
        "unknownPartitions",
        unknownPartitions);
  }

  public RecordLoss plus(RecordLoss other) {
    return new RecordLoss(
        stored + other.stored,
        deleted + other.deleted,
        compacted + other.compacted,
        unknownPartitions + other.unknownPartitions);
  }

  /** Returns whether records may be lost. */
  public boolean isPossible() {
    return deleted > 0 || compacted > 0 || unknownPartitions > 0;
  }
}
