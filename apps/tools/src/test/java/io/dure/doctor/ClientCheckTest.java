package io.dure.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.doctor.Finding.Code;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.ClientStatus.Count;
import io.dure.rpc.ClientStatus.Failure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClientCheckTest {
  private static final long NOW_MS = 1_000_000;

  private static ClientStatus client(
      String id, String topic, boolean isRoutine, int repeats, long agoMs) {
    var none = new Count(0, 0);
    var failure =
        new Failure(
            "INVALID_RECORD", "Produce", topic, isRoutine, none, repeats, 0, NOW_MS - agoMs);
    return new ClientStatus(
        new ClientStatus.Key("User:ann", id, "kcat 1", "10.0.0.1"),
        1,
        NOW_MS,
        none,
        none,
        none,
        none,
        none,
        none,
        none,
        none,
        Map.of(),
        List.of(failure),
        List.of());
  }

  private static List<Finding> findings(ClientStatus... clients) {
    var response = new ListClients.Response(List.of(clients), false, List.of(), false, 0);
    return ClientCheck.of(Optional.of(response), Set.of(1), it -> !it.equals("hidden"), NOW_MS);
  }

  @Test
  void failuresOfAUsersClientsAreAddedAndTheLastClientIsNamedAsText() {
    assertThat(
            findings(
                client("a", "orders", false, 5, 9), client("\u001b{user}", "orders", false, 5, 1)))
        .map(FindingTexts.ENGLISH::description)
        .containsExactly(
            "Requests of user ann keep failing with INVALID_RECORD: 10 times, most recently from client"
                + " \\u001b{user} at 10.0.0.1 (Produce, orders).");
  }

  @Test
  void rareRoutineAndPastErrorsAreNotReported() {
    assertThat(
            findings(
                client("a", "", false, 9, 0),
                client("b", "", true, 99, 0),
                client("c", "", false, 99, Failure.QUIET_MS)))
        .isEmpty();
  }

  @Test
  void topicThatTheUserMayNotDescribeIsNotNamed() {
    assertThat(findings(client("a", "hidden", false, 10, 0)).getFirst().facts().toString())
        .doesNotContain("hidden");
  }

  @Test
  void partialResultIsReportedExceptForBrokersThatHaveTheirOwnFinding() {
    var partial = new ListClients.Response(List.of(), true, List.of(2, 3), false, 0);

    assertThat(ClientCheck.of(Optional.of(partial), Set.of(1, 2), _ -> true, NOW_MS))
        .containsExactly(
            Finding.of(Code.CLIENTS_UNKNOWN, Finding.Severity.LOW, "brokers", "2"),
            Finding.of(Code.MANY_CLIENTS_FAILING, Finding.Severity.LOW));
  }
}
