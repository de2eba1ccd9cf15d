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
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decodes records with the schemas of the built-in registry, or of one that has Confluent's REST
 * API. It fetches one schema at a time; records with cached schemas do not wait for that.
 *
 * <p>The built-in registry is used without being configured, so data whose ID it does not have is
 * plain. Thread-safe.
 *
 * <p>If the built-in registry is unavailable before its first response, all data is plain. If no
 * URL of another registry responds, the failure is remembered for all schemas that are not cached.
 */
public final class RegistryDecoder implements SchemaDecoder {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Empty if the endpoints are used. */
  private final Optional<BuiltInRegistry> builtIn;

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
    this.builtIn = Optional.empty();
    this.endpoints =
        Arrays.stream(settings.urls().split(",", -1))
            .map(url -> new RegistryEndpoint(url.strip(), settings))
            .toList();
    this.hint = settings.warning().map(warning -> " (" + warning + ")").orElse("");
    this.timeout = timeout;
    this.cache = new SchemaCache(clockNs);
  }

  /** Creates a decoder without sending a request or loading a library. */
  public RegistryDecoder(BuiltInRegistry registry) {
    this(registry, new SchemaCache(System::nanoTime));
  }

  RegistryDecoder(BuiltInRegistry registry, SchemaCache cache) {
    this.builtIn = Optional.of(registry);
    this.endpoints = List.of();
    this.hint = "";
    this.timeout = TIMEOUT;
    this.cache = cache;
  }

  /** Returns a factory of decoders for several users, whose caches have one limit together. */
  public static Function<BuiltInRegistry, RegistryDecoder> sharingLimits() {
    var first = new SchemaCache(System::nanoTime);
    return registry -> new RegistryDecoder(registry, first.sibling());
  }

  @Override
  public Result decode(
      RecordPart part, byte @Nullable [] data, HeaderLookup headers, long maxHeapBytes) {
    Optional<SchemaId> schemaId = SchemaId.of(part, data, headers);
    if (data == null || schemaId.isEmpty()) {
      return new Plain();
    }
    SchemaId id = schemaId.get();
    var plain = new Plain(builtIn.isPresent());
    if (builtIn.isPresent() && !id.isConfluent()) {
      return plain;
    }
    boolean mayBeNumber = id.mayBeNumber(data.length);
    SchemaCache.Entry entry;
    try {
      // Binary keys must not suppress the lookup of a real schema, whose data would then be plain.
      entry = entry(id, builtIn.isEmpty() || id.isDoubtful(data.length));
    } catch (DecodingException e) {
      boolean isPlain =
          switch (e) {
            case DecodingException.NotRegistered _ -> mayBeNumber || builtIn.isPresent();
            case DecodingException.Denied _ -> mayBeNumber;
            default -> false;
          };
      return isPlain
          ? plain
          : new Undecodable(
              id.number(), e.reason() + id.guid().map(it -> " (GUID " + it + ")").orElse(""));
    }
    try {
      var payload = new Payload(part, data, id.prefixBytes(), headers);
      RecordSchema.Text text = entry.schema().decode(payload, maxHeapBytes);
      return new Decoded(entry.id(), entry.format(), text.json(), text.types());
    } catch (DecodingException e) {
      return mayBeNumber ? plain : new Undecodable(entry.id(), e.reason());
    }
  }

  /**
   * Returns the schema ID of the latest version of a subject. In the built-in registry, the name of
   * a topic stands for its subject, even if another subject has that name.
   */
  int latest(String name, RecordPart part) throws IOException, DecodingException {
    if (builtIn.isEmpty()) {
      return SchemaFetch.fetch(endpoints, timeout, fetch -> fetch.latest(name));
    }
    BuiltInRegistry registry = builtIn.get();
    Optional<Integer> ofTopic =
        name.endsWith("-key") || name.endsWith("-value")
            ? Optional.empty()
            : registry.latest(name + "-" + part.label);
    return ofTopic.or(() -> registry.latest(name)).orElseThrow(() -> missing("subject"));
  }

  /**
   * @param has tests whether an ID is that of a version. It accepts any ID of another registry
   */
  record Subject(int latestId, Predicate<SchemaId> has) {}

  /** Returns empty if the subject does not exist. */
  Optional<Subject> subject(String name) throws IOException, DecodingException {
    if (builtIn.isPresent()) {
      SubjectVersions versions = builtIn.get().versions(name);
      return Optional.of(versions)
          .filter(SubjectVersions::exists)
          .map(it -> new Subject(it.latestId(), id -> it.find(id).isPresent()));
    }
    try {
      return Optional.of(
          new Subject(SchemaFetch.fetch(endpoints, timeout, it -> it.latest(name)), _ -> true));
    } catch (DecodingException.NotRegistered _) {
      return Optional.empty();
    }
  }

  /**
   * Returns a schema by its ID. May block.
   *
   * @throws IllegalArgumentException with a message for the user if it cannot be read
   */
  public RegisteredSchema schema(int id) {
    try {
      return new RegisteredSchema(
          entry(new SchemaId(SchemaId.Kind.CONTENT, id, SchemaId.SHORT_PREFIX)));
    } catch (DecodingException e) {
      throw new IllegalArgumentException("cannot read schema " + id + ": " + e.reason(), e);
    }
  }

  /** Returns whether the registry is known to lack an ID. May block. */
  public boolean lacks(SchemaId id) {
    try {
      var _ = entry(id);
      return false;
    } catch (DecodingException e) {
      return e instanceof DecodingException.NotRegistered;
    }
  }

  SchemaCache.Entry entry(SchemaId id) throws DecodingException {
    return entry(id, builtIn.isEmpty());
  }

  private SchemaCache.Entry entry(SchemaId id, boolean isLimited) throws DecodingException {
    Optional<SchemaCache.Entry> cached = cache.get(id, isLimited);
    return cached.isPresent() ? cached.get() : fetchInTurn(id, isLimited);
  }

  private SchemaCache.Entry fetchInTurn(SchemaId id, boolean isLimited) throws DecodingException {
    try {
      if (!fetching.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new DecodingException("the schema registry did not respond in time");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DecodingException("the request to the schema registry was interrupted");
    }
    try {
      Optional<SchemaCache.Entry> cached = cache.get(id, isLimited);
      return cached.isPresent() ? cached.get() : fetch(id);
    } finally {
      fetching.unlock();
    }
  }

  private SchemaCache.Entry fetch(SchemaId id) throws DecodingException {
    try {
      SchemaCache.Entry entry =
          builtIn.isPresent()
              ? entryOf(builtIn.get().schema(id))
              : SchemaFetch.fetch(endpoints, timeout, fetch -> fetch.schema(id));
      cache.put(id, entry);
      return entry;
    } catch (DecodingException e) {
      var failure =
          e instanceof DecodingException.NotRegistered || hint.isEmpty()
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

  private SchemaCache.Entry entryOf(BuiltInRegistry.Lookup lookup)
      throws IOException, DecodingException {
    return switch (lookup) {
      case BuiltInRegistry.Found it ->
          SchemaCache.Entry.of(it.id(), new SchemaSource(it.format(), it.text(), it.references()));
      case BuiltInRegistry.Failed it when it.affectsAll() -> throw new IOException(it.reason());
      case BuiltInRegistry.Failed it -> throw new DecodingException(it.reason());
      case BuiltInRegistry.Denied _ -> throw new DecodingException.Denied();
      case BuiltInRegistry.Missing(boolean affectsAll) -> {
        if (affectsAll) {
          cache.putOutage(missing("schema"));
        }
        throw missing("schema");
      }
    };
  }

  private static DecodingException missing(String what) {
    return new DecodingException.NotRegistered("the cluster's registry does not have this " + what);
  }
}
