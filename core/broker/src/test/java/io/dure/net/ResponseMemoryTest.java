package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.memory.Budget;
import io.dure.memory.SmallBudgets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which connections are closed when unsent responses exceed their share. */
class ResponseMemoryTest {
  private final ResponseMemory memory =
      new ResponseMemory(SmallBudgets.of(Budget.RESPONSES, 1_000));
  private final List<String> evicted = new ArrayList<>();

  private ResponseMemory.Holder block(String name, long bytes, long lastReadMs) {
    ResponseMemory.Holder holder = () -> evicted.add(name);
    memory.onBlocked(holder, bytes, lastReadMs);
    return holder;
  }

  @Test
  void leastRecentlyReadLargeBacklogIsEvicted() {
    block("tiny", 10, 1);
    block("newer", 400, 3);
    block("oldest", 400, 2);
    block("newest", 400, 4);
    assertThat(evicted).isEmpty();

    block("one more", 400, 5);

    assertThat(evicted).containsExactly("oldest");
  }

  @Test
  void oneResponseAboveTheShareIsSent() {
    block("huge", 5_000, 1);
    block("usual", 400, 2);

    assertThat(evicted).isEmpty();
  }

  @Test
  void backlogThatWasSentNoLongerCounts() {
    for (int i = 0; i < 10; i++) {
      memory.remove(block("reader", 900, i));
    }

    assertThat(evicted).isEmpty();
  }
}
