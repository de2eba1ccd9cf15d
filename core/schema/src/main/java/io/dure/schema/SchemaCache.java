package io.dure.schema;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * The most recently used schemas, and recent failures. The schema of an ID never changes, so only
 * failures expire. Thread-safe.
 */
final class SchemaCache {
  static final int MAX_SCHEMAS = 256;

  /** Limits the requests caused by binary data that only resembles schema IDs. */
  static final int MAX_FAILURES = 100;

  static final Duration FAILURE_LIFETIME = Duration.ofSeconds(5);
  private static final long MAX_CHARS = 8L << 20;

  /** A parsed schema with its format and the size of its source. */
  record Entry(String format, RecordSchema schema, long chars) {}

  private record Failure(DecodingException cause, long atNs) {}

  private final LongSupplier clockNs;
  private final SequencedMap<SchemaId, Entry> schemas = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<SchemaId, Failure> failures = new LinkedHashMap<>();
  private Optional<Failure> outage = Optional.empty();
  private long chars;

  SchemaCache(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  /**
   * Returns the schema, or empty if it should be fetched.
   *
   * @throws DecodingException if a recent failure rules out another request
   */
  synchronized Optional<Entry> get(SchemaId id) throws DecodingException {
    Entry entry = schemas.get(id);
    if (entry != null) {
      return Optional.of(entry);
    }
    failures.values().removeIf(this::isExpired);
    outage = outage.filter(failure -> !isExpired(failure));
    Optional<Failure> recent = Optional.ofNullable(failures.get(id)).or(() -> outage);
    if (recent.isPresent()) {
      throw recent.get().cause();
    }
    if (failures.size() >= MAX_FAILURES) {
      throw new DecodingException.NotRegistered(
          "the schema was not requested because too many lookups failed");
    }
    return Optional.empty();
  }

  synchronized void put(SchemaId id, Entry entry) {
    schemas.put(id, entry);
    chars += entry.chars();
    while (schemas.size() > MAX_SCHEMAS || chars > MAX_CHARS) {
      chars -= schemas.pollFirstEntry().getValue().chars();
    }
  }

  synchronized void putFailure(SchemaId id, DecodingException cause) {
    failures.put(id, new Failure(cause, clockNs.getAsLong()));
  }

  /** Records a failure that applies to all schemas that are not cached. */
  synchronized void putOutage(DecodingException cause) {
    outage = Optional.of(new Failure(cause, clockNs.getAsLong()));
  }

  private boolean isExpired(Failure failure) {
    return clockNs.getAsLong() - failure.atNs() >= FAILURE_LIFETIME.toNanos();
  }
}
