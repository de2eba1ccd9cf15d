package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.schema.SchemaDecoder;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.table.JsonLine;
import io.dure.text.PrintableText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.Test;

class RecordJsonTest {
  @Test
  void utf8KeyAndValueAreWrittenAsStrings() {
    var record = new ConsumerRecord<>("t", 1, 7L, utf8("열쇠"), utf8("값"));

    assertThat(json(record))
        .isEqualTo(
            "{\"partition\":1,\"offset\":7,\"timestamp\":-1,\"key\":\"열쇠\",\"value\":\"값\",\"topic\":\"t\"}");
  }

  @Test
  void binaryDataIsAlsoWrittenAsBase64() {
    var record = new ConsumerRecord<byte[], byte[]>("t", 0, 0L, null, new byte[] {(byte) 0xff, 1});
    record.headers().add("trace", utf8("a")).add("raw", new byte[] {(byte) 0x80});

    assertThat(json(record))
        .contains("\"key\":null", "\"value\":\"\ufffd\\u0001\",\"valueBase64\":\"/wE=\"")
        .endsWith(
            "\"headers\":[{\"key\":\"trace\",\"value\":\"a\"},{\"key\":\"raw\",\"value\":\"\ufffd\",\"valueBase64\":\"gA==\"}],\"topic\":\"t\"}");
  }

  @Test
  void printedJsonIsParsedToTheSameBytes() throws Exception {
    var random = new Random(1);
    List<byte[]> samples = new ArrayList<>();
    samples.add(null);
    List.of("", "null", "\ufeff\ufffd\u202e\u0085\0\r\n\"\\😀")
        .forEach(text -> samples.add(utf8(text)));
    for (int i = 0; i < 200; i++) {
      samples.add(new byte[1 + i % 4]);
      random.nextBytes(samples.getLast());
    }
    for (byte[] bytes : samples) {
      var record = new ConsumerRecord<>("t", 0, 0L, bytes, bytes);
      record.headers().add("h", bytes).add("h", utf8("again"));

      ProduceRecord parsed =
          ProduceInputTest.records(
                  utf8(json(record)), SchemaDecoder.NONE, _ -> {}, "--input", "JSON")
              .getFirst();

      assertThat(parsed.key()).isEqualTo(bytes);
      assertThat(parsed.value()).isEqualTo(bytes);
      assertThat(parsed.headers()).extracting(Header::value).containsExactly(bytes, utf8("again"));
    }
  }

  @Test
  void terminalControlsAreEscapedInRawAndDecodedData() {
    String text = "\u009b2J\u202e\u007f";
    var record = new ConsumerRecord<>("t", 0, 0L, utf8(text), utf8(text));
    record.headers().add(text, utf8(text));
    var decoded = new SchemaDecoder.Decoded(1, "JSON", "{\"" + text + "\":\"\\\\" + text + "\"}");

    String json =
        JsonLine.of(
            ConsumedRecord.decode(
                    record,
                    new Decoding((_, _, _, _) -> decoded, Optional.empty(), Optional.empty()))
                .exported(),
            false);

    assertThat(PrintableText.isPrintable(json)).as(PrintableText.escape(json)).isTrue();
    assertThat(json).contains("\"valueDecoded\":" + PrintableText.escape(decoded.text()));
  }

  private static String json(ConsumerRecord<byte[], byte[]> record) {
    return JsonLine.of(ConsumedRecord.decode(record, Decoding.NONE).exported(), false);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
