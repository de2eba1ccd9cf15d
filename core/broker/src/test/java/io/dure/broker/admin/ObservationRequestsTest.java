package io.dure.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.rpc.AdminRequest.ReadAuditLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ObservationRequestsTest {
  private static Optional<ReadAuditLog.Response> part(boolean truncated, long... timesMs) {
    var lines =
        LongStream.of(timesMs).mapToObj(it -> new ReadAuditLog.Line(it, 1, "ann", "change"));
    return Optional.of(new ReadAuditLog.Response(lines.toList(), truncated, List.of()));
  }

  @Test
  void mergedLogHasNoGapAndNamesSilentBrokers() {
    Map<Integer, Optional<ReadAuditLog.Response>> parts =
        Map.of(1, part(true, 5, 7), 2, part(false, 1, 6), 3, Optional.empty());

    var merged = ObservationRequests.merge(parts, 10);

    assertThat(merged.entries()).map(ReadAuditLog.Line::timeMs).containsExactly(5L, 6L, 7L);
    assertThat(merged.truncated()).isTrue();
    assertThat(merged.missingBrokers()).containsExactly(3);
    assertThat(ObservationRequests.merge(parts, 1).entries())
        .map(ReadAuditLog.Line::timeMs)
        .containsExactly(7L);
  }
}
