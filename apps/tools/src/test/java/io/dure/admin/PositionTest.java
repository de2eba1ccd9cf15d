package io.dure.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.Position.Resolved;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PositionTest {
  /** Resolves a position in a log of the offsets 10 to 19, to which a later record is appended. */
  private static Resolved<String> resolve(Position position, int appendAfterLookups) {
    var found = new ArrayList<Map<String, Long>>();
    for (long timestampMs : position.lookups()) {
      boolean isAppended = found.size() >= appendAfterLookups;
      long end = isAppended ? 21 : 20;
      long byTime = isAppended ? 20 : -1;
      found.add(
          Map.of(
              "p",
              timestampMs == Position.START ? 10 : timestampMs == Position.END ? end : byTime));
    }
    return position.resolve(List.of("p"), found).getFirst();
  }

  @Test
  void recordWrittenDuringATimeLookupIsNeitherSkippedNorDeleted() {
    for (int lookups = 0; lookups <= 3; lookups++) {
      Resolved<String> resolved = resolve(new Position.Since(5_000), lookups);

      assertThat(resolved.offset()).as("appended after %d lookups", lookups).isEqualTo(20);
      assertThat(resolved.isInRange()).isTrue();
    }
  }

  @Test
  void onlyAnExplicitOffsetCanBeOutOfRange() {
    assertThat(resolve(new Position.Earliest(), 3)).isEqualTo(new Resolved<>("p", 10, 20, 10));
    assertThat(resolve(new Position.Latest(), 3)).isEqualTo(new Resolved<>("p", 10, 20, 20));
    assertThat(resolve(new Position.Exactly(21), 3).isInRange()).isFalse();
    assertThat(resolve(new Position.Exactly(9), 3).isInRange()).isFalse();
    assertThat(resolve(new Position.Exactly(9), 3).preceding()).isZero();
  }
}
