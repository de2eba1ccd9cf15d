package io.dure.cli.queue;

import static io.dure.base.JsonAssertions.assertJson;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.DeadLetter.Source;
import io.dure.admin.Position;
import io.dure.rpc.AdminRequest.RedriveRecords.Response;
import io.dure.rpc.DeadRecords.State;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.junit.jupiter.api.Test;

class RedriveTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private final Redrive redrive = new Redrive();
  private final List<List<Long>> batches = new ArrayList<>();

  @Test
  void duplicatesAreSentOnceInBatches() throws Exception {
    for (int i = 0; i < 5_000; i++) {
      redrive.add(source(ORDERS, i % 2_500), State.DEAD);
    }

    redrive.run((_, _, offsets) -> {
      batches.add(offsets);
      var states = new ArrayList<>(Collections.nCopies(offsets.size(), State.DEAD));
      states.set(0, State.PENDING);
      return new Response(offsets.size() - 1, states);
    });

    assertThat(batches).extracting(List::size).containsExactly(1_000, 1_000, 500);
    assertThat(List.of(redrive.sum(Redrive.Row::redriven), redrive.sum(Redrive.Row::pending)))
        .containsExactly(2_497L, 3L);
  }

  @Test
  void deletedRecordsDoNotStopTheOthers() throws Exception {
    for (int i = 0; i < 10; i++) {
      redrive.add(source(ORDERS, i), State.DEAD);
    }
    redrive.add(source(new TopicPartition("deleted", 0), 0), State.DEAD);
    redrive.keepWithin(List.of(new Position.Resolved<>(ORDERS, 2, 9, 2)));

    redrive.run((_, _, offsets) -> {
      if (offsets.contains(5L)) {
        throw new OffsetOutOfRangeException("deleted");
      }
      batches.add(offsets);
      return new Response(offsets.size(), List.of());
    });

    assertThat(batches.stream().flatMap(List::stream)).containsExactly(2L, 3L, 4L, 6L, 7L, 8L);
    assertThat(redrive.sum(Redrive.Row::deleted)).isEqualTo(5);
    assertJson(
        Json.write(redrive.rows()),
        """
        [{'topic':'deleted','partition':0,'records':1,'redriven':0,'pending':0,'deleted':1,
          'completed':0,'replaced':0,'unread':0},
         {'topic':'orders','partition':0,'records':10,'redriven':6,'pending':0,'deleted':4,
          'completed':0,'replaced':0,'unread':0}]
        """);
  }

  @Test
  void topicIdIsThatOfTheLastRecord() throws Exception {
    redrive.add(new Source(ORDERS, Optional.of("source"), 3), State.DEAD);
    redrive.add(new Source(ORDERS, Optional.of("copy"), 9), State.DEAD);
    redrive.add(new Source(ORDERS, Optional.of("source"), 5), State.DEAD);
    List<Optional<String>> ids = new ArrayList<>();

    redrive.run((_, id, offsets) -> {
      ids.add(id);
      return new Response(offsets.size(), List.of());
    });

    assertThat(ids).containsExactly(Optional.of("copy"));
  }

  private static Source source(TopicPartition partition, long offset) {
    return new Source(partition, Optional.empty(), offset);
  }
}
