package io.dure.table;

import io.dure.schema.ExactJson;
import io.dure.schema.SchemaDecoder;
import io.dure.search.RecordData;
import io.dure.search.SearchedRecord;
import io.dure.search.SearchedRecord.RecordHeader;
import io.dure.text.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Converts a record to JSON, which {@code produce --input json} reads. If a field is not valid
 * UTF-8, its bytes are added in a separate field such as {@code valueBase64}.
 */
public final class JsonLine {
  private JsonLine() {}

  /** With {@code payloads}, the payload of an envelope is added as {@code valuePayload}. */
  public static String of(ExportedRecord record, boolean payloads) {
    SearchedRecord content = record.content();
    JsonWriter json =
        new JsonWriter()
            .begin()
            .put("partition", content.partition())
            .put("offset", content.offset())
            .put("timestamp", content.timestampMs());
    put(json, "key", record.key());
    put(json, "value", record.value());
    List<RecordHeader> headers = content.headers();
    if (!headers.isEmpty()) {
      json.raw("headers", headers(headers));
    }
    json.put("topic", record.topic());
    putDecoded(json, "key", content.key(), payloads);
    putDecoded(json, "value", content.value(), payloads);
    return json.end().toString();
  }

  static String headers(List<RecordHeader> headers) {
    var list = new StringJoiner(",", "[", "]");
    for (RecordHeader header : headers) {
      JsonWriter json = new JsonWriter().begin().put("key", header.name());
      put(json, "value", header.value());
      byte[] text = header.text();
      if (text != null && !Arrays.equals(text, header.value())) {
        json.put("valueText", new String(text, StandardCharsets.UTF_8));
      }
      list.add(json.end().toString());
    }
    return list.toString();
  }

  private static void put(JsonWriter json, String name, byte @Nullable [] bytes) {
    if (bytes == null) {
      json.raw(name, "null");
      return;
    }
    String text = new String(bytes, StandardCharsets.UTF_8);
    json.put(name, text);
    // Decoding has replaced each invalid sequence.
    if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
      json.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
    }
  }

  private static void putDecoded(JsonWriter json, String name, RecordData data, boolean payloads) {
    if (payloads) {
      // A string, like the value, because the payload has not been checked for syntax errors.
      json.put(name + "Payload", data.payload());
    }
    json.put(name + "TypeError", data.typeError());
    byte[] text = data.text();
    switch (data.schema()) {
      case SchemaDecoder.Plain _ -> {
        if (text != null && data.isDecoded()) {
          json.put(name + "Text", new String(text, StandardCharsets.UTF_8));
        }
      }
      case SchemaDecoder.Decoded it ->
          json.object(name + "Schema", schema -> putSchema(schema, it))
              .raw(name + "Decoded", it.json());
      case SchemaDecoder.Interpreted(String format, String decoded) ->
          json.object(
                  name + "Schema",
                  schema ->
                      schema.put("format", format).put("checksum", ExactJson.checksum(decoded)))
              .raw(name + "Decoded", decoded);
      case SchemaDecoder.Mismatched _ -> {} // reported as a type error
      case SchemaDecoder.Undecodable(int id, String reason) ->
          json.object(name + "Schema", schema -> schema.put("id", id).put("error", reason));
    }
  }

  private static void putSchema(JsonWriter json, SchemaDecoder.Decoded decoded) {
    json.put("id", decoded.schemaId())
        .put("format", decoded.format())
        .put("checksum", ExactJson.checksum(decoded.json()));
    if (!decoded.types().isEmpty()) {
      json.object("types", types -> decoded.types().forEach(types::put));
    }
  }
}
