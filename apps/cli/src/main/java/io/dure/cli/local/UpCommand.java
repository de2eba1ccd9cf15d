package io.dure.cli.local;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.io.Console;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dure up}: runs a cluster of child processes on this machine. Ctrl-C stops the cluster and
 * keeps its data.
 */
@Command(
    name = "up",
    mixinStandardHelpOptions = true,
    description = "Start a local cluster for development.",
    footer = {"", "If a broker exits, press Enter to restart it."})
public final class UpCommand implements Callable<Integer> {
  private static final long STOP_TIMEOUT_MS = 10_000;
  private static final long POLL_INTERVAL_MS = 250;
  private static final Pattern LOOPBACK =
      Pattern.compile("(?:127\\.[\\d.]+|localhost|\\[[0:]+1]):\\d+");

  /** The start of a broker's warning about settings, which the user would not see in its log. */
  private static final String IGNORED_SETTINGS = "ignoring settings that have no effect";

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of brokers (default: ${DEFAULT-VALUE}).")
  int nodes = 3;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "9092",
      description =
          "Port of the first broker; the others use consecutive ports (default:"
              + " ${DEFAULT-VALUE}).")
  int port = 9092;

  @Option(
      names = "--console",
      paramLabel = "ADDRESS",
      description =
          "Address of the first broker's console as PORT or HOST:PORT, or off; the others use"
              + " consecutive ports (default: the first free ports from 9080).")
  Optional<String> console = Optional.empty();

  @Option(
      names = "--registry",
      paramLabel = "PORT",
      description =
          "Port of the first broker's schema registry, or off; the others use consecutive ports"
              + " (default: the first free ports from 8081).")
  Optional<String> registry = Optional.empty();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "dure-data/local",
      description = "Directory for the brokers' data and logs (default: ${DEFAULT-VALUE}).")
  Path data = Path.of("dure-data/local");

  @Option(
      names = "--secure",
      description =
          "Enable TLS, authentication, and ACLs. The cluster remains secure on later starts.")
  boolean secure = false;

  @Mixin UpSettings settings = new UpSettings();

  private final BrokerProcesses processes = new BrokerProcesses();
  private final TerminalOutput out = TerminalOutput.standard();
  private final TerminalOutput errors = TerminalOutput.standardError();

  @Override
  public Integer call() throws Exception {
    if (nodes < 1 || nodes > LocalData.MAX_NODES) {
      throw new CommandException(
          "--nodes must be between 1 and " + LocalData.MAX_NODES + ", but got " + nodes);
    }
    var local = new LocalData(data);
    List<BrokerProcess.Plan> plans = plans(local);
    local.check(nodes).ifPresent(this::warn);
    Runtime.getRuntime().addShutdownHook(new Thread(this::stopAll));
    Files.createDirectories(data);
    try {
      BrokerSupervisor supervisor = start(plans, local);
      while (supervisor.poll()) {
        Thread.sleep(POLL_INTERVAL_MS);
      }
    } catch (CommandException e) {
      if (!processes.isShuttingDown()) {
        throw e;
      }
    }
    return 1;
  }

  private List<BrokerProcess.Plan> plans(LocalData local) {
    var options = new ArrayList<>(settings.arguments());
    var ports = new LocalPorts(port, nodes);
    List<String> addresses = ports.brokers();
    List<String> consoles = ports.consoles(console);
    List<String> registries = ports.registries(registry, consoles);
    if (nodes > 1) {
      options.add("--cluster");
      options.add(
          IntStream.range(0, nodes)
              .mapToObj(i -> (i + 1) + "@" + addresses.get(i))
              .collect(Collectors.joining(",")));
    }
    return IntStream.range(0, nodes)
        .mapToObj(i ->
            new BrokerProcess.Plan(
                i + 1,
                addresses.get(i),
                local.directory(i + 1),
                Stream.concat(options.stream(), Stream.of("--registry", registries.get(i)))
                    .toList(),
                consoles.get(i)))
        .toList();
  }

  /** Starts the brokers and returns once all are ready. */
  private BrokerSupervisor start(List<BrokerProcess.Plan> plans, LocalData local)
      throws InterruptedException {
    long startedNs = System.nanoTime();
    Optional<LocalSecurity> security =
        LocalSecurity.of(plans.stream().map(BrokerProcess.Plan::data).toList(), secure);
    List<BrokerProcess> brokers =
        plans.stream().map(plan -> processes.start(plan, local.log(plan.node()))).toList();
    var supervisor =
        new BrokerSupervisor(
            processes,
            brokers,
            EnterKey.ofStandardInput(),
            new BrokerSupervisor.Output(
                text -> out.lines(out.style(Style.BAD, text)), out::line, errors::line));
    supervisor.awaitStartup(() -> System.nanoTime() / 1_000_000);
    printSummary(brokers, (System.nanoTime() - startedNs) / 1_000_000, security.isPresent());
    security.ifPresent(each -> each.advice(isOutputTerminal()).forEach(out::line));
    return supervisor;
  }

  private void printSummary(List<BrokerProcess> brokers, long tookMs, boolean isSecure) {
    BrokerProcess first = brokers.getFirst();
    first.logLines().stream()
        .filter(line -> line.contains(IGNORED_SETTINGS))
        .forEach(line -> warn(line.substring(line.indexOf(IGNORED_SETTINGS))));
    for (BrokerProcess broker : brokers) {
      out.line("broker " + broker.node() + "  " + broker.plan().listen() + "  pid " + broker.pid());
    }
    out.line(
        "%s after %d ms; data and logs in %s; press Ctrl-C to stop"
            .formatted(out.style(Style.GOOD, "serving"), tookMs, data));
    out.line(
        "bootstrap.servers="
            + brokers.stream().map(each -> each.plan().listen()).collect(Collectors.joining(",")));
    List<String> registries = brokers.stream().flatMap(each -> each.registry().stream()).toList();
    if (!registries.isEmpty()) {
      out.line("schema.registry.url=" + String.join(",", registries));
    }
    if (!first.console().equals(LocalPorts.OFF)) {
      boolean isHttps = isSecure && !LOOPBACK.matcher(first.console()).matches();
      out.line("console " + (isHttps ? "https://" : "http://") + first.console());
    }
  }

  /** Without the launcher, only the JDK's console shows whether the output is a terminal. */
  private static boolean isOutputTerminal() {
    return StandardStreams.isOutputTerminal()
        || Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
  }

  private void warn(String text) {
    errors.line("warning: " + text);
  }

  private void stopAll() {
    List<BrokerProcess> brokers = processes.beginShutdown();
    brokers.forEach(BrokerProcess::stop);
    try {
      for (BrokerProcess broker : brokers) {
        if (!broker.awaitExit(STOP_TIMEOUT_MS)) {
          broker.kill();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
