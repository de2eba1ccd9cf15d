package io.dure.group.streams;

import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The inputs and outputs of a decision about one group.
 *
 * @param records adds a record to the decision and applies it immediately
 * @param checks schedules a check of the group no later than the given time
 */
public record StreamsContext(
    StreamsSettings settings,
    ClusterImage image,
    MemoryBudget memory,
    long nowMs,
    long wallMs,
    Consumer<StreamsRecord> records,
    LongConsumer checks) {
  void store(StreamsRecord record) {
    records.accept(record);
  }
}
