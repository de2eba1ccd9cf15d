package io.dure.cli.cluster;

import static io.dure.cli.cluster.RemoteCheckup.Standing.CONTROLLER;
import static io.dure.cli.cluster.RemoteCheckup.Standing.KNOWS_CONTROLLER;
import static io.dure.cli.cluster.RemoteCheckup.Standing.NO_CONTROLLER;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.cluster.RemoteCheckup.Candidate;
import io.dure.cli.cluster.RemoteCheckup.Result;
import io.dure.doctor.Finding;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.rpc.AdminRequest.RunCheckup;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;

/** The first word of an address determines how its broker responds. */
class RemoteCheckupTest {
  private static final RunCheckup.Response HEALTHY = new RunCheckup.Response(List.of(), 3, 6);

  private final List<String> requested = new ArrayList<>();

  private RunCheckup.Response send(String address) throws IOException {
    requested.add(address);
    return switch (address.split(" ", -1)[0]) {
      case "old" -> throw new UnsupportedVersionException("Upgrade the broker.");
      case "frozen" -> throw new SocketTimeoutException("Read timed out");
      case "busy" -> throw new ThrottlingQuotaExceededException("Too many checkups.");
      case "denying" -> throw new ClusterAuthorizationException("Not authorized.");
      default -> HEALTHY;
    };
  }

  private Result run(Candidate... candidates) {
    return new RemoteCheckup(this::send).run(List.of(candidates));
  }

  private Result runAt(String... addresses) {
    return run(
        Stream.of(addresses)
            .map(it -> new Candidate(it, KNOWS_CONTROLLER))
            .toArray(Candidate[]::new));
  }

  @Test
  void controllerIsPreferred() {
    assertThat(run(new Candidate("a", KNOWS_CONTROLLER), new Candidate("b", CONTROLLER)))
        .isEqualTo(new Result.Checked("b", HEALTHY));
  }

  @Test
  void isolatedBrokerIsUsedOnlyIfNoBrokerKnowsAController() {
    var isolated = new Candidate("isolated", NO_CONTROLLER);

    assertThat(run(isolated, new Candidate("old", CONTROLLER))).isEqualTo(new Result.Unsupported());
    assertThat(run(isolated)).isEqualTo(new Result.Checked("isolated", HEALTHY));
  }

  @Test
  void brokersThatCannotRunTheCheckupAreSkipped() {
    assertThat(runAt("old 1", "old 2", "old 3", "frozen", "busy", "new"))
        .isEqualTo(new Result.Checked("new", HEALTHY));
  }

  @Test
  void clusterOfAnEarlierReleaseIsNotReportedAsHealthy() {
    assertThat(runAt("old 1", "old 2").findings())
        .containsExactly(Finding.of(Code.CHECKUP_UNSUPPORTED, Severity.MEDIUM));
  }

  @Test
  void thirdFailureEndsTheAttempts() {
    assertThat(runAt("frozen 1", "frozen 2", "busy", "new").findings())
        .containsExactly(
            Finding.of(
                Code.CHECKUP_FAILED, Severity.HIGH, "address", "busy", "why", "Too many checkups"));
  }

  @Test
  void denialIsNotRetried() {
    assertThat(runAt("denying", "new")).isEqualTo(new Result.Denied());
    assertThat(requested).containsExactly("denying");
  }
}
