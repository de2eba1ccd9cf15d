package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A value is stored as given, or rejected. A single quote stands for a double quote. */
class ExactValuesTest {
  private static final String DECIMAL = "'logicalType':'decimal','precision':4,'scale':2";

  /** Returns a converter for records with the int {@code n} and a value {@code v} of this type. */
  private static Converter with(String type) throws DecodingException {
    if (type.startsWith("optional") || type.startsWith("map<")) {
      return Converter.of(
          "PROTOBUF",
          """
          import 'google/protobuf/struct.proto'; import 'google/protobuf/timestamp.proto';
          message M { optional int32 n = 1; %s v = 2; extensions 100 to 199; }
          extend M { optional string note = 100; }
          enum E { A = 0; }
          """
              .formatted(type));
    }
    return type.equals("json")
        ? Converter.of("JSON", "{}")
        : Converter.of(
            "AVRO",
            "{'type':'record','name':'R','fields':[{'name':'n','type':'int'},{'name':'v','type':%s}]}"
                .formatted(type.replace("DECIMAL", DECIMAL)));
  }

  private static String record(int n, String value) {
    return "{'n':%d,'v':%s}".formatted(n, value).replace('\'', '"');
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ['null','double','long'] | 9007199254740993    | 0204
          ['double','long']        | 1234567890123456800 | 0202
          ['null','float','double'] | 0.123456789012345  | 0204
          ['bytes','string']       | 'Lee'               | 0202
          ['bytes','string']       | 'Anna'              | 0202
          [{'type':'int','logicalType':'date'},'long'] | 5 | 0202
          'double'                 | -0.0                | 0200
          ['long','double']        | -0.0                | 0202
          [{'type':'bytes',DECIMAL},'float'] | -0.0      | 0202
          'float'                  | 0.1                 | 02cd
          optional float           | -0.0                | 0801
          """)
  void valueIsStoredInATypeThatKeepsIt(String type, String value, String start) throws Exception {
    byte[] stored = with(type).encode(record(1, value));

    assertThat(with(type).decode(stored)).isEqualTo(record(1, value));
    assertThat(HexFormat.of().formatHex(stored)).startsWith(start);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'float'                         | 16777217                | would become 16777216
          'float'                         | 1e-46                   | would become 0.0
          'double'                        | 1e400                   | would become "Infinity"
          'double'                        | 0.10000000000000000001  | would become 0.1
          'string'                        | 'a\\ud83db'             | would become "a?b"
          'bytes'                         | 'Lee'                   | would become "Lec="
          {'type':'bytes',DECIMAL}        | 1.005                   | 2 after the decimal point
          optional google.protobuf.Struct | {'id':9007199254740993} | would become 9007199254740992
          optional string                 | 'a\\ud83db'             | would become "a?b"
          optional uint32                 | 4294967296              | would become 0
          optional E                      | 7                       | must be one of [A]
          map<int32,int32>                | {'1':1,'01':2}          | must be a whole number
          optional google.protobuf.Timestamp | '2016-12-31T23:59:60Z' | must be a time
          """)
  void valueThatWouldChangeIsRejected(String type, String value, String reason) throws Exception {
    Converter converter = with(type);

    assertThatThrownBy(() -> converter.encode(record(1, value)))
        .hasMessageContainingAll("the field v", reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'double'           | 02   | 04   | 0000000000000080
          ['int','long']     | 02   | 04   | 0202
          ['string','bytes'] | 02   | 04   | 0206616263
          optional double    | 0801 | 0802 | 110000000000000080
          optional int32     | 0801 | 0802 | a2060178
          """)
  void correctionKeepsTheOtherFields(String type, String one, String two, String rest)
      throws Exception {
    Converter converter = with(type);
    byte[] original = hex(one + rest);
    String edited = converter.decode(original).replace("\"n\":1", "\"n\":2");

    assertThat(converter.correct(original, edited)).isEqualTo(hex(two + rest));
  }

  @Test
  void correctionOfJsonKeepsTheNotationOfTheOtherFields() throws Exception {
    String value = "[-0.0,-0,1e2,1.50,1E+400,'\\ud83d']";

    assertThat(with("json").correct(record(1, value).getBytes(UTF_8), record(2, value)))
        .asString(UTF_8)
        .isEqualTo(record(2, value));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'string'                            | 0208636166e9           | 'café'
          {'type':'map','values':'null'}      | 020202e900             | {}
          'double'                            | 02010000000000f87f     | 0
          [{'type':'bytes',DECIMAL},'double'] | 0200060f4240           | 1
          optional string                     | 08011204636166e9       | 'café'
          optional google.protobuf.Value      | 08011200               | 1
          optional google.protobuf.Value      | 0801120911000000000000f07f | 1
          """)
  void correctionIsRejectedUnlessItReplacesWhatJsonCannotExpress(
      String type, String bytes, String replacement) throws Exception {
    Converter converter = with(type);
    String edited = converter.decode(hex(bytes)).replace("\"n\":1", "\"n\":2");

    assertThatThrownBy(() -> converter.correct(hex(bytes), edited))
        .hasMessageContainingAll("the field v", "would change although it was not edited");
    assertThat(converter.correct(hex(bytes), record(2, replacement))).isNotEmpty();
  }

  @Test
  void changeOfTheSignOfZeroIsAChange() throws Exception {
    assertThat(with("'float'").correct(hex("0200000000"), record(1, "-0.0")))
        .isEqualTo(hex("0200000080"));
    assertThat(ExactJson.checksum("[-0.0]"))
        .isEqualTo(ExactJson.checksum("[-0]"))
        .isNotEqualTo(ExactJson.checksum("[0.0]"));
  }

  @Test
  void everyProtobufFieldIsShownOrMarked() throws Exception {
    Converter converter = with("optional google.protobuf.Timestamp");

    assertThat(converter.decode(hex("0801a20601784801")))
        .isEqualTo("{\"n\":1,\"[note]\":\"x\",\"[undeclared]\":[9]}");
    assertThat(converter.decode(hex("0801120408011807")))
        .isEqualTo(record(1, "{'seconds':1,'nanos':0,'[undeclared]':[3]}"));
    assertThat(converter.decode(hex("08011206108094ebdc03")))
        .isEqualTo(record(1, "{'seconds':0,'nanos':1000000000}"));
  }

  @Test
  void avroNumbersThatDoNotFitTheirTypeAreNotTruncated() {
    assertThatThrownBy(() -> with("'int'").decode(hex("028280808020")))
        .hasMessageContaining("more than 32 bits");
    assertThatThrownBy(() -> with("'long'").decode(hex("0280808080808080808002")))
        .hasMessageContaining("more than 64 bits");
    assertThatThrownBy(() -> with("'boolean'").decode(hex("0202")))
        .hasMessageContaining("neither 0 nor 1");
  }

  @Test
  void avroDefaultsHaveTheNotationOfTheSpecification() throws Exception {
    Converter converter =
        with(
            """
            {'type':'record','name':'D','fields':[
              {'name':'b','type':'bytes','default':'\\u00ff'},
              {'name':'u','type':['null','float'],'default':0.123456789},
              {'name':'m','type':{'type':'map','values':{'type':'array','items':'long'}},'default':{'a':[1]}}]}
            """);

    assertThat(converter.decode(converter.encode(record(1, "{}"))))
        .isEqualTo(record(1, "{'b':'/w==','u':0.12345679,'m':{'a':[1]}}"));
  }
}
