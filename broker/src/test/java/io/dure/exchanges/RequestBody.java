package io.dure.exchanges;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dure.exchanges.RequestFile.Written;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Builds a request from the JSON fields in a {@link RequestFile}. Kafka's converters require every
 * field, so the others get their default values.
 */
final class RequestBody {
  /** The timestamp of all records, which the file gives as a list of values. */
  private static final long WRITTEN_AT = 1_700_000_000_000L;

  private final int version;
  private final boolean inSeveralVersions;
  private final EarlierAnswers earlier;

  private RequestBody(int version, boolean inSeveralVersions, EarlierAnswers earlier) {
    this.version = version;
    this.inSeveralVersions = inSeveralVersions;
    this.earlier = earlier;
  }

  /**
   * Returns the request in one version. If the request is sent in several versions, fields that
   * this one does not have are left out.
   *
   * @throws IllegalArgumentException if there is no such version or field, or a value has the wrong
   *     type
   */
  static ApiMessage of(Written request, int version, EarlierAnswers earlier) {
    ApiMessage empty = request.api().messageType.newRequest();
    if (version < empty.lowestSupportedVersion() || version > empty.highestSupportedVersion()) {
      throw new IllegalArgumentException(
          "there is no v%d, only v%d to v%d"
              .formatted(version, empty.lowestSupportedVersion(), empty.highestSupportedVersion()));
    }
    var body = new RequestBody(version, request.versions().size() > 1, earlier);
    return MessageJson.read(empty.getClass(), body.complete(empty, request.body()), version);
  }

  private ObjectNode complete(Message empty, JsonNode given) {
    var whole = (ObjectNode) MessageJson.write(empty, version);
    List<String> known = fieldsOf(empty);
    for (Map.Entry<String, JsonNode> each : given.properties()) {
      String name = each.getKey();
      Type type = typeOf(empty, name);
      if (known.contains(plain(name))) {
        JsonNode value = value(type, each.getValue());
        if (!value.isMissingNode()) {
          whole.set(name, value);
        }
      } else if (!inSeveralVersions) {
        throw new IllegalArgumentException("v" + version + " has no field " + name);
      }
    }
    return whole;
  }

  private static Type typeOf(Message message, String field) {
    try {
      return message.getClass().getDeclaredField(field).getGenericType();
    } catch (NoSuchFieldException e) {
      List<String> fields =
          Arrays.stream(message.getClass().getDeclaredFields())
              .map(java.lang.reflect.Field::getName)
              .filter(name -> Character.isLowerCase(name.charAt(0)))
              .toList();
      throw new IllegalArgumentException("there is no field " + field + " among " + fields, e);
    }
  }

  /** The fields of this version, in the form of {@link #plain}. */
  private List<String> fieldsOf(Message message) {
    var fields = new ArrayList<String>();
    try {
      Schema schema = ((Schema[]) message.getClass().getField("SCHEMAS").get(null))[version];
      for (BoundField field : schema.fields()) {
        if (field.def.type instanceof TaggedFields tagged) {
          tagged.fields().values().forEach(each -> fields.add(plain(each.name)));
        } else {
          fields.add(plain(field.def.name));
        }
      }
      return fields;
    } catch (ReflectiveOperationException e) {
      throw new AssertionError("Kafka's messages are built otherwise than they were", e);
    }
  }

  /** Schemas have names like group_id, messages like groupId. */
  private static String plain(String name) {
    return name.replace("_", "").toLowerCase(Locale.ROOT);
  }

  private JsonNode value(Type type, JsonNode given) {
    if (EarlierAnswers.isReference(given)) {
      return earlier.get(given);
    }
    if (given.isArray() && type == BaseRecords.class) {
      return records(given);
    }
    if (given.isArray()) {
      Type element = elementOf(type);
      ArrayNode all = JsonNodeFactory.instance.arrayNode();
      given.forEach(each -> {
        JsonNode value = value(element, each);
        if (!value.isMissingNode()) {
          all.add(value);
        }
      });
      return all;
    }
    if (given.isObject() && type instanceof Class<?> part && Message.class.isAssignableFrom(part)) {
      return complete(empty(part), given);
    }
    return given;
  }

  /** Returns the element type of a List, or of a class that extends a collection. */
  private static Type elementOf(Type type) {
    Type list = type instanceof Class<?> collection ? collection.getGenericSuperclass() : type;
    return list instanceof ParameterizedType of ? of.getActualTypeArguments()[0] : Object.class;
  }

  private static Message empty(Class<?> part) {
    try {
      return (Message) part.getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new AssertionError("Kafka's messages are built otherwise than they were", e);
    }
  }

  /** Returns one uncompressed batch of records without keys. */
  private static JsonNode records(JsonNode values) {
    var records = new ArrayList<SimpleRecord>();
    values.forEach(value ->
        records.add(new SimpleRecord(WRITTEN_AT, value.asText().getBytes(StandardCharsets.UTF_8))));
    ByteBuffer batch =
        MemoryRecords.withRecords(Compression.NONE, records.toArray(SimpleRecord[]::new)).buffer();
    byte[] bytes = new byte[batch.remaining()];
    batch.duplicate().get(bytes);
    return BinaryNode.valueOf(bytes);
  }
}
