package io.dure.cli.records;

import io.dure.schema.SchemaDecoder;
import io.dure.text.JsonWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Converts a record to JSON, which {@link ProduceJson} reads. If a field is not valid UTF-8, its
 * bytes are added in a separate field such as {@code valueBase64}.
 */
final class RecordJson {
  private RecordJson() {}

  static String of(ConsumedRecord consumed) {
    ConsumerRecord<byte[], byte[]> record = consumed.raw();
    JsonWriter json =
        new JsonWriter()
            .begin()
            .put("partition", record.partition())
            .put("offset", record.offset())
            .put("timestamp", record.timestamp());
    put(json, "key", record.key());
    put(json, "value", record.value());
    Header[] headers = record.headers().toArray();
    if (headers.length > 0) {
      json.array(
          "headers",
          list -> {
            for (Header header : headers) {
              put(list.begin().put("key", header.key()), "value", header.value());
              list.end();
            }
          });
    }
    json.put("topic", record.topic());
    putDecoded(json, "key", consumed.key());
    putDecoded(json, "value", consumed.value());
    return json.end().toString();
  }

  private static void put(JsonWriter json, String name, byte @Nullable [] bytes) {
    if (bytes == null) {
      json.raw(name, "null");
      return;
    }
    json.put(name, new String(bytes, StandardCharsets.UTF_8));
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
    } catch (CharacterCodingException noText) {
      json.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
    }
  }

  private static void putDecoded(JsonWriter json, String name, SchemaDecoder.Result result) {
    switch (result) {
      case SchemaDecoder.Plain _ -> {}
      case SchemaDecoder.Decoded(int id, String format, String decoded) ->
          json.object(name + "Schema", schema -> schema.put("id", id).put("format", format))
              .raw(name + "Decoded", decoded);
      case SchemaDecoder.Undecodable(int id, String reason) ->
          json.object(name + "Schema", schema -> schema.put("id", id).put("error", reason));
    }
  }
}
