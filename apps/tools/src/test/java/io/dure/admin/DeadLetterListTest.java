package io.dure.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.DeadLetter.Source;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.DeadRecords.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class DeadLetterListTest {
  @Test
  void onlyWellFormedDeadLettersOfTheGroupAreSelected() {
    assertThat(letter("billing", "7")).map(DeadLetter::source).contains(source(7));
    assertThat(letter("other", "7")).isEmpty();
    assertThat(letter("billing", "-7")).isEmpty();
  }

  @Test
  void lastDeadLettersOfTheRecordsThatWereNotRedrivenAreListed() throws Exception {
    var states =
        new RecordStates(
            "billing",
            request ->
                new DeadRecords(
                    request.offsets().stream()
                        .map(it -> it == 9 ? State.PENDING : State.DEAD)
                        .toList(),
                    List.of()));
    var list = new DeadLetterList<String>(states, 2, false);
    list.add(source(4), 2, "b");
    list.add(source(3), 3, "c");
    list.add(source(4), 3, "earlier d");
    list.add(source(4), 3, "d");
    list.add(source(9), 4, "redriven");
    list.add(source(1), 1, "a");

    assertThat(list.finish()).map(DeadLetterList.Entry::shown).containsExactly("c", "d");
    assertThat(list.omitted()).isEqualTo(1);
  }

  private static Source source(long offset) {
    return new Source(new TopicPartition("orders", 0), Optional.empty(), offset);
  }

  private static Optional<DeadLetter> letter(String group, String offset) {
    var headers = Map.of("group", group, "topic", "orders", "partition", "0", "offset", offset);
    return DeadLetter.of(
        "billing", name -> Optional.ofNullable(headers.get(name.replace("__dlq.errors.", ""))));
  }
}
