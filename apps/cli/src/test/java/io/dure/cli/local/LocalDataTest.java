package io.dure.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalDataTest {
  @TempDir Path root;

  private LocalData cluster(String voters, int... nodes) throws IOException {
    var data = new LocalData(root);
    for (int node : nodes) {
      Files.createDirectories(data.directory(node));
      Files.writeString(data.directory(node).resolve("meta.properties"), "voters=" + voters);
    }
    return data;
  }

  @Test
  void minorityIsRejected() throws IOException {
    LocalData data = cluster("1,2,3", 1, 2, 3);

    assertThatThrownBy(() -> data.check(1))
        .hasMessageContainingAll("a cluster of 3 brokers", "majority", "with --nodes 3");
  }

  @Test
  void additionalBrokersAreRejected() throws IOException {
    LocalData data = cluster("1", 1);

    assertThatThrownBy(() -> data.check(3))
        .hasMessageContainingAll("a cluster of 1 broker,", "with --nodes 1", "--join");
  }

  @Test
  void omittedBrokerCausesWarning() throws IOException {
    LocalData data = cluster("1,2,3", 1, 2, 3, 4);

    assertThat(data.check(3).orElseThrow()).contains("broker 4 will be offline", "--nodes 4");
    assertThat(data.check(4)).isEmpty();
  }

  @Test
  void voterWithDeletedDataCanStart() throws IOException {
    assertThat(cluster("1,2,3", 2, 3).check(3)).isEmpty();
  }

  @Test
  void clusterThatNeverFormedCanStart() throws IOException {
    assertThat(cluster("", 1).check(3)).isEmpty();
  }

  @Test
  void dataOfSingleBrokerIsRecognized() throws IOException {
    Files.writeString(root.resolve("meta.properties"), "voters=1");

    assertThatThrownBy(() -> new LocalData(root).check(3)).hasMessageContaining("start --data");
    assertThat(new LocalData(root.resolve("local")).check(3).orElseThrow())
        .contains("a separate, empty cluster");
  }
}
