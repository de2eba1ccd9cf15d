package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.dure.schema.SchemaDecoder.Decoded;
import io.dure.schema.SchemaDecoder.Plain;
import io.dure.schema.SchemaDecoder.Undecodable;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the three formats with records of real serializers and with malformed records. */
class RecordSchemaTest {
  private final FakeRegistry registry;
  private final SchemaDecoder decoder;
  private int nextId = 100;

  RecordSchemaTest() throws IOException {
    registry = new FakeRegistry();
    decoder =
        new RegistryDecoder(RegistrySettings.of(Map.of(RegistrySettings.URL, registry.url())));
  }

  @AfterEach
  void stopRegistry() {
    registry.close();
  }

  @Test
  void avroRecordWithReferenceAndLogicalTypesIsDecoded() {
    assertThat(json(registry.record("avro")))
        .isEqualTo(
            """
            {"id":42,"customer":{"name":"김하나"},"note":"fragile","coupon":null,"state":"PAID",\
            "items":["tea","milk"],"counts":{"tea":2},"raw":"/wA=","weight":1.5,"gift":false,\
            "total":12.34,"day":"2026-01-31","at":"2026-01-31T08:00:00Z"}\
            """);
  }

  @Test
  void protobufRecordWithReferenceAndBuiltInImportsIsDecoded() {
    assertThat(json(registry.record("protobuf")))
        .isEqualTo(
            """
            {"order_id":18446744073709551615,"customer":{"name":"김하나"},"state":"PAID",\
            "sizes":[-1,2],"counts":{"tea":2},"raw":"/wA=","gift":false,\
            "at":"2026-01-31T08:00:00Z","day":{"year":2026,"month":1,"day":31},\
            "extra":{"a":[true,null,"x"]},"wait":"1.5s","note":"fragile"}\
            """);
  }

  @Test
  void protobufMessageIndexesSelectANestedType() {
    assertThat(json(registry.record("protobufNested")))
        .isEqualTo("{\"label\":\"root\",\"children\":[{\"label\":\"leaf\",\"children\":[]}]}");
  }

  @Test
  void protobufEnumValueOfANewerSchemaIsShownAsANumber() {
    assertThat(json(join(Arrays.copyOf(registry.record("protobuf"), 6), hex("1807"))))
        .contains("\"state\":7");
  }

  @Test
  void jsonSchemaRecordIsDecoded() {
    assertThat(json(registry.record("json")))
        .isEqualTo("{\"id\":42,\"customer\":{\"name\":\"김하나\"},\"total\":12.34}");
  }

  @Test
  void jsonIsCompactedWithoutLosingDigitsOrFetchingRefs() {
    String schema = "{\"$ref\":\"" + registry.url() + "/other\"}";

    assertThat(json(data("JSON", schema, "[ 0.10000000000000000001,\n 2 ]".getBytes(UTF_8))))
        .isEqualTo("[0.10000000000000000001,2]");
    assertThat(registry.requests).containsExactly("/schemas/ids/100");
  }

  @Test
  void dataWithoutASchemaIdIsPlain() {
    for (byte[] data : Arrays.asList(null, hex("000001"), hex("0000000000000007"), hex("7b7d"))) {
      assertThat(decoder.decode(data)).isEqualTo(new Plain());
    }
    assertThat(registry.requests).isEmpty();
  }

  @Test
  void filtersSeeAStringKeyWithoutQuotes() {
    byte[] key = data("AVRO", "\"string\"", hex("046162"));

    assertThat(((SchemaDecoder.Decoded) decoder.decode(key)).text()).isEqualTo("ab");
  }

  @Test
  void avroBlocksWithByteSizesAreDecoded() {
    assertThat(json(data("AVRO", "{\"type\":\"array\",\"items\":\"int\"}", hex("03040204020600"))))
        .isEqualTo("[1,2,3]");
  }

  @Test
  void hugeDeclaredLengthsAreRejected() {
    assertThat(reason(data("AVRO", "\"string\"", hex("feffffff07"))))
        .isEqualTo("a field declares 1073741823 bytes, but 0 remain");
    assertThat(reason(data("AVRO", "{\"type\":\"array\",\"items\":\"null\"}", hex("feffffff7f"))))
        .contains("decoded text exceeds");
    assertThat(reason(node(hex("0affffffff07")))).contains("truncated");
  }

  @Test
  void textAndMessagesAreLimitedByTheCallersMemory() {
    byte[] text = data("JSON", "{}", ("[" + "1,".repeat(50_000) + "1]").getBytes(UTF_8));
    byte[] messages = node(hex("1200".repeat(2_000)));

    for (byte[] each : List.of(text, messages)) {
      assertThat(decoder.decode(each)).isInstanceOf(SchemaDecoder.Decoded.class);
      assertThat(decoder.decode(RecordPart.VALUE, each, HeaderLookup.NONE, 100_000))
          .isInstanceOf(SchemaDecoder.Undecodable.class);
    }
  }

  @Test
  void protobufMessageIndexesCountTheEntryTypesOfMaps() {
    String schema =
        "syntax = 'proto3'; message Outer { map<string,int32> m = 1;"
            + " message Paid { int32 paid = 1; } message Refund { int32 refunded = 1; } }";

    assertThat(json(data("PROTOBUF", schema, hex("0400020807")))).isEqualTo("{\"paid\":7}");
    assertThat(json(data("PROTOBUF", schema, hex("0400040807")))).isEqualTo("{\"refunded\":7}");
    assertThat(json(data("PROTOBUF", schema, hex("0400000807"))))
        .as("from a serializer that does not count them")
        .isEqualTo("{\"paid\":7}");
  }

  @Test
  void protobufMapWithAnExplicitEntryTypeIsAnObject() {
    String schema =
        "syntax = 'proto3'; message Outer { repeated MEntry m = 1;"
            + " message MEntry { option map_entry = true; string key = 1; int32 value = 2; } }";

    assertThat(json(data("PROTOBUF", schema, hex("000a050a01611007"))))
        .isEqualTo("{\"m\":{\"a\":7}}");
  }

  @Test
  void protobufRecordWithTooManyMessagesIsRejected() {
    assertThat(reason(node(hex("1200".repeat(200_000))))).contains("too many fields");
  }

  @Test
  void deepNestingIsRejected() {
    String list =
        """
        {"type":"record","name":"L","fields":[{"name":"next","type":["null","L"]}]}
        """;
    byte[] nested = new byte[0];
    for (int i = 0; i < 200; i++) {
      nested = BytesValue.of(ByteString.copyFrom(join(hex("0a0178"), nested))).toByteArray();
      nested[0] = 0x12;
    }

    assertThat(reason(data("AVRO", list, hex("02".repeat(50_000))))).contains("nested more than");
    assertThat(reason(data("JSON", "{}", "[".repeat(50_000).getBytes(UTF_8))))
        .contains("nested more than");
    assertThat(reason(node(nested))).contains("nested more than");
  }

  @Test
  void dataThatDoesNotMatchItsSchemaIsUndecodable() {
    assertThat(reason(data("AVRO", "\"int\"", hex("")))).contains("ends before");
    assertThat(reason(data("AVRO", "\"int\"", hex("0202")))).contains("continues after");
    assertThat(reason(data("JSON", "{}", "{} {}".getBytes(UTF_8)))).contains("more than one");
  }

  @Test
  void unusableSchemasAreReported() {
    assertThat(reason(data("AVRO", "{", hex(""))))
        .startsWith("the schema is invalid")
        .doesNotContain("Exception");
    assertThat(reason(data("PROTOBUF", "message {", hex("00"))))
        .startsWith("the schema is invalid: Syntax error");
    assertThat(reason(data("XML", "<a/>", hex("")))).contains("not Avro, Protobuf or JSON Schema");
  }

  @Test
  void corruptedRecordsYieldValidJsonOrAReason() throws IOException {
    var random = new Random(1);
    var mapper = new ObjectMapper();
    for (String name : List.of("avro", "protobuf", "json")) {
      for (int i = 0; i < 300; i++) {
        byte[] data = registry.record(name);
        data[5 + random.nextInt(data.length - 5)] = (byte) random.nextInt(256);
        if (decoder.decode(data) instanceof Decoded decoded) {
          assertThat(mapper.readTree(decoded.json()).isMissingNode()).isFalse();
        } else {
          assertThat(reason(data)).isNotBlank().doesNotContain("Exception");
        }
      }
    }
  }

  /** Registers a schema and returns the payload with its ID. */
  private byte[] data(String format, String schema, byte[] payload) {
    registry.register(nextId, format, schema);
    return join(ByteBuffer.allocate(5).putInt(1, nextId++).array(), payload);
  }

  /** Returns the payload as a record of the recursive Protobuf type. */
  private byte[] node(byte[] payload) {
    return join(join(Arrays.copyOf(registry.record("protobufNested"), 5), hex("040200")), payload);
  }

  private String json(byte[] data) {
    SchemaDecoder.Result result = decoder.decode(data);
    assertThat(result).isInstanceOf(Decoded.class);
    return ((Decoded) result).json();
  }

  private String reason(byte[] data) {
    SchemaDecoder.Result result = decoder.decode(data);
    assertThat(result).isInstanceOf(Undecodable.class);
    return ((Undecodable) result).reason();
  }

  private static byte[] join(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }
}
