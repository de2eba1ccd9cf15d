package io.dure.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.rpc.MirrorAdminRequest.VerifyMirror;
import io.dure.rpc.Verification;
import io.dure.rpc.Verification.State;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class VerifierTest {
  private static Verification in(State state) {
    return new Verification(state, 0, 5, 5, 5, 100, "");
  }

  private static List<State> verify(ScriptedAdmin admin, int partitions) throws Exception {
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(i -> new TopicPartition("a", i)).toList();
    return new Verifier(admin, "old", 0)
        .run(all, 60_000, _ -> {}).stream().map(it -> it.outcome().state()).toList();
  }

  @Test
  void failedRunStartsAgainFromItsFirstPart() throws Exception {
    var admin =
        ScriptedAdmin.of(
            in(State.RUNNING),
            in(State.FAILED),
            new TimeoutException("lost"),
            in(State.RUNNING),
            in(State.EQUAL));

    assertThat(verify(admin, 1)).containsExactly(State.EQUAL);
    List<VerifyMirror> sent = admin.requests.stream().map(VerifyMirror.class::cast).toList();
    assertThat(sent).map(VerifyMirror::part).containsExactly(0, 1, 0, 0, 1);
    assertThat(sent.stream().map(VerifyMirror::run).distinct()).hasSize(3);
  }

  @Test
  void timeoutIsNotBlamedOnThisCluster() throws Exception {
    var admin = ScriptedAdmin.of(new TimeoutException("No response from 127.0.0.1:9092"));

    var results =
        new Verifier(admin, "old", 0).run(List.of(new TopicPartition("a", 0)), 60_000, _ -> {});

    assertThat(results.getFirst().outcome().detail())
        .contains("source may not be responding")
        .doesNotContain("9092");
  }

  @Test
  void differenceIsFinalAndDoesNotEndTheVerification() throws Exception {
    var admin = ScriptedAdmin.of(in(State.DIFFERENT));

    assertThat(verify(admin, 50)).hasSize(50).containsOnly(State.DIFFERENT);
    assertThat(admin.requests).hasSize(50);
  }

  @Test
  void unreachableSourceCostsABoundedNumberOfRequests() throws Exception {
    var admin = ScriptedAdmin.of(in(State.FAILED));

    assertThat(verify(admin, 1_000)).hasSize(1_000).containsOnly(State.FAILED);
    assertThat(admin.requests).hasSizeLessThan(2 * Verifier.MAX_FAILURES * Verifier.MAX_ATTEMPTS);
  }
}
