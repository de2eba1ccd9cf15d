package io.dure.cli.client;

import io.dure.admin.ChangeRisks;
import io.dure.doctor.ConsequenceCode;
import io.dure.doctor.FindingTexts;
import io.dure.rpc.Consequence;
import io.dure.rpc.PreviewChanges;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.RequestCodec;
import io.dure.wire.AdminFrame;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Asks a broker for the consequences of changes. */
public final class Previews {
  private Previews() {}

  /**
   * Returns the consequences in the order of the changes. If the brokers cannot determine them, as
   * with Apache Kafka, each change that might lose something counts as a loss.
   */
  public static List<Consequence> of(ClusterOptions cluster, List<? extends ProposedChange> changes)
      throws InterruptedException {
    if (changes.isEmpty()) {
      return List.of();
    }
    var request = new PreviewChanges(List.copyOf(changes));
    if (RequestCodec.encode(request).remaining() > AdminFrame.MAX_LARGE_REQUEST_BYTES) {
      return unknown(changes, "there are too many changes for one preview; make them in parts");
    }
    try {
      return cluster.connection().dureAdmin().call(request).consequences();
    } catch (UnsupportedVersionException _) {
      return unknown(changes, "previews require brokers of Dure 0.6.0");
    } catch (ExecutionException | KafkaException e) {
      return unknown(changes, FailureText.message(e));
    }
  }

  private static List<Consequence> unknown(List<? extends ProposedChange> changes, String reason) {
    return IntStream.range(0, changes.size())
        .filter(i -> ChangeRisks.mayLose(changes.get(i)))
        .mapToObj(i ->
            ConsequenceCode.UNKNOWN.of(
                i, "subject", ChangeRisks.subject(changes.get(i)), "reason", reason))
        .toList();
  }

  public static String text(Consequence consequence) {
    return ConsequenceCode.text(consequence, FindingTexts.ENGLISH);
  }

  /** Returns whether the consequence says that this user may not make the change. */
  public static boolean isDenial(Consequence consequence) {
    return ConsequenceCode.NOT_PERMITTED.matches(consequence)
        || ConsequenceCode.BEYOND_OWNER.matches(consequence);
  }

  /** Converts the operations of Kafka's request, which must set or delete values. */
  public static Map<String, Optional<String>> settings(Collection<AlterConfigOp> operations) {
    Map<String, Optional<String>> settings = new TreeMap<>();
    operations.forEach(
        it -> settings.put(it.configEntry().name(), Optional.ofNullable(it.configEntry().value())));
    return settings;
  }
}
