package io.dure.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.schema.BuiltInRegistry;
import io.dure.schema.DeclaredType;
import io.dure.schema.RegisteredSchema;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.SubjectVersions;
import io.dure.schema.budget.WorkBudget;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicContractTest {
  private static final Map<String, String> TEXTS =
      Map.of(
          "AVRO",
          """
          {"type": "record", "name": "R", "fields": [{"name": "total", "type": "int"}, {"name": "note", "type": "string"}]}\
          """,
          "PROTOBUF",
          "syntax = \"proto3\"; message R { sint32 total = 1; string note = 2; }",
          "JSON",
          """
          {"type": "object", "properties": {"total": {"type": "integer"}}, "required": ["total"], "additionalProperties": false}\
          """);

  private static RegisteredSchema schema(String format) {
    return RegisteredSchema.parse(
        new BuiltInRegistry.Found(7, format, TEXTS.get(format), new LinkedHashMap<>()));
  }

  /** The subject of the values has one version with the ID 7, unless the format is empty. */
  private static String check(String format, String rule, byte[] value) {
    var schemas =
        new TopicContract.Schemas() {
          @Override
          public SubjectVersions versions(RecordPart part) {
            return part == RecordPart.KEY || format.isEmpty()
                ? SubjectVersions.NONE
                : SubjectVersions.of(List.of(new SubjectVersions.Version(7, new UUID(1, 1))));
          }

          @Override
          public RegisteredSchema parsed(SubjectVersions.Version version) {
            return schema(format);
          }
        };
    var contract =
        new TopicContract(
            "t", schemas, Optional.of(rule).filter(it -> !it.isEmpty()).map(RecordRule::compile));
    var record = new TopicContract.Candidate(0, 0, new byte[8], value, List.of());
    return WorkBudget.of(TopicContract.maxSteps(100), 1 << 26)
        .run(() -> contract.check(record))
        .map(TopicContract.Violation::text)
        .orElse("valid");
  }

  @ParameterizedTest
  @CsvSource({
    "AVRO, 0000000007 02 0261, valid",
    "AVRO, 0000000007 01 0261, violates the rule of t: value.total >= 0",
    "AVRO, 0000000007 02 0461, note",
    "AVRO, 0000000007 02 0261 00, does not match schema 7",
    "AVRO, 0000000007 02 02ff, note",
    "AVRO, 0000000008 02 0261, not a version of t-value",
    "AVRO, 7b7d, the value has no schema ID",
    "PROTOBUF, 0000000007 00 0802 120161, valid",
    "PROTOBUF, 0000000007 00, valid",
    "PROTOBUF, 0000000007 00 0801, violates the rule",
    "PROTOBUF, 0000000007 00 120261, does not match schema 7",
    "PROTOBUF, 0000000007 00 1201ff, note",
    "PROTOBUF, 0000000007 0202 0802, does not match schema 7",
  })
  void binaryValueMustDecodeCompletelyAndMeetTheRule(String format, String hex, String expected) {
    assertThat(check(format, "value.total >= 0", HexFormat.of().parseHex(hex.replace(" ", ""))))
        .contains(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"total\": 1}|valid",
        "{\"total\": \"1\"}|total",
        "{}|total",
        "{\"total\": 1} x|does not match schema 7",
        "{\"total\": -1, \"total\": 1}|does not match schema 7",
      })
  void jsonMustMatchItsSchema(String json, String expected) {
    assertThat(check("JSON", "", ("\0\0\0\0\7" + json).getBytes(UTF_8))).contains(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"total\": 1}|valid",
        "{\"total\": -1}|violates the rule",
        "{}|violates the rule",
        "{\"total\": 1, \"rest\": |the value is invalid",
        "{\"total\": 1, \"total\": -1}|the value is invalid",
        "text|rule",
      })
  void ruleAloneReadsPlainJson(String json, String expected) {
    assertThat(check("", "value.total >= 0", json.getBytes(UTF_8))).contains(expected);
  }

  @Test
  void tombstonePassesButAValueNeedsASubjectOrARule() {
    assertThat(check("AVRO", "value.total >= 0", null)).isEqualTo("valid");
    assertThat(check("", "", new byte[1])).isEqualTo("the registry has no subject t-value");
  }

  @ParameterizedTest
  @ValueSource(strings = {"AVRO", "PROTOBUF", "JSON"})
  void misspelledFieldOfARuleIsFound(String format) {
    List<DeclaredType> types = WorkBudget.of(1L << 30, 1 << 26).run(() -> schema(format).types());

    assertThat(RecordRule.compile("value.totl > 0").unknownField(RecordPart.VALUE, types, false))
        .contains("value.totl (did you mean total?)");
    assertThat(RecordRule.compile("value.total > 0").unknownField(RecordPart.VALUE, types, false))
        .isEmpty();
    assertThat(
            RecordRule.compile("!has(value.tip) || value.tip > 0")
                .unknownField(RecordPart.VALUE, types, true))
        .isEmpty();
  }
}
