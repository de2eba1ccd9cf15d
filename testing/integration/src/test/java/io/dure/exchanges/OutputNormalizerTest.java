package io.dure.exchanges;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.exchanges.LineDifference.Line;
import io.dure.exchanges.LineDifference.Side;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutputNormalizerTest {
  @Test
  void onlyTimestampsPortsAndRandomIdsAreNormalized() {
    var plain = new OutputNormalizer(4711);

    assertThat(
            List.of(
                plain.of("127.0.0.1:4711 at 1766310000123"),
                plain.of("topic 4L6g3nShT-eMCtK--X86sw, 2026-12-21T10:00:00.5Z"),
                plain.of("member 0f0e0d0c-1111-2222-3333-0123456789ab"),
                plain.of("topic 4L6g3nShT-eMCtK--X86sw again, offset 47110, 3000 ms")))
        .containsExactly(
            "127.0.0.1:PORT at …",
            "topic #1, …",
            "member #2",
            "topic #1 again, offset 47110, 3000 ms");
  }

  @Test
  void insertedLineDoesNotAffectFollowingLines() {
    assertThat(LineDifference.of(List.of("a", "b", "c"), List.of("a", "x", "b", "c")))
        .containsExactly(
            new Line(Side.BOTH, "a"),
            new Line(Side.SECOND, "x"),
            new Line(Side.BOTH, "b"),
            new Line(Side.BOTH, "c"));
  }
}
