package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.budget.WorkBudget;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A parsed schema of the registry, with which records are checked. The work is charged to the
 * current {@link WorkBudget}. Thread-safe.
 */
public final class RegisteredSchema {
  private final int id;
  private final String format;
  private final RecordSchema schema;
  private final long chars;

  RegisteredSchema(SchemaCache.Entry entry) {
    this.id = entry.id();
    this.format = entry.format();
    this.schema = entry.schema();
    this.chars = entry.chars();
  }

  /**
   * @throws IllegalArgumentException with a message for the user if the schema is unusable
   */
  public static RegisteredSchema parse(BuiltInRegistry.Found found) {
    try {
      var source = new SchemaSource(found.format(), found.text(), found.references());
      return new RegisteredSchema(SchemaCache.Entry.of(found.id(), source));
    } catch (DecodingException e) {
      throw new IllegalArgumentException(e.reason(), e);
    }
  }

  /** Returns an estimate of the memory that the schema keeps. */
  public long heapBytes() {
    return 4_000 + 20 * chars;
  }

  /** Returns the types that a record can have. Only Protobuf has several. */
  public List<DeclaredType> types() {
    try {
      return schema.types();
    } catch (DecodingException e) {
      throw new IllegalArgumentException(e.reason(), e);
    }
  }

  /** Returns why the data does not have this schema; empty if it has. */
  public Optional<String> problem(RecordPart part, byte[] data, SchemaId at, HeaderLookup headers) {
    try {
      schema.check(new Payload(part, data, at.prefixBytes(), headers));
      return Optional.empty();
    } catch (DecodingException e) {
      return Optional.of(e.reason());
    } catch (WorkBudget.Exhausted e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      // The libraries report some malformed data and unusable schemas with unchecked exceptions.
      return Optional.of(DecodingException.of("the data cannot be checked", e).reason());
    } catch (StackOverflowError _) {
      return Optional.of("the data or the schema is nested too deeply");
    }
  }

  /** Decodes data that has no {@link #problem}. */
  public SchemaDecoder.Result decode(
      RecordPart part, byte[] data, SchemaId at, HeaderLookup headers) {
    var payload = new Payload(part, data, at.prefixBytes(), headers);
    if (format.equals(SchemaSource.JSON)) {
      return new SchemaDecoder.Decoded(
          id, format, new String(data, payload.start(), payload.length(), UTF_8));
    }
    try {
      var output = new JsonOutput(data.length, false);
      schema.decode(payload, output);
      return new SchemaDecoder.Decoded(id, format, output.finish());
    } catch (DecodingException | IOException e) {
      return new SchemaDecoder.Undecodable(id, String.valueOf(e.getMessage()));
    }
  }
}
