package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class TenantTurnsTest {
  @Test
  void tenantWithManyTasksDelaysAnotherByOnlyOne() {
    Queue<Runnable> thread = new ArrayDeque<>();
    var turns = new TenantTurns(thread::add, 1);
    List<String> order = new ArrayList<>();
    for (String task : List.of("a1", "a2", "a3", "b1", "b2")) {
      turns.execute(task.substring(0, 1), () -> order.add(task));
    }

    while (!thread.isEmpty()) {
      thread.remove().run();
    }

    assertThat(order).containsExactly("a1", "b1", "a2", "b2", "a3");
  }
}
