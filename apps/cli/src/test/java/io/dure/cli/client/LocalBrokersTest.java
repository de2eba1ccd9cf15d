package io.dure.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LocalBrokersTest {
  private static final String UP = "1@127.0.0.1:9092,2@127.0.0.1:9093,3@127.0.0.1:9094";

  private static List<String> broker(int port, String cluster) {
    return List.of("io.dure.server.Main", "--listen", "127.0.0.1:" + port, "--cluster", cluster);
  }

  @Test
  void otherBrokersOfTheClusterAreFound() {
    assertThat(LocalBrokers.others("127.0.0.1:9092", Stream.of(broker(9094, UP), broker(9093, UP))))
        .contains("127.0.0.1:9093,127.0.0.1:9094");
  }

  @Test
  void brokerThatHasJoinedIsFound() {
    var joined =
        List.of("io.dure.server.Main", "--listen", "127.0.0.1:9095", "--join", "127.0.0.1:9092");

    assertThat(LocalBrokers.others("127.0.0.1:9092", Stream.of(joined))).contains("127.0.0.1:9095");
  }

  @Test
  void otherClustersAndOtherProgramsAreIgnored() {
    Stream<List<String>> processes =
        Stream.of(
            broker(9093, "1@127.0.0.1:9093,2@127.0.0.1:9094"),
            broker(9092, UP),
            List.of("io.dure.server.Main", "--listen", "127.0.0.1:9095", "--cluster"),
            List.of("echo", "--listen", "127.0.0.1:9094", "--cluster", UP));

    assertThat(LocalBrokers.others("127.0.0.1:9092", processes)).isEmpty();
  }
}
