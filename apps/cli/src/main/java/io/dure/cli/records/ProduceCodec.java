package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dure.config.TopicKeys;
import io.dure.schema.DeclaredType;
import io.dure.schema.ExactJson;
import io.dure.schema.ProtoMessage;
import io.dure.schema.RegistryDecoder;
import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaEncoder;
import io.dure.schema.SchemaId;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.TopicEncoder;
import io.dure.text.DataType;
import io.dure.text.TextInput;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the keys or the values of {@code dure produce} to bytes. Input that cannot be converted
 * causes an {@link IllegalArgumentException} with a message for the user.
 */
final class ProduceCodec {
  private static final String SET_REGISTRY = "add --schema-registry or set schema.registry.url";

  /** Finds the index of an array in a JSON Pointer. */
  private static final Pattern ELEMENT = Pattern.compile("/\\d+(/|$)");

  final RecordPart part;
  private final DataType type;
  private final Optional<SchemaEncoder> schema;
  private final Optional<ProtoMessage> proto;
  private final Supplier<SchemaDecoder> registry;
  private final Consumer<String> warnings;
  private final boolean namesMessage;

  /** The encoder of the topic's subject, unless an option determines the encoding. */
  private final Supplier<Optional<TopicEncoder>> ofTopic;

  /**
   * @param topic the topic whose subject applies; empty for {@code --raw}
   */
  ProduceCodec(
      RecordPart part,
      DataType type,
      Optional<String> schemaName,
      ProtoOptions protos,
      Optional<String> topic,
      Supplier<SchemaDecoder> registry,
      Consumer<String> warnings) {
    this.part = part;
    this.type = type;
    this.registry = registry;
    this.warnings = warnings;
    this.namesMessage = schemaName.filter(it -> it.contains("#")).isPresent();
    if (schemaName.isPresent() && type != DataType.STRING) {
      throw new IllegalArgumentException(
          "use only one of --%1$s-type and --%1$s-schema".formatted(part.label));
    }
    proto = protos.load(part, schemaName.isPresent() || type != DataType.STRING);
    schema =
        schemaName.map(name -> {
          if (registry.get() instanceof RegistryDecoder decoder) {
            return SchemaEncoder.named(decoder, part, name);
          }
          throw new IllegalArgumentException(
              "--%s-schema requires a registry; %s".formatted(part.label, SET_REGISTRY));
        });
    ofTopic =
        Once.of(() ->
            topic
                .filter(_ -> !converts())
                .flatMap(it -> withAdvice(() -> TopicEncoder.of(registry.get(), it, part))));
  }

  private static <T> T withAdvice(Supplier<T> encoding) {
    try {
      return encoding.get();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          e.getMessage() + " (--raw writes records without the topic's schema)", e);
    }
  }

  /** Returns whether the data is encoded, by an option or with the topic's schema. */
  boolean encodes() {
    return converts() || ofTopic.get().isPresent();
  }

  private Optional<SchemaEncoder> encoder() {
    return schema
        .or(() -> proto.map(ProtoMessage::encoder))
        .or(() -> ofTopic.get().map(TopicEncoder::latest));
  }

  /** Returns the type of the JSON that is encoded; empty without a schema. */
  Optional<DeclaredType> declaredType() {
    return encoder().map(SchemaEncoder::type);
  }

  byte[] fromValue(JsonNode json) {
    Optional<SchemaEncoder> encoder = encoder();
    return encoder.isPresent() ? encoder.get().encode(json) : fromText(ExactJson.utf8(json));
  }

  /** Converts the text of a cell, which has no quotes if the schema's type is a string. */
  byte[] fromString(String text) {
    return declaredType().filter(it -> it.kind() == DeclaredType.Kind.TEXT).isPresent()
        ? fromValue(TextNode.valueOf(text))
        : fromText(text.getBytes(UTF_8));
  }

  /** Converts the field of a value that becomes the key. */
  byte[] fromField(JsonNode field, String name) {
    return fromString(new String(ExactJson.key(field, name), UTF_8));
  }

  /** Returns whether an option gives the data another encoding than that of the input. */
  boolean converts() {
    return schema.isPresent() || proto.isPresent() || type != DataType.STRING;
  }

  byte[] fromText(byte[] text) {
    return fromText(text, HeaderLookup.NONE);
  }

  private byte[] forTopic(byte[] data, HeaderLookup headers) {
    Optional<TopicEncoder> encoder = ofTopic.get();
    return encoder.isEmpty() ? data : withAdvice(() -> encoder.get().encode(data, headers));
  }

  private byte[] fromText(byte[] text, HeaderLookup headers) {
    try {
      return converts()
          ? fromText(UTF_8.newDecoder().decode(ByteBuffer.wrap(text)).toString())
          : forTopic(text, headers);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(TextInput.NOT_UTF_8, e);
    }
  }

  private byte[] fromText(String text) {
    if (proto.isPresent()) {
      return proto.get().encode(text);
    }
    return schema.isPresent() ? schema.get().encode(text) : typed(text);
  }

  private byte[] typed(String text) {
    byte[] bytes = type.parse(text);
    if (type == DataType.DOUBLE) {
      ExactJson.requireDouble(text.strip());
    }
    return bytes;
  }

  /** Rejects changes to the fields that {@code consume} derives from the others. */
  private void requireUnchanged(JsonNode typed, JsonNode payload, byte[] bytes) {
    if (typed.isValueNode()
        && Arrays.stream(DataType.values())
            .noneMatch(it -> it.format(bytes).equals(Optional.of(typed.asText())))) {
      throw new IllegalArgumentException(
          "\"%1$sText\" was changed; add --%1$s-type to encode it".formatted(part.label));
    }
    if (payload.isTextual() && !new String(bytes, UTF_8).contains(payload.asText())) {
      throw new IllegalArgumentException(
          "\"%1$sPayload\" differs from the %1$s and is not written; remove it"
              .formatted(part.label));
    }
  }

  /**
   * Rejects exported data that this registry decodes differently, so that its ID means another
   * schema here. An ID that the registry lacks means nothing here, and is copied.
   *
   * @param checksum that of the JSON which the export has decoded; empty if it has none
   */
  private void requireSameMeaning(
      String checksum, SchemaId id, byte @Nullable [] bytes, HeaderLookup headers) {
    if (checksum.isEmpty() || id.guid().isPresent()) {
      return;
    }
    SchemaDecoder decoder = registry.get();
    switch (decoder.decode(part, bytes, headers)) {
      case SchemaDecoder.Decoded it when !checksum.equals(ExactJson.checksum(it.json())) ->
          throw otherMeaning(
              "the ID %d means another schema in this registry".formatted(id.number()));
      case SchemaDecoder.Undecodable it
          when !(decoder instanceof RegistryDecoder known && known.lacks(id)) ->
          throw otherMeaning(
              "the ID %d may mean another schema in this registry: %s"
                  .formatted(id.number(), it.reason()));
      case SchemaDecoder.Decoded _ -> {}
      default -> {
        if (decoder instanceof RegistryDecoder known && known.lacks(id)) {
          warnings.accept(
              ("this registry lacks schema %2$d, so it cannot decode such a %1$s; to prevent that,"
                      + " register the schema and add --%1$s-schema")
                  .formatted(part.label, id.number()));
        }
      }
    }
  }

  /** Rejects data that the export did not decode because it belongs to another registry. */
  private void requireNoNewMeaning(JsonNode about, byte @Nullable [] bytes, HeaderLookup headers) {
    if (about.path("error").asText().contains(TopicKeys.REGISTRY_ID.key())
        && registry.get().decode(part, bytes, headers) instanceof SchemaDecoder.Decoded it) {
      throw new IllegalArgumentException(
          ("the %1$s was written with another registry, but this topic would decode it with schema"
                  + " %2$d; export it with --schema-registry and add --%1$s-schema, or remove"
                  + " \"%1$sSchema\" to copy it")
              .formatted(part.label, it.schemaId()));
    }
  }

  /** Returns the types that an export states, so that another schema ID does not change them. */
  private Map<String, String> types(JsonNode about, boolean isUnchanged) {
    var types = new HashMap<String, String>();
    if (!namesMessage) {
      about
          .path("types")
          .properties()
          .forEach(it -> types.put(it.getKey(), it.getValue().asText()));
    }
    if (!isUnchanged && types.keySet().stream().anyMatch(ELEMENT.asPredicate())) {
      throw new IllegalArgumentException(
          ("\"%1$sDecoded\" was changed, so \"types\" in \"%1$sSchema\" may name other elements; remove"
                  + " it, and name the types of the unions in the %1$s")
              .formatted(part.label));
    }
    return types;
  }

  private IllegalArgumentException otherMeaning(String reason) {
    return new IllegalArgumentException(
        "%2$s; add --%1$s-schema to encode \"%1$sDecoded\" again, or remove it to copy the bytes"
            .formatted(part.label, reason));
  }

  /** Converts the fields of a JSON record that describe this part. */
  byte @Nullable [] fromJson(JsonNode record, HeaderLookup headers) {
    byte[] bytes = convert(record, headers);
    return bytes == null || !record.has(part.label + "Decoded") ? bytes : forTopic(bytes, headers);
  }

  private byte @Nullable [] convert(JsonNode record, HeaderLookup headers) {
    String name = part.label + "Decoded";
    JsonNode decoded = record.path(name);
    byte[] bytes = ProduceJson.bytes(record, part.label);
    JsonNode typed = record.path(part.label + "Text");
    if (typed.isValueNode() && converts()) {
      return fromText(ExactJson.text(typed));
    }
    byte[] shown = decoded.isMissingNode() ? bytes : ExactJson.text(decoded).getBytes(UTF_8);
    requireUnchanged(
        typed, record.path(part.label + "Payload"), shown == null ? new byte[0] : shown);
    if (decoded.isMissingNode()) {
      if (converts() && record.hasNonNull(part.label + "Base64")) {
        throw new IllegalArgumentException(
            "\"%1$sBase64\" is already encoded; remove --%1$s-type, --%1$s-schema and --%1$s-proto"
                .formatted(part.label));
      }
      requireNoNewMeaning(record.path(part.label + "Schema"), bytes, headers);
      return bytes == null ? null : fromText(bytes, headers);
    }
    JsonNode about = record.path(part.label + "Schema");
    // The checksum makes a schema unnecessary for copying records.
    String checksum = about.path("checksum").asText();
    boolean isUnchanged = checksum.equals(ExactJson.checksum(decoded));
    boolean isFromFile = about.has("format") && !about.has("id");
    if (proto.isPresent()) {
      return isFromFile && isUnchanged
          ? bytes
          : proto.get().replace(isFromFile && bytes != null ? bytes : new byte[0], decoded);
    }
    if (converts()) {
      return schema.isPresent()
          ? schema.get().encode(decoded, types(about, isUnchanged))
          : typed(ExactJson.text(decoded));
    }
    if (isFromFile) {
      if (isUnchanged) {
        return bytes;
      }
      throw new IllegalArgumentException(
          "\"%s\" was changed; add --%s-proto to encode it".formatted(name, part.label));
    }
    Optional<SchemaId> stored = SchemaId.of(part, bytes, headers);
    int id = about.path("id").asInt(stored.map(SchemaId::number).orElse(0));
    if (stored.filter(it -> it.guid().isPresent() || it.number() == id).isEmpty()) {
      throw new IllegalArgumentException(
          "\"%1$s\" does not have the schema of \"%2$s\"; add --%1$s-schema, or remove \"%2$s\""
              .formatted(part.label, name));
    }
    requireSameMeaning(checksum, stored.orElseThrow(), bytes, headers);
    if (isUnchanged) {
      return bytes;
    }
    Optional<SchemaEncoder> original = SchemaEncoder.like(registry.get(), part, bytes, headers);
    if (original.isPresent()) {
      return original.get().encode(decoded);
    }
    if (!checksum.isEmpty()) {
      throw new IllegalArgumentException(
          "\"%s\" was changed, and encoding it requires schema %d; %s"
              .formatted(name, id, SET_REGISTRY));
    }
    warnings.accept("\"%s\" is ignored; to apply changes to it, %s".formatted(name, SET_REGISTRY));
    return bytes;
  }
}
