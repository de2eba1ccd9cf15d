package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.cli.terminal.InputLines;
import io.dure.schema.FakeRegistry;
import io.dure.schema.RegistryDecoder;
import io.dure.schema.RegistrySettings;
import io.dure.schema.SchemaDecoder;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.table.JsonLine;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.io.input.InfiniteCircularInputStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ProduceInputTest {
  private final List<String> warnings = new ArrayList<>();

  @Test
  void escapedTabSeparatesKeysAndLinesWithoutItWarnOnce() throws Exception {
    assertThat(read("a\t1\t2\nb\nc\n", "-K", "\\t")).containsExactly("a|1\t2", "null|b", "null|c");
    assertThat(warnings).singleElement().asString().contains("line 2 does not contain");
  }

  @Test
  void tombstoneHasHeadersAndReadsNoInput() throws Exception {
    assertThat(read("unread\n", "--tombstone", "-k", "a", "-H", "x=1=2,3", "-H", "y", "-H", "z="))
        .containsExactly("a|null|x:1=2,3|y:null|z:");
  }

  @Test
  void emptyValueIsATombstoneOnlyOnRequest() throws Exception {
    assertThat(read("a:\n", "-K", ":")).containsExactly("a|");
    assertThat(read("a:\nb:1\n", "-K", ":", "-Z")).containsExactly("a|null", "b|1");
  }

  @Test
  void fileIsOneRecordUnlessItIsJsonInput(@TempDir Path directory) throws Exception {
    String lines = "{\"value\":\"1\"}\r\n\n{\"key\":\"k\",\"value\":null}\n";
    String file = Files.writeString(directory.resolve("f"), lines).toString();

    assertThat(read("", "--file", file)).containsExactly("null|" + lines);
    assertThat(read("", "--file", file, "--input", "JSON", "-H", "x=1"))
        .containsExactly("null|1|x:1", "k|null|x:1");
  }

  @Test
  void malformedJsonRecordIsReportedWithItsLine() {
    for (String line :
        List.of(
            "text",
            "{\"key\":\"a\"}",
            "42",
            "{\"value\":1,\"value\":2}",
            "{\"valueBase64\":\"!\"}",
            "{\"value\":\"edited\",\"valueBase64\":\"/w==\"}",
            "{\"value\":\"\",\"headers\":[\"a\"]}",
            "{\"schema\":{},\"payload\":{}}",
            "{\"value\":\"a\\ud83db\"}",
            "{\"value\":\"\",\"headers\":[\"\\udc00\",\"\"]}",
            "[{\"value\":\"\"}")) {
      assertThatThrownBy(() -> read("{\"value\":\"\"}\n" + line, "--input", "JSON"))
          .hasMessageStartingWith("line 2: ");
    }
  }

  @Test
  void jsonValuesKeepTheirNumbersAndEscapes() throws Exception {
    String value = "[-0.0,1e2,1.50,\"\\ud83d\"]";

    assertThat(read("{\"value\":" + value + "}", "--input", "JSON"))
        .containsExactly("null|" + value);
  }

  @Test
  void doubleThatWouldBeRoundedIsRejected() throws Exception {
    assertThat(read("0.1\n-0\n.5\n+7\nNaN\n", "--value-type", "DOUBLE")).hasSize(5);
    assertThatThrownBy(() -> read("9007199254740993\n", "--value-type", "DOUBLE"))
        .hasMessageContaining("would become 9007199254740992");
  }

  @Test
  void jsonMayBeIndentedInArraysOrHaveJsonValues() throws Exception {
    String input =
        """
        {"value": "a"} {"value": "b"}
        \s\s
        \ufeff[
          {
            "key": 42,
            "value": {"id": 1, "total": 0.10, "big": 12345678901234567890},
            "headers": {"try": 2}
          }
        ]
        """;

    assertThat(read(input, "--input", "JSON"))
        .containsExactly(
            "null|a", "null|b", "42|{\"id\":1,\"total\":0.10,\"big\":12345678901234567890}|try:2");
    assertThat(warnings).isEmpty();
  }

  @Test
  void eachValueOrElementOfATopLevelArrayIsOneRecord() throws Exception {
    String input = "[\n {\n \"id\": 0.10\n },\n [1, [2]], null, \"a\"\n]\n[]\n{\"value\": 1} 7\n";

    assertThat(read(input, "--input", "VALUES", "-k", "k"))
        .containsExactly(
            "k|{\"id\":0.10}", "k|[1,[2]]", "k|null", "k|\"a\"", "k|{\"value\":1}", "k|7");
    assertThat(records("null".getBytes(UTF_8), SchemaDecoder.NONE, warnings::add, "--input=VALUES"))
        .singleElement()
        .matches(record -> record.value() != null, "is no tombstone");
    assertThat(read("", "--input=VALUES", "--value-type=HEX", "-m", "[\"41\"]", "-H", "x=1"))
        .containsExactly("null|A|x:1");
    assertThat(warnings).isEmpty();
    assertThatThrownBy(() -> read("[1,\n2", "--input=VALUES")).hasMessageStartingWith("line 2: ");
    assertThatThrownBy(() -> read("", "--input=VALUES", "-K:")).hasMessageContaining("use --key");
  }

  @Test
  void plainJsonInAnotherInputFormatPointsToValues() throws Exception {
    assertThat(read("{}\n[\n")).hasSize(2);
    assertThat(warnings).isEmpty();
    assertThat(read("[\n1\n]\n")).hasSize(3);
    assertThat(read("{ \r\n}\r\n")).hasSize(2);
    assertThat(warnings).hasSize(2).allMatch(text -> text.contains("--input values"));
    for (String input : List.of("[{\"id\":1}]", "[1]")) {
      assertThatThrownBy(() -> read(input, "--input=JSON")).hasMessageContaining("--input values");
    }
  }

  @Test
  void fieldToKeepIsReportedAsMissing() {
    assertThatThrownBy(() -> read("{\"value\":1}", "--input=JSON", "--keep-timestamps"))
        .hasMessageContaining("\"timestamp\" is missing; add it, or remove --keep-timestamps");
    assertThatThrownBy(() -> read("{\"value\":1}", "--input=JSON", "--keep-partitions"))
        .hasMessageContaining("\"partition\" is missing; add it, or remove --keep-partitions");
  }

  @Test
  void jsonRecordIsSentBeforeTheNextLineIsRead() throws Exception {
    var input = new PipedInputStream();
    try (var typed = new PipedOutputStream(input)) {
      typed.write("{\"value\":1}\n".getBytes(UTF_8));
      var reader = new ProduceJsonReader(input);

      assertThat(reader.next()).isPresent();
    }
  }

  @Test
  void carriageReturnEndsLinesOrCausesAWarning() throws Exception {
    assertThat(read("tea\rcoffee\rwater\r"))
        .containsExactly("null|tea", "null|coffee", "null|water");
    assertThat(warnings).isEmpty();
    assertThat(read("tea\ncoffee\rwater\n")).containsExactly("null|tea", "null|coffee\rwater");
    assertThat(warnings).singleElement().asString().contains("carriage return");
  }

  @Test
  void elementsOfAnArrayAreReadBeforeItsLineEnds() throws Exception {
    var reader = new ProduceJsonReader(endless("[", "{\"id\":1},"));

    for (int i = 0; i < 10_000; i++) {
      assertThat(reader.next()).map(Object::toString).contains("{\"id\":1}");
    }
  }

  @Test
  @Tag("slow")
  void endlessValueIsRejectedBeforeTheHeapIsFull() throws Exception {
    for (InputStream input : List.of(endless("1\n[[", "{},"), endless("1\n\"", "text"))) {
      var reader = new ProduceJsonReader(input);
      reader.next();

      assertThatThrownBy(reader::next).hasMessageContaining("too large for one record");
      assertThat(reader.line()).isEqualTo(2);
    }
    assertThatThrownBy(new InputLines(endless("", "text"))::next)
        .hasMessageContaining("line 1 is too large for one record");
  }

  private static InputStream endless(String start, String repeated) {
    return new SequenceInputStream(
        new ByteArrayInputStream(start.getBytes(UTF_8)),
        new InfiniteCircularInputStream(repeated.getBytes(UTF_8)));
  }

  @Test
  void exportOfTheConsoleMayReplaceInvalidBytesDifferently() throws Exception {
    String line = "{\"value\":\"\ufffd\ufffd\ufffd\",\"valueBase64\":\"7aCA\"}";

    assertThat(value(line, SchemaDecoder.NONE)).containsExactly(0xed, 0xa0, 0x80);
  }

  @Test
  void outputOfKcatIsRead() throws Exception {
    String line =
        """
        {"topic":"t","partition":0,"offset":3,"tstype":"create","ts":1767225600000,"broker":1,\
        "headers":["a","1","b",null],"key":"k","payload":"v"}
        """;

    assertThat(read(line, "--input", "JSON")).containsExactly("k|v|a:1|b:null");
    assertThat(timestampOf(line)).isEqualTo(1767225600000L);
    assertThat(warnings).isEmpty();
  }

  @Test
  void jsonInAnotherEncodingIsNamed() {
    for (String charset : List.of("x-windows-949", "windows-1252")) {
      byte[] input = "{\"value\":1}\n{\"value\":\"§ 값\"}".getBytes(Charset.forName(charset));

      assertThatThrownBy(() -> read(input, "--input", "JSON"))
          .hasMessageStartingWith("line 2: the text is not UTF-8");
    }
  }

  @Test
  void timestampInSecondsIsRejected() throws Exception {
    assertThatThrownBy(() -> timestampOf("{\"value\":1,\"timestamp\":1767225600}"))
        .hasMessageContaining("in seconds");
    assertThat(timestampOf("{\"value\":1,\"timestamp\":\"2026-01-01T09:00:00+09:00\"}"))
        .isEqualTo(1767225600000L);
  }

  private Long timestampOf(String line) throws Exception {
    return records(
            line.getBytes(UTF_8),
            SchemaDecoder.NONE,
            warnings::add,
            "--input",
            "JSON",
            "--keep-timestamps")
        .getFirst()
        .timestampMs();
  }

  @Test
  void unknownFieldIsNamedOnceAndMisspelledFieldIsRejected() throws Exception {
    assertThat(read("{\"value\":1,\"note\":1}".repeat(2), "--input", "JSON")).hasSize(2);
    assertThat(warnings).singleElement().asString().contains("\"note\" is not written");
    assertThatThrownBy(() -> read("{\"value\":1,\"Key\":1}", "--input", "JSON"))
        .hasMessageContaining("did you mean \"key\"");
  }

  @Test
  void typesEncodeKeysAndValues() throws Exception {
    assertThat(read("61:2\n", "-K", ":", "--key-type", "HEX", "--value-type", "INT"))
        .containsExactly("a|\0\0\0\2");
    assertThat(read("{\"key\":1,\"value\":null}", "--input", "JSON", "--key-type", "INT"))
        .containsExactly("\0\0\0\1|null");
    assertThatThrownBy(() -> read("1\nx", "--value-type", "LONG"))
        .hasMessageStartingWith("line 2: ");
  }

  @Test
  void changedTextOfATypeIsEncodedOrRejected() throws Exception {
    String line = "{\"value\":\"\\u0000\\u0000\\u0000\\u0002\",\"valueText\":\"2\"}";
    String changed = line.replace("\"2\"", "\"3\"");

    assertThat(read(line, "--input", "JSON")).containsExactly("null|\0\0\0\2");
    assertThat(read(changed, "--input", "JSON", "--value-type", "INT"))
        .containsExactly("null|\0\0\0\3");
    assertThatThrownBy(() -> read(changed, "--input", "JSON")).hasMessageContaining("--value-type");
  }

  @Test
  void changedDecodedValueIsEncodedAndNeedsARegistry() throws Exception {
    try (var registry = new FakeRegistry()) {
      var decoder =
          new RegistryDecoder(RegistrySettings.of(Map.of(RegistrySettings.URL, registry.url())));
      byte[] order = registry.record("avro");
      var record = new ConsumerRecord<byte[], byte[]>("t", 0, 0, null, order);
      String line =
          JsonLine.of(
              ConsumedRecord.decode(
                      record, new Decoding(decoder, Optional.empty(), Optional.empty()))
                  .exported(),
              false);
      String changed = line.replace("\"total\":12.34", "\"total\":5");

      assertThat(value(line.replace("12.34", "12.340"), SchemaDecoder.NONE)).isEqualTo(order);
      assertThat(decoder.decode(value(changed, decoder)).toString()).contains("\"total\":5.00");
      assertThatThrownBy(() -> value(changed, SchemaDecoder.NONE))
          .hasMessageContaining("\"valueDecoded\" was changed");
      assertThat(warnings).isEmpty();
      // Earlier releases print no checksum.
      assertThat(value(changed.replace("checksum", "x"), SchemaDecoder.NONE)).isEqualTo(order);
      assertThat(warnings).singleElement().asString().contains("\"valueDecoded\" is ignored");
    }
  }

  private byte[] value(String line, SchemaDecoder registry) throws Exception {
    return records(line.getBytes(UTF_8), registry, warnings::add, "--input", "JSON")
        .getFirst()
        .value();
  }

  @Test
  void producerSettingsFollowTheInputAndTheOptions() {
    var settings = new HashMap<String, Object>(Map.of("transactional.id", "app"));

    CommandLine.populateCommand(new ProduceSettings(), "-X", "acks=1", "-X", "linger.ms=2000")
        .apply(settings, 1_000, 50 << 20);

    assertThat(settings)
        .doesNotContainKey("transactional.id")
        .containsEntry("acks", "1")
        .containsEntry("delivery.timeout.ms", 2_000)
        .containsEntry("max.request.size", 51 << 20);
    assertThatThrownBy(CommandLine.populateCommand(new ProduceSettings(), "-X", "ack=1")::validate)
        .hasMessageContaining("did you mean acks?");
  }

  @Test
  void conflictingSourcesAreRejected() {
    assertThatThrownBy(() -> read("", "--tombstone", "-m", "a")).hasMessageContaining("only one");
  }

  @Test
  void rotationSkipsPartitionsWithoutALeader() {
    var leader = new Node(1, "broker", 9092);
    var none = new Node[0];
    List<PartitionInfo> partitions =
        List.of(
            new PartitionInfo("t", 0, leader, none, none),
            new PartitionInfo("t", 1, null, none, none),
            new PartitionInfo("t", 2, leader, none, none));
    var rotation = new ProduceRotation();

    assertThat(Stream.generate(() -> rotation.next(partitions)).limit(4))
        .containsExactlyInAnyOrder(0, 0, 2, 2);
  }

  private List<String> read(String input, String... args) throws Exception {
    return read(input.getBytes(UTF_8), args);
  }

  private List<String> read(byte[] input, String... args) throws Exception {
    return records(input, SchemaDecoder.NONE, warnings::add, args).stream()
        .map(ProduceInputTest::describe)
        .toList();
  }

  static List<ProduceRecord> records(
      byte[] input, SchemaDecoder registry, Consumer<String> warnings, String... args)
      throws Exception {
    ProduceInputOptions options = CommandLine.populateCommand(new ProduceInputOptions(), args);
    options.validate();
    var records = new ArrayList<ProduceRecord>();
    new ProduceInput(options, "t", () -> registry, warnings)
        .read(new ByteArrayInputStream(input), records::add);
    return records;
  }

  private static String describe(ProduceRecord record) {
    var text = new StringBuilder(text(record.key()) + "|" + text(record.value()));
    record.headers().forEach(each -> text.append("|" + each.key() + ":" + text(each.value())));
    return text.toString();
  }

  private static String text(byte[] bytes) {
    return bytes == null ? "null" : new String(bytes, UTF_8);
  }
}
