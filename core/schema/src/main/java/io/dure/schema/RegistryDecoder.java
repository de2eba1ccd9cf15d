package io.dure.schema;

import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes records with the schemas of a registry that has Confluent's REST API. It fetches one
 * schema at a time; records with cached schemas do not wait for that. Thread-safe.
 */
public final class RegistryDecoder implements SchemaDecoder {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final List<RegistryEndpoint> endpoints;

  /** Appended to the reason for a failed lookup, which an unsupported setting may have caused. */
  private final String hint;

  private final Duration timeout;
  private final SchemaCache cache;
  private final ReentrantLock fetching = new ReentrantLock();

  /**
   * Creates a decoder without sending a request or loading a library.
   *
   * @throws IllegalArgumentException with a message for the user if a URL is malformed
   */
  public RegistryDecoder(RegistrySettings settings) {
    this(settings, TIMEOUT, System::nanoTime);
  }

  RegistryDecoder(RegistrySettings settings, Duration timeout, LongSupplier clockNs) {
    this.endpoints =
        Arrays.stream(settings.urls().split(",", -1))
            .map(url -> new RegistryEndpoint(url.strip(), settings))
            .toList();
    this.hint = settings.warning().map(warning -> " (" + warning + ")").orElse("");
    this.timeout = timeout;
    this.cache = new SchemaCache(clockNs);
  }

  @Override
  public Result decode(
      RecordPart part, byte @Nullable [] data, HeaderLookup headers, long maxHeapBytes) {
    Optional<SchemaId> schemaId = SchemaId.of(part, data, headers);
    if (data == null || schemaId.isEmpty()) {
      return new Plain();
    }
    SchemaId id = schemaId.get();
    boolean mayBeNumber = id.mayBeNumber(data.length);
    SchemaCache.Entry entry;
    try {
      entry = entry(id);
    } catch (DecodingException e) {
      return mayBeNumber && e instanceof DecodingException.NotRegistered
          ? new Plain()
          : new Undecodable(id.number(), e.reason());
    }
    String reason;
    try {
      var output = new JsonOutput(data.length, maxHeapBytes);
      entry.schema().decode(new Payload(part, data, id.prefixBytes(), headers), output);
      return new Decoded(id.number(), entry.format(), output.finish());
    } catch (DecodingException e) {
      reason = e.reason();
    } catch (IOException | RuntimeException malformed) {
      // The libraries report some malformed data with unchecked exceptions.
      reason = DecodingException.of("the data does not match the schema", malformed).reason();
    }
    return mayBeNumber ? new Plain() : new Undecodable(id.number(), reason);
  }

  /** Returns the schema ID of the latest version of a subject. */
  int latest(String subject) throws IOException, DecodingException {
    return SchemaFetch.fetch(endpoints, timeout, fetch -> fetch.latest(subject));
  }

  SchemaCache.Entry entry(SchemaId id) throws DecodingException {
    Optional<SchemaCache.Entry> cached = cache.get(id);
    return cached.isPresent() ? cached.get() : fetchInTurn(id);
  }

  private SchemaCache.Entry fetchInTurn(SchemaId id) throws DecodingException {
    try {
      if (!fetching.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new DecodingException("the schema registry did not respond in time");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DecodingException("the request to the schema registry was interrupted");
    }
    try {
      Optional<SchemaCache.Entry> cached = cache.get(id);
      return cached.isPresent() ? cached.get() : fetch(id);
    } finally {
      fetching.unlock();
    }
  }

  private SchemaCache.Entry fetch(SchemaId id) throws DecodingException {
    try {
      SchemaSource source = SchemaFetch.fetch(endpoints, timeout, fetch -> fetch.schema(id));
      var entry = new SchemaCache.Entry(source.format(), source.parse(), source.chars());
      cache.put(id, entry);
      return entry;
    } catch (DecodingException e) {
      var failure =
          e instanceof DecodingException.NotRegistered
              ? e
              : new DecodingException(e.reason() + hint);
      cache.putFailure(id, failure);
      throw failure;
    } catch (IOException unavailable) {
      var failure = new DecodingException(unavailable.getMessage() + hint);
      if (!Thread.currentThread().isInterrupted()) {
        cache.putOutage(failure);
      }
      throw failure;
    }
  }
}
