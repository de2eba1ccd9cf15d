package io.dure.cli.cluster;

import static io.dure.base.Json.object;

import io.dure.base.Json;
import io.dure.cli.client.ClientPath;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Parallel;
import io.dure.cli.client.RawMetadata;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Ink;
import io.dure.doctor.Checkup;
import io.dure.doctor.Finding;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.doctor.FindingTexts;
import io.dure.doctor.Observations;
import io.dure.doctor.Observations.Reach;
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
import org.apache.kafka.common.errors.AuthorizationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dure doctor}: connects to the cluster step by step as a client does, checks it, and prints
 * what is wrong and what to do. The exit status is 1 if a finding is more than a note.
 */
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    description = "What is wrong, and what to do about it.")
public final class DoctorCommand implements Callable<Integer> {
  private static final long PATIENCE_MS = 2_000;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--probe",
      paramLabel = "TOPIC",
      description = "Also write a record to this topic and read it again.")
  Optional<String> probe = Optional.empty();

  @Option(
      names = "--language",
      paramLabel = "en|ko",
      description = "The language of findings (default: the system's).")
  String language = Locale.getDefault(Locale.Category.DISPLAY).getLanguage();

  private boolean fromOutside;
  private final List<Step> steps = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();

  /** A step with its result. */
  private record Step(String what, boolean ok, String how) {
    Map<String, Object> asMap() {
      return object("step", what, "ok", ok, "how", how);
    }
  }

  @Override
  public Integer call() throws Exception {
    fromOutside = !cluster.bootstrap().matches("(127\\.|localhost:|\\[::1]).*");
    List<String> reached = walkBootstrap();
    if (!reached.isEmpty()) {
      List<String> answering = walkBrokers(reached);
      if (!answering.isEmpty()) {
        // Use only addresses at which a broker answers: a client would try the others in turn, and
        // wait.
        cluster.bootstrap = String.join(",", answering);
        Admin admin = cluster.admin();
        try {
          look(admin, answering);
        } finally {
          // Do not wait for unanswered requests: without a controller they never end.
          admin.close(Duration.ZERO);
        }
      }
    }
    tell(Checkup.sorted(findings));
    return findings.stream().allMatch(each -> each.severity() == Severity.LOW) ? 0 : 1;
  }

  private List<String> walkBootstrap() {
    var reached = new ArrayList<String>();
    for (String address : cluster.bootstrap().split(",", -1)) {
      ClientPath.End end = cluster.path().walk(address.strip());
      Optional<Finding> wrong = ClientPath.bootstrap(address.strip(), end);
      steps.add(new Step(address.strip(), wrong.isEmpty(), ClientPath.words(end)));
      if (wrong.isEmpty()) {
        reached.add(address.strip());
      }
      wrong.ifPresent(findings::add);
    }
    return reached;
  }

  /**
   * Connects to each broker address in the metadata of the first broker that answers. Returns the
   * addresses at which a broker answers.
   */
  private List<String> walkBrokers(List<String> reached) {
    Optional<RawMetadata> told = Optional.empty();
    Code code = Code.METADATA_SILENT;
    String why = "";
    for (String address : reached) {
      try {
        told = Optional.of(RawMetadata.from(ClientPath.resolve(address), cluster.sockets()));
        break;
      } catch (IOException e) {
        code = e instanceof SaslException ? Code.LOGIN_REFUSED : Code.METADATA_SILENT;
        why = String.valueOf(e.getMessage());
      }
    }
    if (told.isEmpty() || told.get().brokers().isEmpty()) {
      String reason = told.isEmpty() ? why : "it knows of no brokers yet";
      steps.add(new Step("metadata", false, reason));
      refused(code, reached, reason);
      return List.of();
    }
    steps.add(new Step("metadata", true, told.get().brokers().size() + " brokers"));
    var answering = new ArrayList<String>();
    var unreached = new ArrayList<Observations.Broker>();
    List<RawMetadata.Member> brokers = told.get().brokers();
    RawMetadata known = told.get();
    List<Reach> reaches = Parallel.map(brokers, broker -> reach(broker, known));
    for (int i = 0; i < brokers.size(); i++) {
      RawMetadata.Member broker = brokers.get(i);
      Reach reach = reaches.get(i);
      boolean answers = reach instanceof Reach.Answers;
      steps.add(
          new Step(
              "broker " + broker.id() + " at " + broker.address(),
              answers,
              switch (reach) {
                case Reach.Answers _, Reach.NotTried _ -> "answers";
                case Reach.Unresolved _ -> "the name is not known here";
                case Reach.Silent silence -> silence.why();
                case Reach.Somebody other -> other.who();
              }));
      if (answers) {
        answering.add(broker.address());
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
    return answering;
  }

  /** Checks whether a broker of this cluster answers at the address. */
  private Reach reach(RawMetadata.Member broker, RawMetadata told) {
    ClientPath.End end = cluster.path().walk(broker.address());
    if (!(end instanceof ClientPath.End.Kafka)) {
      return ClientPath.reach(end);
    }
    try {
      RawMetadata there = RawMetadata.from(ClientPath.resolve(broker.address()), cluster.sockets());
      if (!there.cluster().equals(told.cluster())) {
        return new Reach.Somebody("a broker of another cluster, " + there.cluster());
      }
      return new Reach.Answers();
    } catch (IOException e) {
      return new Reach.Silent(String.valueOf(e.getMessage()));
    }
  }

  private void refused(Code code, List<String> addresses, String why) {
    findings.add(
        Finding.of(code, Severity.HIGH, "address", String.join(", ", addresses), "why", why));
  }

  private void look(Admin admin, List<String> reached) throws Exception {
    var reports = new NodeReports(cluster.dureAdmin(), cluster.timeoutMs);
    var health = new ClusterHealth(admin, reports, cluster.path(), cluster.timeoutMs, fromOutside);
    try {
      Observations seen = health.observe();
      boolean controlled = seen.quorum().flatMap(Observations.Quorum::leader).isPresent();
      if (controlled
          && Checkup.of(seen).stream().anyMatch(each -> each.code() == Code.UNDER_REPLICATED)) {
        // After an election, or on a new topic, replicas are out of sync for a moment. That is no
        // finding.
        Thread.sleep(PATIENCE_MS);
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
              "%d brokers, %d partitions"
                  .formatted(seen.brokers().size(), seen.partitions().size())));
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
              ? "no answer within " + cluster.timeoutMs + " ms"
              : String.valueOf(cause.getMessage());
      steps.add(new Step("cluster", false, why));
      refused(Code.METADATA_SILENT, reached, why);
    }
  }

  private void probe(String topic) {
    Optional<String> failure = new Probe(cluster.client(), topic, cluster.timeoutMs).run();
    steps.add(new Step("write and read " + topic, failure.isEmpty(), failure.orElse("done")));
    failure.ifPresent(why ->
        findings.add(Finding.of(Code.PROBE_FAILED, Severity.HIGH, "topic", topic, "why", why)));
  }

  private void tell(List<Finding> sorted) {
    FindingTexts findingTexts = language.equals("ko") ? FindingTexts.KOREAN : FindingTexts.ENGLISH;
    TerminalOutput terminalOutput = TerminalOutput.standard();
    if (cluster.json()) {
      terminalOutput.line(
          Json.write(
              object(
                  "steps",
                  steps.stream().map(Step::asMap).toList(),
                  "findings",
                  sorted.stream().map(finding -> asMap(finding, findingTexts)).toList())));
      return;
    }
    var rows = new ArrayList<List<Cell>>();
    for (Step step : steps) {
      rows.add(
          List.of(
              step.ok() ? new Cell("ok", Ink.GOOD) : new Cell("FAILS", Ink.BAD),
              Cell.of(step.what()),
              Cell.of(step.how())));
    }
    terminalOutput.table(List.of("", "STEP", "SEEN"), rows);
    terminalOutput.blank();
    if (sorted.isEmpty()) {
      terminalOutput.line(terminalOutput.ink(Ink.GOOD, findingTexts.nothing()));
    }
    for (Finding finding : sorted) {
      terminalOutput.line(
          terminalOutput.ink(ink(finding), findingTexts.urgency(finding.severity()))
              + "  "
              + findingTexts.what(finding));
      terminalOutput.line("      " + findingTexts.remedy(finding));
    }
  }

  private static Ink ink(Finding finding) {
    return switch (finding.severity()) {
      case HIGH -> Ink.BAD;
      case MEDIUM -> Ink.WARN;
      case LOW -> Ink.DIM;
    };
  }

  private static Map<String, Object> asMap(Finding finding, FindingTexts findingTexts) {
    return object(
        "code",
        finding.code().name(),
        "severity",
        finding.severity().name(),
        "what",
        findingTexts.what(finding),
        "remedy",
        findingTexts.remedy(finding),
        "facts",
        finding.facts());
  }
}
