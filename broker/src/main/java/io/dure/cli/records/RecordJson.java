package io.dure.cli.records;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Converts a record to JSON. If a field is not valid UTF-8, its bytes are added in a separate field
 * such as {@code valueBase64}.
 */
final class RecordJson {
  private RecordJson() {}

  static Map<String, Object> of(ConsumerRecord<byte[], byte[]> record) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("partition", record.partition());
    fields.put("offset", record.offset());
    fields.put("timestamp", record.timestamp());
    put(fields, "key", record.key());
    put(fields, "value", record.value());
    List<Map<String, Object>> headers = new ArrayList<>();
    for (Header header : record.headers()) {
      var each = new LinkedHashMap<String, Object>();
      each.put("key", header.key());
      put(each, "value", header.value());
      headers.add(each);
    }
    if (!headers.isEmpty()) {
      fields.put("headers", headers);
    }
    return fields;
  }

  private static void put(Map<String, Object> fields, String name, byte @Nullable [] bytes) {
    if (bytes == null) {
      fields.put(name, Optional.empty());
      return;
    }
    fields.put(name, new String(bytes, StandardCharsets.UTF_8));
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
    } catch (CharacterCodingException noText) {
      fields.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
    }
  }
}
