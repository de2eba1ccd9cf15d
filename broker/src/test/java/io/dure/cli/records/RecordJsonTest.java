package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Json;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class RecordJsonTest {
  @Test
  void utf8KeyAndValueAreWrittenAsStrings() {
    var record = new ConsumerRecord<>("t", 1, 7L, utf8("열쇠"), utf8("값"));

    assertThat(Json.write(RecordJson.of(record)))
        .isEqualTo(
            "{\"partition\":1,\"offset\":7,\"timestamp\":-1,\"key\":\"열쇠\",\"value\":\"값\"}");
  }

  @Test
  void binaryDataIsAlsoWrittenAsBase64() {
    var record = new ConsumerRecord<byte[], byte[]>("t", 0, 0L, null, new byte[] {(byte) 0xff, 1});
    record.headers().add("trace", utf8("a")).add("raw", new byte[] {(byte) 0x80});

    assertThat(Json.write(RecordJson.of(record)))
        .contains("\"key\":null", "\"value\":\"\ufffd\\u0001\",\"valueBase64\":\"/wE=\"")
        .endsWith(
            "\"headers\":[{\"key\":\"trace\",\"value\":\"a\"},{\"key\":\"raw\",\"value\":\"\ufffd\",\"valueBase64\":\"gA==\"}]}");
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
