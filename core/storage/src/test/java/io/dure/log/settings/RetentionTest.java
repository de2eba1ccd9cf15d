package io.dure.log.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RetentionTest {
  @Test
  void onlyAKnownTimeExpires() {
    var retention = new Retention(1_000, -1, 0);

    assertThat(retention.hasExpired(0, 5_000)).isTrue();
    assertThat(retention.hasExpired(-1, 5_000)).isFalse();
  }
}
