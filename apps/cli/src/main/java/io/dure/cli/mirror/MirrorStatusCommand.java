package io.dure.cli.mirror;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import io.dure.text.Json;
import io.dure.text.ProgramName;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.common.errors.RetriableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure mirror status}: shows the progress and the problems of mirrors. */
@Command(
    name = "status",
    aliases = "list",
    mixinStandardHelpOptions = true,
    description =
        "Show the progress, lag and problems of mirrors, and the state of their partitions.")
final class MirrorStatusCommand implements Callable<Integer> {
  private static final long WATCH_INTERVAL_MS = 1_000;
  private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", arity = "0..1", description = "Mirror to show (default: all).")
  Optional<String> name = Optional.empty();

  @Option(names = "--watch", description = "Show the status every second until Ctrl-C.")
  boolean watch;

  private final TerminalOutput output = TerminalOutput.standard();

  @Override
  public Integer call() throws Exception {
    AdminCalls admin = AdminCalls.to(cluster);
    var request = new MirrorAdminRequest.DescribeMirrors(name);
    show(admin.call(request).mirrors());
    while (watch && output.failure().isEmpty()) {
      Thread.sleep(WATCH_INTERVAL_MS);
      try {
        show(admin.call(request).mirrors());
      } catch (RetriableException e) {
        TerminalOutput.standardError()
            .line("warning: the status is out of date: " + FailureText.message(e));
      }
    }
    return 0;
  }

  private void show(List<MirrorReport> mirrors) {
    if (cluster.json()) {
      output.line(Json.write(mirrors.stream().map(MirrorJson::of).toList()));
      return;
    }
    if (watch) {
      String clear = StandardStreams.isOutputTerminal() ? CLEAR_SCREEN : "\n";
      output.line(
          (clear + Instant.now().truncatedTo(ChronoUnit.SECONDS)).getBytes(StandardCharsets.UTF_8));
    }
    if (mirrors.isEmpty()) {
      output.line(
          "no mirrors; create one with "
              + ProgramName.DURE
              + " mirror create NAME --from HOST:PORT");
    }
    for (int i = 0; i < mirrors.size(); i++) {
      if (i > 0) {
        output.blank();
      }
      new StatusText(output, mirrors.get(i)).print();
    }
  }
}
