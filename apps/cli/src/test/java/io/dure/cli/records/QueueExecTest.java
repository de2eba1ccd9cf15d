package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.search.SearchedRecord.Decoding;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class QueueExecTest {
  private static final byte[] KEY = "k".getBytes(UTF_8);

  private static AcknowledgeType run(String command, byte[] key, String value) throws Exception {
    return new QueueExec(command, Decoding.NONE, record -> record.raw().value(), _ -> {})
        .process(new ConsumerRecord<>("orders", 2, 7, key, value.getBytes(UTF_8)));
  }

  @Test
  void exitStatusSelectsTheAcknowledgement() throws Exception {
    assertThat(run("exit 0", KEY, "")).isEqualTo(AcknowledgeType.ACCEPT);
    assertThat(run("exit 65", KEY, "")).isEqualTo(AcknowledgeType.REJECT);
    assertThat(run("exit 1", KEY, "")).isEqualTo(AcknowledgeType.RELEASE);
    assertThatThrownBy(() -> run("exit 127", KEY, "")).hasMessageContaining("Correct --exec");
  }

  @Test
  void recordDataIsNotInterpretedByTheShell() throws Exception {
    String command =
        "test \"$DURE_TOPIC $DURE_PARTITION $DURE_OFFSET $DURE_KEY $(cat)\""
            + " = 'orders 2 7 $(exit 1); ; exit 1'";

    assertThat(run(command, "$(exit 1);".getBytes(UTF_8), "; exit 1"))
        .isEqualTo(AcknowledgeType.ACCEPT);
  }

  @Test
  void keyThatIsNotTextIsPassedOnlyInBase64() throws Exception {
    String command = "test \"${DURE_KEY-unset} ${DURE_KEY_BASE64-unset} $DURE_KEY_SIZE\" = ";

    assertThat(
            List.of(
                run(command + "'unset AA== 1'", new byte[1], ""),
                run(command + "'unset /w== 1'", new byte[] {-1}, ""),
                run(command + "'unset unset -1'", null, ""),
                run(command + "'unset unset 200000'", new byte[200_000], "")))
        .containsOnly(AcknowledgeType.ACCEPT);
  }

  @Test
  void commandNeedNotReadALargeValue() throws Exception {
    assertThat(run("true", KEY, "x".repeat(1 << 20))).isEqualTo(AcknowledgeType.ACCEPT);
  }
}
