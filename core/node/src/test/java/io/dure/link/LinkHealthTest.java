package io.dure.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkHealthTest {
  /**
   * Each character is a second. The direction works (+), fails while the peer is heard (-), or
   * fails while it is silent (s). In the result, B is a second in which the link is broken.
   */
  @ParameterizedTest
  @CsvSource({
    "permanent failure,   ++--------,         .......BBB",
    "repair,              ------++++++++,     .....BBBBBBB..",
    "one dead connection, ++--++++++++--+,    ...............",
    "repeated failures,   ++--+++--+++--+,    .......BBBBBBBB",
    "stopped peer,        ++ssssssssssss,     ..............",
    "short freeze,        ++ssss++++,         ..........",
    "long freeze,         ++ssssssssss-+++,   ................",
    "peer stops later,    -------ssssssss,    .....BBBBBBBB..",
  })
  void linkIsBrokenOnlyIfItKeepsFailingWhileThePeerRuns(
      String name, String samples, String expected) {
    var health = new LinkHealth();
    var broken = new StringBuilder();
    long heardMs = 0;
    for (int second = 0; second < samples.length(); second++) {
      char sample = samples.charAt(second);
      heardMs = sample == 's' ? heardMs : second * 1_000L;
      health.onSample(second * 1_000L, sample == '+', heardMs);
      broken.append(health.brokenMs().isPresent() ? 'B' : '.');
    }
    assertThat(broken).as(name).hasToString(expected);
  }
}
