package io.dure.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimLinksTest {
  private static final NodeId A1 = new NodeId(1);
  private static final NodeId A2 = new NodeId(2);
  private static final NodeId B = new NodeId(3);

  @Test
  void framesBetweenTwoRacksQueueOnOneLinkPerDirection() {
    var links = new SimLinks().withRacks(List.of("a", "a", "b")).withLink("a", "b", 60, 1_000_000);

    assertThat(links.transmit(A1, B, 5_000, 0)).isEqualTo(35_000);
    assertThat(links.transmit(A2, B, 1_000, 0)).isEqualTo(36_000);
    assertThat(links.transmit(B, A1, 1_000, 0)).isEqualTo(31_000);
    assertThat(links.transmit(A1, A2, 1_000, 0)).isZero();
    assertThat(links.transmit(A1, B, 1_000, 100_000)).isEqualTo(131_000);
  }
}
