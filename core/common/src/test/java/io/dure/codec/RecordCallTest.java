package io.dure.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationTargetException;
import org.junit.jupiter.api.Test;

class RecordCallTest {
  private record Sample(long offset, String name) {
    Sample {
      if (offset < 0) {
        throw new IllegalArgumentException("negative offset");
      }
    }
  }

  @Test
  void resultsAndFailuresAreTheSameOnceACallIsFrequent() throws Exception {
    RecordCall create =
        RecordCall.of(Sample.class.getDeclaredConstructor(long.class, String.class));
    RecordCall offset = RecordCall.of(Sample.class.getDeclaredMethod("offset"));
    for (int round = 0; round < 2; round++) {
      assertThatThrownBy(() -> create.call(new Object[] {-1L, "a"}))
          .isInstanceOf(InvocationTargetException.class)
          .hasRootCauseMessage("negative offset");
      for (long i = 0; i < RecordCall.FREQUENT_CALLS; i++) {
        Object sample = create.call(new Object[] {i, "a"});
        assertThat(sample).isEqualTo(new Sample(i, "a"));
        assertThat(offset.call(sample)).isEqualTo(i);
      }
    }
  }
}
