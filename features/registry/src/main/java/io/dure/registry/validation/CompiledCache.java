package io.dure.registry.validation;

import io.dure.contract.RecordRule;
import io.dure.schema.RegisteredSchema;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * The most recently used schemas, by their GUID, and rules, by their text. Both keys identify the
 * content, so no entry becomes outdated. Thread-safe.
 */
final class CompiledCache {
  private record Entry(Object value, long heapBytes) {}

  private final long maxHeapBytes;
  private final SequencedMap<Object, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private long heapBytes;

  CompiledCache(long maxHeapBytes) {
    this.maxHeapBytes = maxHeapBytes;
  }

  Optional<RegisteredSchema> schema(UUID guid) {
    return get(guid).map(RegisteredSchema.class::cast);
  }

  void put(UUID guid, RegisteredSchema schema) {
    put(guid, schema, schema.heapBytes());
  }

  /** See {@link RecordRule#compile}. */
  RecordRule rule(String text) {
    return get(text)
        .map(RecordRule.class::cast)
        .orElseGet(() -> {
          RecordRule rule = RecordRule.compile(text);
          put(text, rule, rule.condition().heapBytes());
          return rule;
        });
  }

  private synchronized Optional<Object> get(Object key) {
    return Optional.ofNullable(entries.get(key)).map(Entry::value);
  }

  private synchronized void put(Object key, Object value, long bytes) {
    Entry replaced = entries.put(key, new Entry(value, bytes));
    heapBytes += bytes - (replaced == null ? 0 : replaced.heapBytes());
    while (heapBytes > maxHeapBytes && entries.size() > 1) {
      heapBytes -= entries.pollFirstEntry().getValue().heapBytes();
    }
  }
}
