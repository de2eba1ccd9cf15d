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
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Builds a request from the JSON fields in a {@link RequestFile}. Kafka's converters require every
 * field, so omitted fields are set to their default values.
 */
final class RequestBody {
  /** The timestamp of all records. The file specifies only their values. */
  private static final long WRITTEN_AT = 1_700_000_000_000L;

  private final int version;
  private final boolean inSeveralVersions;
  private final EarlierResponses earlier;

  private RequestBody(int version, boolean inSeveralVersions, EarlierResponses earlier) {
    this.version = version;
    this.inSeveralVersions = inSeveralVersions;
    this.earlier = earlier;
  }

  /**
   * Returns the request in the given version. If the request is sent in several versions, fields
   * that this version lacks are omitted.
   *
   * @throws IllegalArgumentException if the version or a field does not exist, or a value has the
   *     wrong type
   */
  static ApiMessage of(Written request, int version, EarlierResponses earlier) {
    ApiMessage empty = request.api().messageType.newRequest();
    if (version < empty.lowestSupportedVersion() || version > empty.highestSupportedVersion()) {
      throw new IllegalArgumentException(
          "unknown version v%d; valid versions are v%d to v%d"
              .formatted(version, empty.lowestSupportedVersion(), empty.highestSupportedVersion()));
    }
    var body =
        new RequestBody(version, request.isInLoop() || request.versions().size() > 1, earlier);
    return MessageJson.read(empty.getClass(), body.complete(empty, request.body()), version);
  }

  private ObjectNode complete(Message empty, JsonNode given) {
    var whole = (ObjectNode) MessageJson.write(empty, version);
    List<String> known = fieldsOf(empty);
    for (Map.Entry<String, JsonNode> each : given.properties()) {
      String name = each.getKey();
      Type type = typeOf(empty, name);
      if (known.contains(normalize(name))) {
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
      throw new IllegalArgumentException(
          "unknown field " + field + "; valid fields are " + fields, e);
    }
  }

  /** Returns the field names of this version, normalized by {@link #normalize}. */
  private List<String> fieldsOf(Message message) {
    var fields = new ArrayList<String>();
    try {
      Schema schema = ((Schema[]) message.getClass().getField("SCHEMAS").get(null))[version];
      for (BoundField field : schema.fields()) {
        if (field.def.type instanceof TaggedFields tagged) {
          tagged.fields().values().forEach(each -> fields.add(normalize(each.name)));
        } else {
          fields.add(normalize(field.def.name));
        }
      }
      return fields;
    } catch (ReflectiveOperationException e) {
      throw new AssertionError("the structure of Kafka's generated message classes has changed", e);
    }
  }

  /** Normalizes a field name. Schemas use names such as group_id, whereas messages use groupId. */
  private static String normalize(String name) {
    return name.replace("_", "").toLowerCase(Locale.ROOT);
  }

  private JsonNode value(Type type, JsonNode given) {
    if (EarlierResponses.isReference(given)) {
      return earlier.get(given);
    }
    if (given.isContainerNode() && type == BaseRecords.class) {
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
      throw new AssertionError("the structure of Kafka's generated message classes has changed", e);
    }
  }

  /**
   * Returns one batch of records without keys. It is given as an array of values, or as an object
   * with the fields "values", "producerId", "producerEpoch", "transactional" and "compression". The
   * batch of a producer starts at sequence number 0.
   */
  private JsonNode records(JsonNode given) {
    var records = new ArrayList<SimpleRecord>();
    for (JsonNode value : given.isArray() ? given : given.path("values")) {
      records.add(new SimpleRecord(WRITTEN_AT, value.asText().getBytes(StandardCharsets.UTF_8)));
    }
    ByteBuffer batch =
        MemoryRecords.withRecords(
                RecordBatch.CURRENT_MAGIC_VALUE,
                0,
                Compression.of(given.path("compression").asText("none")).build(),
                TimestampType.CREATE_TIME,
                producerField(given, "producerId"),
                (short) producerField(given, "producerEpoch"),
                given.has("producerId") ? 0 : RecordBatch.NO_SEQUENCE,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                given.path("transactional").asBoolean(),
                records.toArray(SimpleRecord[]::new))
            .buffer();
    byte[] bytes = new byte[batch.remaining()];
    batch.duplicate().get(bytes);
    return BinaryNode.valueOf(bytes);
  }

  /** Returns -1 if the field is absent. A reference resolves to 0 while the file is validated. */
  private long producerField(JsonNode batch, String name) {
    return batch.has(name) ? value(long.class, batch.get(name)).asLong() : -1;
  }
}
