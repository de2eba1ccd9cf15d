package io.dure.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.Denial;
import io.dure.console.FakeNode;
import io.dure.metadata.Access;
import io.dure.operations.Doctor;
import io.dure.operations.LagProblems;
import io.dure.rpc.AdminRequest.RunCheckup;
import io.dure.wire.WireError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class CheckupRequestsTest {
  private final Queue<Runnable> threads = new ArrayDeque<>();
  private final List<RunCheckup.Response> responses = new ArrayList<>();
  private final List<Denial> denials = new ArrayList<>();
  private final CheckupRequests requests =
      new CheckupRequests(
          new Doctor(
              new FakeNode(), () -> new LagProblems(List.of(), 0, List.of(), false), Runnable::run),
          threads::add);

  private void send() {
    requests.handle(Access.ALL, responses::add, denials::add);
  }

  @Test
  void requestsRunOffTheEventLoopAndAreRejectedAboveTheLimit() {
    for (int i = 0; i <= CheckupRequests.MAX_PENDING; i++) {
      send();
    }
    assertThat(responses).isEmpty();
    assertThat(denials).map(Denial::error).containsExactly(WireError.THROTTLING_QUOTA_EXCEEDED);

    threads.remove().run();
    send();

    assertThat(responses).hasSize(1);
    assertThat(denials).hasSize(1);
    assertThat(threads).hasSize(CheckupRequests.MAX_PENDING);
  }
}
