package io.dure.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.budget.WorkBudget;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Encodes JSON, in the form that {@link SchemaDecoder} produces, with one schema and in one wire
 * format. All methods throw {@link IllegalArgumentException} with a message for the user, and may
 * block while they fetch a schema.
 */
public final class SchemaEncoder {
  /** The steps for encoding any value, and those for each of its nodes. */
  private static final long BASE_STEPS = 10_000_000;

  private static final long STEPS_PER_NODE = 100;

  /** The memory of a conversion in a process that does nothing else. */
  static final long ALL_HEAP_BYTES = Runtime.getRuntime().maxMemory() / 2;

  /** Begins the message of each failure. */
  private final String failure;

  private final RecordSchema schema;

  /** The data whose schema ID and message type are kept. */
  private final Payload template;

  /** The decoded template, or empty if the template is only a prefix. */
  private final Optional<Original> original;

  private final long maxHeapBytes;

  private SchemaEncoder(
      String failure,
      RecordSchema schema,
      Payload template,
      Optional<Original> original,
      long maxHeapBytes) {
    this.failure = failure;
    this.schema = schema;
    this.template = template;
    this.original = original;
    this.maxHeapBytes = maxHeapBytes;
  }

  /** Returns an encoder of new values, which get the prefix of the template. */
  static SchemaEncoder of(String failure, RecordSchema schema, Payload template) {
    return new SchemaEncoder(failure, schema, template, Optional.empty(), ALL_HEAP_BYTES);
  }

  /** Returns an encoder of corrections. The original takes its memory from the same limit. */
  static SchemaEncoder replacing(
      String failure, RecordSchema schema, Payload data, long maxHeapBytes) {
    var budget = WorkBudget.of(WorkBudget.SCHEMA_STEPS, maxHeapBytes);
    Original original = attempt(failure, () -> budget.run(() -> Original.read(schema, data)));
    return new SchemaEncoder(
        failure, schema, data, Optional.of(original), maxHeapBytes - budget.heldBytes());
  }

  private static String failure(RecordPart part, int id) {
    return "cannot encode the " + part.label + " with schema " + id;
  }

  /**
   * Returns an encoder for Confluent's wire format.
   *
   * @param name a schema ID, or a subject or a topic for its latest version; may be followed by
   *     {@code #} and the name of a Protobuf message. A number may be preceded by {@code id:} or
   *     {@code subject:}
   */
  public static SchemaEncoder named(RegistryDecoder registry, RecordPart part, String name) {
    String[] names = name.split("#", 2);
    return attempt(
        "cannot use the schema " + name,
        () -> {
          int id = idOf(registry, part, names[0]);
          int start = SchemaId.SHORT_PREFIX;
          RecordSchema schema =
              registry.entry(new SchemaId(SchemaId.Kind.CONTENT, id, start)).schema();
          byte[] selector = schema.selector(names.length == 1 ? "" : names[1]);
          var prefix =
              ByteBuffer.allocate(start + selector.length).putInt(1, id).put(start, selector);
          var template = new Payload(part, prefix.array(), start, HeaderLookup.NONE);
          return of(failure(part, id), schema, template);
        });
  }

  /** A number may be an ID or the name of a subject. A guess could encode with the wrong schema. */
  private static int idOf(RegistryDecoder registry, RecordPart part, String name)
      throws IOException, DecodingException {
    if (name.matches("id:\\d{1,9}")) {
      return Integer.parseInt(name.substring("id:".length()));
    } else if (!name.matches("\\d{1,9}")) {
      return registry.latest(name.replaceFirst("^subject:(?=\\d+$)", ""), part);
    }
    int id = Integer.parseInt(name);
    int ofSubject;
    try {
      ofSubject = registry.latest(name, part);
    } catch (DecodingException _) {
      return id; // the user sees no such subject
    }
    try {
      var _ = registry.entry(new SchemaId(SchemaId.Kind.CONTENT, id, SchemaId.SHORT_PREFIX));
    } catch (DecodingException.NotRegistered _) {
      return ofSubject;
    } catch (DecodingException.Denied _) {
      // The ID exists.
    }
    if (ofSubject != id) {
      throw new DecodingException(
          "it is both a schema ID and the name of a subject or topic; write id:%1$s or subject:%1$s"
              .formatted(name));
    }
    return id;
  }

  /**
   * Returns an encoder with the schema and the wire format of an existing key or value, or empty if
   * that has no schema.
   */
  public static Optional<SchemaEncoder> like(
      SchemaDecoder decoder, RecordPart part, byte @Nullable [] data, HeaderLookup headers) {
    return like(decoder, part, data, headers, ALL_HEAP_BYTES);
  }

  /** Like the other method, for a process that has other uses for its memory. */
  public static Optional<SchemaEncoder> like(
      SchemaDecoder decoder,
      RecordPart part,
      byte @Nullable [] data,
      HeaderLookup headers,
      long maxHeapBytes) {
    Optional<SchemaId> found = SchemaId.of(part, data, headers);
    if (data == null || found.isEmpty()) {
      return Optional.empty();
    }
    SchemaId id = found.get();
    Optional<SchemaCache.Entry> entry =
        attempt(
            "cannot decode the original " + part.label + " with schema " + id.number(),
            () ->
                switch (decoder.decode(part, data, headers, maxHeapBytes)) {
                  case SchemaDecoder.Undecodable failed ->
                      throw new DecodingException(failed.reason());
                  case SchemaDecoder.Decoded _ when decoder instanceof RegistryDecoder registry ->
                      Optional.of(registry.entry(id));
                  default -> Optional.empty();
                });
    var payload = new Payload(part, data, id.prefixBytes(), headers);
    return entry.map(it -> replacing(failure(part, it.id()), it.schema(), payload, maxHeapBytes));
  }

  /** Returns this encoder for a process that has other uses for its memory. */
  SchemaEncoder within(long heapBytes) {
    return new SchemaEncoder(failure, schema, template, original, heapBytes);
  }

  /** Returns the type of the values that this encoder accepts. */
  public DeclaredType type() {
    return attempt(failure, () -> schema.type(template));
  }

  /** Encodes a value. One that equals the original keeps the original's bytes. */
  public byte[] encode(JsonNode json) {
    return encode(json, Map.of());
  }

  /**
   * Encodes a value that was decoded with another schema.
   *
   * @param types see {@link SchemaDecoder.Decoded}. Only for an encoder that is {@link #named}
   */
  public byte[] encode(JsonNode json, Map<String, String> types) {
    if (original.isPresent() && ExactJson.isSame(original.get().json(), json)) {
      return template.data();
    }
    return attempt(
        failure,
        () -> {
          var budget = WorkBudget.of(BASE_STEPS + STEPS_PER_NODE * size(json, 0), maxHeapBytes);
          return budget.run(() -> {
            if (original.isPresent()) {
              original.get().requireKeptBy(json);
            }
            return schema.encode(new JsonInput(json, types), template, original);
          });
        });
  }

  /** Returns the number of nodes, in which a long string counts as several. */
  private static long size(JsonNode json, int depth) throws DecodingException {
    RecordSchema.checkDepth(depth);
    long size = 1L + (json.isTextual() ? json.asText().length() / 16 : 0);
    for (JsonNode child : json) {
      size += size(child, depth + 1);
    }
    return size;
  }

  /** Encodes JSON text. As in {@link SchemaDecoder.Decoded#text}, a string needs no quotes. */
  public byte[] encode(String text) {
    boolean bare =
        original.filter(it -> it.json().isTextual()).isPresent() && !text.startsWith("\"");
    try {
      return encode(bare ? TextNode.valueOf(text) : ExactJson.parse(text));
    } catch (IllegalArgumentException asJson) {
      if (bare || text.stripLeading().matches("(?s)[{\\[\"].*")) {
        throw asJson;
      }
      try {
        return encode(TextNode.valueOf(text));
      } catch (IllegalArgumentException asString) {
        throw asJson.getCause() instanceof JsonProcessingException ? asString : asJson;
      }
    }
  }

  static <T> T attempt(String failure, Callable<T> step) {
    try {
      return step.call();
    } catch (DecodingException e) {
      throw new IllegalArgumentException(failure + ": " + e.reason(), e);
    } catch (Exception e) {
      // The validator wraps the reason for which a reference or a pattern is unusable.
      Exception reason =
          switch (e.getCause()) {
            case FileNotFoundException uri ->
                new IOException(uri.getMessage() + " is not a registered reference", uri);
            case IllegalArgumentException cause -> cause;
            case null, default -> e;
          };
      throw new IllegalArgumentException(DecodingException.of(failure, reason).reason(), e);
    } catch (StackOverflowError e) {
      throw new IllegalArgumentException(failure + ": the schema is nested too deeply", e);
    }
  }
}
