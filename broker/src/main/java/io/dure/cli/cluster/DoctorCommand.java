package io.dure.cli.cluster;

import static io.dure.text.Json.object;

import io.dure.cli.client.BootstrapBrokers;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ConnectionProbe;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.Parallel;
import io.dure.cli.client.RawMetadata;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.doctor.BackupCheck;
import io.dure.doctor.Checkup;
import io.dure.doctor.Finding;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.doctor.FindingTexts;
import io.dure.doctor.LagCheck;
import io.dure.doctor.Observations;
import io.dure.doctor.Observations.Reachability;
import io.dure.rpc.AdminRequest.ListLagProblems;
import io.dure.rpc.BackupAdminRequest.DescribeBackup;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.text.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import javax.security.sasl.SaslException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dure doctor}: connects to the cluster in the same steps as a client, checks its health,
 * and prints each problem with its remedy. The exit status is 1 if any finding is more severe than
 * a note.
 */
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    description = "Diagnose cluster problems and suggest fixes.")
public final class DoctorCommand implements Callable<Integer> {
  private static final long RECHECK_DELAY_MS = 2_000;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--probe",
      paramLabel = "TOPIC",
      description = "Also write a test record to this topic and read it back.")
  Optional<String> probe = Optional.empty();

  @Option(
      names = "--language",
      paramLabel = "en|ko",
      description = "Language of the findings (default: the system language).")
  String language = Locale.getDefault(Locale.Category.DISPLAY).getLanguage();

  private boolean fromOutside;
  private final List<Step> steps = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();

  /** A step with its result. */
  private record Step(String what, boolean ok, String result) {
    Map<String, Object> asMap() {
      return object("step", what, "ok", ok, "how", result);
    }
  }

  @Override
  public Integer call() throws Exception {
    fromOutside = !cluster.bootstrap().matches("(127\\.|localhost:|\\[::1]).*");
    List<String> reached = probeBootstrap();
    if (!reached.isEmpty()) {
      List<String> reachable = probeBrokers(BootstrapBrokers.select(reached, cluster.sockets()));
      if (!reachable.isEmpty()) {
        // Use only reachable addresses. Otherwise the client would time out on each of the others.
        cluster.bootstrap = String.join(",", reachable);
        Admin admin = cluster.admin();
        try {
          checkCluster(admin, reachable);
        } finally {
          // Do not wait for pending requests, which never complete without a controller.
          admin.close(Duration.ZERO);
        }
      }
    }
    print(Checkup.sorted(findings));
    return findings.stream().allMatch(each -> each.severity() == Severity.LOW) ? 0 : 1;
  }

  private List<String> probeBootstrap() {
    var reached = new ArrayList<String>();
    if (cluster.selection().isEmpty()) {
      cluster.probeBootstrap();
    }
    List<String> addresses = List.of(cluster.bootstrap().split(",", -1));
    List<ConnectionProbe.Result> ends = Parallel.map(addresses, cluster.probe()::probe);
    for (int i = 0; i < addresses.size(); i++) {
      String address = addresses.get(i);
      Optional<Finding> wrong = ConnectionProbe.bootstrap(address, ends.get(i));
      steps.add(new Step(address, wrong.isEmpty(), ConnectionProbe.describe(ends.get(i))));
      if (wrong.isEmpty()) {
        reached.add(address);
      }
      wrong.ifPresent(findings::add);
    }
    return reached;
  }

  /**
   * Probes each broker address in the metadata of the first broker that responds, and returns the
   * reachable addresses.
   */
  private List<String> probeBrokers(List<String> reached) {
    Optional<RawMetadata> metadata = Optional.empty();
    Code code = Code.METADATA_SILENT;
    String why = "";
    for (String address : reached) {
      try {
        metadata =
            Optional.of(RawMetadata.from(ConnectionProbe.resolve(address), cluster.sockets()));
        break;
      } catch (IOException e) {
        code = e instanceof SaslException ? Code.LOGIN_REFUSED : Code.METADATA_SILENT;
        why = String.valueOf(e.getMessage());
      }
    }
    if (metadata.isEmpty() || metadata.get().brokers().isEmpty()) {
      String reason = metadata.isEmpty() ? why : "the metadata lists no brokers yet";
      steps.add(new Step("metadata", false, reason));
      addConnectionFinding(code, reached, reason);
      return List.of();
    }
    steps.add(new Step("metadata", true, Plural.count(metadata.get().brokers().size(), "broker")));
    var reachable = new ArrayList<String>();
    var unreached = new ArrayList<Observations.Broker>();
    List<RawMetadata.Member> brokers = metadata.get().brokers();
    RawMetadata known = metadata.get();
    List<Reachability> reaches = Parallel.map(brokers, broker -> reach(broker, known));
    for (int i = 0; i < brokers.size(); i++) {
      RawMetadata.Member broker = brokers.get(i);
      Reachability reach = reaches.get(i);
      boolean responses = reach instanceof Reachability.Reachable;
      steps.add(
          new Step(
              "broker " + broker.id() + " at " + broker.address(),
              responses,
              switch (reach) {
                case Reachability.Reachable _, Reachability.NotTried _ -> "reachable";
                case Reachability.Unresolved _ -> "cannot resolve the host name";
                case Reachability.Unreachable silence -> silence.reason();
                case Reachability.WrongServer other -> other.description();
              }));
      if (responses) {
        reachable.add(broker.address());
      } else {
        unreached.add(
            new Observations.Broker(
                broker.id(),
                broker.address(),
                true,
                reach,
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
      }
    }
    findings.addAll(
        Checkup.of(
            new Observations(
                unreached, List.of(), Optional.empty(), Map.of(), Map.of(), fromOutside)));
    return reachable;
  }

  /** Checks whether a broker of this cluster responds at the broker's address. */
  private Reachability reach(RawMetadata.Member broker, RawMetadata metadata) {
    ConnectionProbe.Result end = cluster.probe().probe(broker.address());
    if (!(end instanceof ConnectionProbe.Result.Kafka)) {
      return ConnectionProbe.reach(end);
    }
    try {
      RawMetadata there =
          RawMetadata.from(ConnectionProbe.resolve(broker.address()), cluster.sockets());
      if (!there.cluster().equals(metadata.cluster())) {
        return new Reachability.WrongServer("a broker of a different cluster, " + there.cluster());
      }
      return new Reachability.Reachable();
    } catch (IOException e) {
      return new Reachability.Unreachable(String.valueOf(e.getMessage()));
    }
  }

  private void addConnectionFinding(Code code, List<String> addresses, String why) {
    findings.add(
        Finding.of(code, Severity.HIGH, "address", String.join(", ", addresses), "why", why));
  }

  private void checkCluster(Admin admin, List<String> reached) throws Exception {
    var reports = new NodeReports(cluster.dureAdmin(), cluster.timeoutMs);
    var health = new ClusterHealth(admin, reports, cluster.probe(), cluster.timeoutMs, fromOutside);
    try {
      Observations seen = health.observe();
      boolean controlled = seen.quorum().flatMap(Observations.Quorum::leader).isPresent();
      if (controlled
          && Checkup.of(seen).stream().anyMatch(each -> each.code() == Code.UNDER_REPLICATED)) {
        // Replicas are briefly out of sync after an election or topic creation, so check again.
        Thread.sleep(RECHECK_DELAY_MS);
        seen = health.observe();
      }
      for (Finding finding : Checkup.of(seen)) {
        if (!findings.contains(finding)) {
          findings.add(finding);
        }
      }
      steps.add(
          new Step(
              "cluster",
              true,
              Plural.count(seen.brokers().size(), "broker")
                  + ", "
                  + Plural.count(seen.partitions().size(), "partition")));
      if (controlled) {
        checkGroups();
        var backup = reports.call(new DescribeBackup());
        backup.map(BackupCheck::of).ifPresent(findings::addAll);
        List<String> topics =
            seen.partitions().stream().map(Observations.Partition::topic).distinct().toList();
        backup
            .flatMap(_ -> reports.call(new DescribeTiers(topics)))
            .ifPresent(it -> findings.addAll(BackupCheck.ofTiers(it.topics())));
      }
      probe.ifPresent(this::probe);
    } catch (TimeoutException | ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      if (cause instanceof AuthorizationException) {
        findings.add(Finding.of(Code.RIGHTS_MISSING, Severity.LOW));
        probe.ifPresent(this::probe);
        return;
      }
      String why =
          cause instanceof TimeoutException
              ? "no response within " + cluster.timeoutMs + " ms"
              : String.valueOf(cause.getMessage());
      steps.add(new Step("cluster", false, why));
      addConnectionFinding(Code.METADATA_SILENT, reached, why);
    }
  }

  private void checkGroups() throws ExecutionException, InterruptedException {
    try {
      var groups = cluster.dureAdmin().call(new ListLagProblems());
      findings.addAll(LagCheck.of(groups.problems(), groups.unexamined(), groups.notReady()));
    } catch (KafkaException e) {
      findings.add(Finding.of(Code.LAG_UNKNOWN, Severity.LOW, "why", FailureText.message(e)));
    }
  }

  private void probe(String topic) {
    Optional<String> failure = new Probe(cluster.client(), topic, cluster.timeoutMs).run();
    steps.add(new Step("write and read " + topic, failure.isEmpty(), failure.orElse("done")));
    failure.ifPresent(why ->
        findings.add(Finding.of(Code.PROBE_FAILED, Severity.HIGH, "topic", topic, "why", why)));
  }

  private void print(List<Finding> sorted) {
    FindingTexts findingTexts = language.equals("ko") ? FindingTexts.KOREAN : FindingTexts.ENGLISH;
    TerminalOutput terminalOutput = TerminalOutput.standard();
    if (cluster.json()) {
      terminalOutput.line(
          Json.write(
              object(
                  "steps", steps.stream().map(Step::asMap).toList(),
                  "findings",
                      sorted.stream().map(finding -> asMap(finding, findingTexts)).toList())));
      return;
    }
    var rows = new ArrayList<List<Cell>>();
    for (Step step : steps) {
      rows.add(
          List.of(
              step.ok() ? new Cell("ok", Style.GOOD) : new Cell("FAILED", Style.BAD),
              Cell.of(step.what()),
              Cell.of(step.result())));
    }
    terminalOutput.table(List.of("", "STEP", "RESULT"), rows);
    terminalOutput.blank();
    if (sorted.isEmpty()) {
      terminalOutput.line(terminalOutput.style(Style.GOOD, findingTexts.noFindings()));
    }
    for (Finding finding : sorted) {
      terminalOutput.line(
          terminalOutput.style(ink(finding), findingTexts.urgency(finding.severity()))
              + "  "
              + findingTexts.description(finding));
      terminalOutput.line(
          " ".repeat(findingTexts == FindingTexts.KOREAN ? 6 : 10) + findingTexts.remedy(finding));
    }
  }

  private static Style ink(Finding finding) {
    return switch (finding.severity()) {
      case HIGH -> Style.BAD;
      case MEDIUM -> Style.WARN;
      case LOW -> Style.DIM;
    };
  }

  private static Map<String, Object> asMap(Finding finding, FindingTexts findingTexts) {
    return object(
        "code", finding.code().name(),
        "severity", finding.severity().name(),
        "what", findingTexts.description(finding),
        "remedy", findingTexts.remedy(finding),
        "facts", finding.facts());
  }
}
