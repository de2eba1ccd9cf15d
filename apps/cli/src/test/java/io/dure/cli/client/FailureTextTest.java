package io.dure.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;

class FailureTextTest {
  private static String tooLarge(String message) {
    return FailureText.of(
        new ExecutionException(new RecordTooLargeException(message)),
        () -> new RequiredAccess(new ClusterOptions(), List.of()));
  }

  @Test
  void recordAboveALimitOfTheClientNamesTheRemedy() {
    assertThat(
            tooLarge(
                "The message is 7000088 bytes when serialized which is larger than 1048576, which"
                    + " is the value of the max.request.size configuration."))
        .contains("7000088", "max.request.size=BYTES", "--command-config");
    assertThat(
            tooLarge(
                "The message is 40000088 bytes when serialized which is larger than the total"
                    + " memory buffer you have configured with the buffer.memory configuration."))
        .contains("buffer.memory=BYTES", "--command-config");
  }

  @Test
  void recordAboveTheTopicsLimitDoesNotBlameTheClient() {
    assertThat(tooLarge("The batch exceeds max.message.bytes.")).doesNotContain("--command-config");
  }
}
