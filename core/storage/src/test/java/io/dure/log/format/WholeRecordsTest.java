package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WholeRecordsTest {
  private static SimpleRecord withHeaders(int count) {
    var headers = new Header[count];
    Arrays.fill(headers, new RecordHeader("", null));
    return new SimpleRecord(1, new byte[] {1}, new byte[] {2}, headers);
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip"})
  void recordWithTooManyHeadersIsNotDecoded(String codec) {
    ByteBuffer batch =
        MemoryRecords.withRecords(
                Compression.of(codec).build(),
                withHeaders(WholeRecords.MAX_HEADERS),
                withHeaders(WholeRecords.MAX_HEADERS + 1))
            .buffer();
    List<Integer> counts = new ArrayList<>();
    Optional<String> flaw =
        BatchRecords.read(
            batch, 0, BatchRecords.Extent.WHOLE_RECORDS, it -> counts.add(it.headers().length));
    assertThat(counts).containsExactly(WholeRecords.MAX_HEADERS);
    assertThat(flaw).contains("a record has more than 65536 headers");
  }
}
