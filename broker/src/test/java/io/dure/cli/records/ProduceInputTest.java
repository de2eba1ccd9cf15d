package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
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
            "{\"value\":{}}",
            "{\"valueBase64\":\"!\"}",
            "{\"value\":\"\",\"headers\":{\"a\":\"b\"}}",
            "{\"value\":\"\"}{\"value\":\"\"}")) {
      assertThatThrownBy(() -> read("{\"value\":\"\"}\n" + line, "--input", "JSON"))
          .hasMessageStartingWith("line 2: ");
    }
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
    ProduceInputOptions options = CommandLine.populateCommand(new ProduceInputOptions(), args);
    options.validate();
    var records = new ArrayList<String>();
    new ProduceInput(options, record -> records.add(describe(record)), warnings::add)
        .read(new ByteArrayInputStream(input.getBytes(UTF_8)));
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
