package io.dure.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes JSON, in the form that {@link SchemaDecoder} produces, with one schema and in one wire
 * format. All methods throw {@link IllegalArgumentException} with a message for the user, and may
 * block while they fetch a schema.
 */
public final class SchemaEncoder {
  private final int id;
  private final RecordSchema schema;

  /** The data whose schema ID and message type are kept. */
  private final Payload template;

  /** The decoded template, or empty if the template is only a prefix. */
  private final Optional<JsonNode> original;

  interface Step<T> {
    T run() throws IOException, DecodingException;
  }

  private SchemaEncoder(
      int id, RecordSchema schema, Payload template, Optional<JsonNode> original) {
    this.id = id;
    this.schema = schema;
    this.template = template;
    this.original = original;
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
          return new SchemaEncoder(id, schema, template, Optional.empty());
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
    Optional<SchemaId> found = SchemaId.of(part, data, headers);
    if (data == null || found.isEmpty()) {
      return Optional.empty();
    }
    SchemaId id = found.get();
    return attempt(
        "cannot decode the original " + part.label + " with schema " + id.number(),
        () ->
            switch (decoder.decode(part, data, headers, Runtime.getRuntime().maxMemory() / 16)) {
              case SchemaDecoder.Undecodable failed -> throw new DecodingException(failed.reason());
              case SchemaDecoder.Decoded decoded when decoder instanceof RegistryDecoder registry ->
                  Optional.of(
                      new SchemaEncoder(
                          decoded.schemaId(),
                          registry.entry(id).schema(),
                          new Payload(part, data, id.prefixBytes(), headers),
                          Optional.of(ExactJson.MAPPER.readTree(decoded.json()))));
              default -> Optional.empty();
            });
  }

  /** Encodes a value. One that equals the original keeps the original's bytes. */
  public byte[] encode(JsonNode json) {
    if (original.isPresent() && ExactJson.isSame(original.get(), json)) {
      return template.data();
    }
    return attempt(
        "cannot encode the " + template.part().label + " with schema " + id,
        () -> schema.encode(json, template, original.isPresent()));
  }

  /** Encodes JSON text. As in {@link SchemaDecoder.Decoded#text}, a string needs no quotes. */
  public byte[] encode(String text) {
    boolean bare = original.filter(JsonNode::isTextual).isPresent() && !text.startsWith("\"");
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

  static <T> T attempt(String failure, Step<T> step) {
    try {
      return step.run();
    } catch (DecodingException e) {
      throw new IllegalArgumentException(failure + ": " + e.reason(), e);
    } catch (IOException | RuntimeException e) {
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
