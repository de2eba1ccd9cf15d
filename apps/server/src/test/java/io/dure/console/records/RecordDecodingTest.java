package io.dure.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.console.FakeNode;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Visible;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.ConsoleRequest.OneRecord;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.Search;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.PartitionPage;
import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaId;
import io.dure.schema.SchemaId.HeaderLookup;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a leader shows and searches decoded records, within its time limit. */
@Timeout(60)
class RecordDecodingTest {
  private static final Conditions NO_CONDITIONS =
      new Conditions(
          List.of(),
          Optional.empty(),
          List.of(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  private static final int KNOWN = 1;
  private static final int SLOW = 2;
  private static final int UNKNOWN = 3;

  private static final Conditions EVEN =
      new Conditions(
          List.of(),
          Optional.empty(),
          List.of(),
          List.of("even=true"),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  private final FakeNode node = new FakeNode();
  private final TreeMap<Long, Entry> log = new TreeMap<>();
  private final CompletableFuture<Boolean> registryResponds = new CompletableFuture<>();
  private final RecordSearch search = new RecordSearch(node);
  private final SchemaDecoder decoder = (_, data, _, _) -> decode(data);

  private SchemaDecoder.Result decode(byte @Nullable [] data) {
    int id =
        SchemaId.of(SchemaId.RecordPart.VALUE, data, HeaderLookup.NONE)
            .map(SchemaId::number)
            .orElse(0);
    if (data == null || id == 0) {
      return new SchemaDecoder.Plain();
    }
    if (id == UNKNOWN || (id == SLOW && !registryResponds.join())) {
      return new SchemaDecoder.Undecodable(id, "no such schema");
    }
    return new SchemaDecoder.Decoded(id, "AVRO", "{\"even\":" + (data[5] % 2 == 0) + "}");
  }

  @BeforeEach
  void createLog() {
    node.stored.put(FakeNode.partition("orders", 0), log);
  }

  private void append(ByteBuffer value) {
    long offset = log.size();
    log.put(
        offset,
        new Entry(offset, offset, Optional.empty(), Optional.of(value), List.of(), Visible.YES));
  }

  private void appendFramed(int schemaId, int bytes) {
    append(ByteBuffer.allocate(bytes).putInt(1, schemaId).put(5, (byte) log.size()));
  }

  private Search.Response page(From from, Part part, Conditions conditions) {
    var query = new Records("orders", from, 4, "", List.of(part));
    return search.page(FakeNode.topicId("orders"), query, conditions, decoder).orElseThrow();
  }

  /** Returns the offsets of the matches on all pages, starting with the given part. */
  private List<Long> matches(From from, Part first) {
    List<Long> offsets = new ArrayList<>();
    Part part = first;
    PartitionPage page;
    do {
      page = page(from, part, EVEN).parts().getFirst();
      page.found().forEach(found -> offsets.add(found.offset()));
      part = Part.rest(page);
    } while (page.remaining() > 0);
    return offsets;
  }

  @Test
  void plainAndDecodedMatchesAreFoundOnceInBothDirections() {
    for (int i = 0; i < 40; i++) {
      if (i % 3 == 0) {
        append(ByteBuffer.wrap(("{\"even\":" + (i % 2 == 0) + "}").getBytes(UTF_8)));
      } else {
        appendFramed(KNOWN, i < 10 ? 1 << 20 : 6);
      }
    }
    List<Long> even = LongStream.range(0, 20).map(i -> 2 * i).boxed().toList();

    assertThat(matches(new From.Earliest(), Part.all(0))).isEqualTo(even);
    assertThat(matches(new From.Latest(), Part.all(0))).isEqualTo(even.reversed());
  }

  @Test
  @Tag("slow")
  void slowRegistryEndsTheResponseWithoutSkippingRecords() {
    appendFramed(SLOW, 6);
    appendFramed(KNOWN, 6);
    appendFramed(KNOWN, 6);

    PartitionPage stalled = page(new From.Earliest(), Part.all(0), EVEN).parts().getFirst();
    assertThat(stalled.remaining()).isEqualTo(3);
    var one =
        new OneRecord(
            new TopicPartition("orders", 0),
            0,
            0,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    assertThat(
            search
                .one(FakeNode.partition("orders", 0), one, decoder)
                .flatMap(OneRecord.Response::record))
        .hasValueSatisfying(record -> assertThat(record.json()).contains("\"decoding\":true"));
    registryResponds.complete(true);

    assertThat(matches(new From.Earliest(), Part.rest(stalled))).containsExactly(0L, 2L);
  }

  @Test
  void undecodableValueIsListedWithItsReasonAndReportedByASearch() {
    appendFramed(UNKNOWN, 6);

    Search.Response listed = complete(NO_CONDITIONS);

    assertThat(listed.parts().getFirst().found().getFirst().json())
        .contains("\"valueSchema\":3,\"valueSchemaError\":\"no such schema\"");
    assertThat(listed.decodeError()).isEmpty();
    assertThat(complete(EVEN).decodeError()).contains("schema 3: no such schema");
  }

  /** Repeats a request until it has read the whole log. */
  private Search.Response complete(Conditions conditions) {
    Search.Response response;
    do {
      response = page(new From.Latest(), Part.all(0), conditions);
    } while (response.parts().getFirst().remaining() > 0);
    return response;
  }
}
