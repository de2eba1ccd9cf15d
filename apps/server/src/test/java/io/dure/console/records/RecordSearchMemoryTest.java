package io.dure.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.console.FakeNode;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Header;
import io.dure.console.records.LocalRecordReader.Visible;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.rpc.PartitionPage;
import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaId;
import io.dure.schema.SchemaId.HeaderLookup;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The console reads and decodes records within its budget. */
class RecordSearchMemoryTest {
  private static final Conditions NO_CONDITIONS =
      new Conditions(
          List.of(),
          Optional.empty(),
          List.of(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  private static final int LIMIT = 1_000_000;

  private final FakeNode node = new FakeNode();
  private final TreeMap<Long, Entry> log = new TreeMap<>();

  RecordSearchMemoryTest() {
    node.budget.setLimitBytes(LIMIT);
    node.stored.put(FakeNode.partition("orders", 0), log);
  }

  private void append(ByteBuffer value, Header... headers) {
    long offset = log.size();
    log.put(
        offset,
        new Entry(
            offset, offset, Optional.empty(), Optional.of(value), List.of(headers), Visible.YES));
  }

  private PartitionPage page(SchemaDecoder decoder, Part part) {
    var query = new Records("orders", new From.Earliest(), 500, "", List.of(part));
    return new RecordSearch(node)
        .page(FakeNode.topicId("orders"), query, NO_CONDITIONS, decoder)
        .orElseThrow()
        .parts()
        .getFirst();
  }

  @Test
  void headerNamesAreTruncatedInAList() {
    append(ByteBuffer.allocate(1), new Header("h".repeat(100_000), Optional.empty()));

    assertThat(page(SchemaDecoder.NONE, Part.all(0)).found().getFirst().json())
        .hasSizeLessThan(1_000)
        .contains("hhh…");
  }

  @Test
  void pageThatExceedsTheBudgetContinuesInTheNextResponse() {
    for (int i = 0; i < 500; i++) {
      append(ByteBuffer.allocate(1_000));
    }
    List<Long> offsets = new ArrayList<>();
    for (Part part = Part.all(0); offsets.size() < log.size(); ) {
      PartitionPage page = page(SchemaDecoder.NONE, part);
      assertThat(page.found().stream().mapToInt(it -> it.json().length()).sum())
          .isBetween(1, LIMIT / 5);
      page.found().forEach(it -> offsets.add(it.offset()));
      part = Part.rest(page);
    }

    assertThat(offsets).isEqualTo(LongStream.range(0, 500).boxed().toList());
    assertThat(node.budget.usedBytes()).isZero();
  }

  @Test
  void decoderIsLimitedToMemoryThatIsReserved() {
    append(ByteBuffer.allocate(6).putInt(1, 7));
    var decoder =
        new SchemaDecoder() {
          @Override
          public Result decode(byte @Nullable [] data) {
            return new Undecodable(7, "unlimited");
          }

          @Override
          public Result decode(
              SchemaId.RecordPart part,
              byte @Nullable [] data,
              HeaderLookup headers,
              long maxHeapBytes) {
            return new Undecodable(7, "reserved: " + (maxHeapBytes <= node.budget.usedBytes()));
          }
        };

    PartitionPage page = page(decoder, Part.all(0));
    while (page.remaining() > 0) { // decoding has a time limit
      page = page(decoder, Part.rest(page));
    }
    assertThat(page.found().getFirst().json()).contains("reserved: true");
  }
}
