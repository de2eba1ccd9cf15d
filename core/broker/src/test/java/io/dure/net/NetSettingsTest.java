package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetSettingsTest {
  @ParameterizedTest
  @CsvSource({"-1, -1", "0, 0", "1, 102400", "65536, 102400", "1048576, 1048576"})
  void receiveBufferIsLargerThanASegmentOrLeftToTheSystem(int configured, int effective) {
    var settings = new NetSettings(1 << 20, 4 << 20, 600_000, 100, 1 << 20, configured);
    assertThat(settings.receiveBufferBytes()).isEqualTo(effective);
  }
}
