package io.dure.cli.cluster;

import io.dure.cli.client.FailureText;
import io.dure.doctor.CheckupResponses;
import io.dure.doctor.Finding;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.rpc.AdminRequest.RunCheckup;
import io.dure.text.PrintableText;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Chooses a broker that can run the checkup, and requests it.
 *
 * <p>A broker that knows no controller is used only if none does, because an isolated broker would
 * report an outage of the whole cluster.
 */
record RemoteCheckup(Sender sender) {
  /** The number of brokers that may fail, because each of them can cost a timeout. */
  private static final int MAX_FAILURES = 3;

  /** Sends the request once to one broker. A rejection is a {@link KafkaException}. */
  @FunctionalInterface
  interface Sender {
    RunCheckup.Response send(String address) throws IOException;
  }

  /** What a broker knows about the controller. The best source of a checkup comes first. */
  enum Standing {
    /** It has the newest metadata, and knows the lag of the voters. */
    CONTROLLER,
    KNOWS_CONTROLLER,
    NO_CONTROLLER
  }

  /** A broker that has responded to a Metadata request. */
  record Candidate(String address, Standing standing) {}

  sealed interface Result {
    List<Finding> findings();

    record Checked(String address, RunCheckup.Response response) implements Result {
      @Override
      public List<Finding> findings() {
        return CheckupResponses.findings(response);
      }
    }

    record Denied() implements Result {
      @Override
      public List<Finding> findings() {
        return List.of(Finding.of(Code.RIGHTS_MISSING, Severity.LOW));
      }
    }

    /** The brokers run Apache Kafka or an earlier release. */
    record Unsupported() implements Result {
      @Override
      public List<Finding> findings() {
        return List.of(Finding.of(Code.CHECKUP_UNSUPPORTED, Severity.MEDIUM));
      }
    }

    record Failed(String address, String why) implements Result {
      @Override
      public List<Finding> findings() {
        return List.of(
            Finding.of(Code.CHECKUP_FAILED, Severity.HIGH, "address", address, "why", why));
      }
    }
  }

  /**
   * Tries the brokers in turn. If any knows a controller, the others are not used: they are cut off
   * from the cluster, and would report their own isolation as an outage.
   */
  Result run(List<Candidate> candidates) {
    boolean hasController =
        candidates.stream().anyMatch(it -> it.standing() != Standing.NO_CONTROLLER);
    List<String> addresses =
        candidates.stream()
            .filter(it -> !hasController || it.standing() != Standing.NO_CONTROLLER)
            .sorted(Comparator.comparing(Candidate::standing))
            .map(Candidate::address)
            .distinct()
            .toList();
    Optional<Result> failure = Optional.empty();
    int failures = 0;
    for (String address : addresses) {
      try {
        return new Result.Checked(address, sender.send(address));
      } catch (AuthorizationException _) {
        return new Result.Denied();
      } catch (UnsupportedVersionException _) {
        // During a rolling upgrade, another broker may support the request.
      } catch (IOException | KafkaException e) {
        String why = PrintableText.escape(FailureText.message(e)).replaceFirst("\\.$", "");
        failure = Optional.of(new Result.Failed(address, why));
        if (++failures == MAX_FAILURES) {
          break;
        }
      }
    }
    return failure.orElseGet(Result.Unsupported::new);
  }
}
