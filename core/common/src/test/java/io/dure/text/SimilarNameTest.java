package io.dure.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SimilarNameTest {
  private static final List<String> KNOWN =
      List.of("num.partitions", "log.retention.ms", "log.retention.minutes", "cluster");

  @Test
  void typosAreMatchedToKnownName() {
    assertThat(SimilarName.of("num.partitons", KNOWN)).contains("num.partitions");
    assertThat(SimilarName.of("num.partittions", KNOWN)).contains("num.partitions");
    assertThat(SimilarName.of("log.retentoin.ms", KNOWN)).contains("log.retention.ms");
    assertThat(SimilarName.of("NUM_PARTITIONS", KNOWN)).contains("num.partitions");
    assertThat(SimilarName.of("clustr", KNOWN)).contains("cluster");
  }

  @Test
  void unrelatedNameIsNotMatched() {
    assertThat(SimilarName.of("log.retention.hours", KNOWN)).isEmpty();
    assertThat(SimilarName.of("port", KNOWN)).isEmpty();
    assertThat(SimilarName.of("", KNOWN)).isEmpty();
  }
}
