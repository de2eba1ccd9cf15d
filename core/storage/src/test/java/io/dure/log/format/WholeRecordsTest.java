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
  void recordWithTooManyHeadersIsAbridged(String codec) {
    ByteBuffer batch =
        MemoryRecords.withRecords(
                Compression.of(codec).build(),
                withHeaders(WholeRecords.MAX_HEADERS),
                withHeaders(WholeRecords.MAX_HEADERS + 1),
                withHeaders(1))
            .buffer();
    List<String> seen = new ArrayList<>();
    Optional<String> flaw =
        BatchRecords.read(
            batch,
            0,
            Long.MAX_VALUE,
            (it, omittedBytes) ->
                seen.add(it.headers().length + (omittedBytes > 0 ? " of more" : "")));
    assertThat(seen).containsExactly("65536", "65536 of more", "1");
    assertThat(flaw).isEmpty();
  }
}
