package io.dure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Tests the error messages of failing commands. */
class CommandLineTest {
  private final StringWriter errors = new StringWriter();

  private int run(String... args) {
    return DureCommand.run(args, new PrintWriter(errors, true));
  }

  @Test
  void unreachableClusterIsReportedWithHint() throws Exception {
    int closedPort;
    try (var probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      closedPort = probe.getLocalPort();
    }

    int status = run("status", "-b", "127.0.0.1:" + closedPort);

    assertThat(status).isEqualTo(1);
    assertThat(errors.toString()).contains("no broker is reachable", "./dure up", "-b HOST:PORT");
  }

  @Test
  @Tag("slow")
  void httpPortIsReportedAsNotKafka() throws Exception {
    HttpServer console = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    console.createContext("/", exchange -> exchange.sendResponseHeaders(200, -1));
    console.start();
    try {
      assertThat(run("topic", "list", "-b", "127.0.0.1:" + console.getAddress().getPort()))
          .isEqualTo(1);
    } finally {
      console.stop(0);
    }
    assertThat(errors.toString()).contains("is not a Kafka port", "console", "--listen");
  }

  @Test
  void undecodableArgumentIsRejected() {
    assertThat(run("produce", "orders", "-m", "\ufffd\ufffd\ufffd")).isEqualTo(2);
    assertThat(errors.toString()).contains("invalid in the current locale", "LC_ALL=C.UTF-8");
  }

  @Test
  void addressWithInvalidPortIsRejected() {
    assertThat(run("topic", "list", "-b", "somewhere:port")).isEqualTo(1);
    assertThat(errors.toString()).contains("-b expects HOST:PORT, but got somewhere:port");
    assertThat(run("topic", "list", "-b", "127.0.0.1:99999")).isEqualTo(1);
    assertThat(errors.toString()).contains("-b expects a port of at most 65535");
  }

  @Test
  void unknownResourceTypeIsRejectedWithoutStackTrace() {
    assertThat(run("config", "describe", "queue", "orders")).isEqualTo(1);
    assertThat(errors.toString()).startsWith("error: ").hasLineCount(1);
  }

  @Test
  void usageErrorExitsWithStatusTwo() {
    assertThat(run("topic", "create")).isEqualTo(2);
    assertThat(run("nonsense")).isEqualTo(2);
    assertThat(errors.toString()).contains("NAME", "nonsense");
  }

  @Test
  @Tag("slow")
  void subcommandHelpIsIdenticalWhenLoadedAlone() {
    CommandLine all = DureCommand.line();

    assertThat(all.getSubcommands()).hasSizeGreaterThan(12);
    all.getSubcommands()
        .forEach((name, command) -> {
          assertThat(command.getCommandName()).isEqualTo(name);
          CommandLine alone = DureCommand.line(name, "and", "more").getSubcommands().get(name);
          assertThat(alone.getUsageMessage(Ansi.OFF)).isEqualTo(command.getUsageMessage(Ansi.OFF));
        });
    assertThat(DureCommand.line("status", "help").getSubcommands()).containsOnlyKeys("status");
    assertThat(DureCommand.line("completion").getSubcommands()).containsKey("status");
  }

  @Test
  void backupCommandsHaveHelpAndJsonOutput() {
    var commands = DureCommand.line("backup").getSubcommands().get("backup").getSubcommands();

    assertThat(commands)
        .containsOnlyKeys(
            "status", "create", "list", "verify", "accept-damage", "purge", "restore");
    assertThat(commands.values())
        .allSatisfy(it ->
            assertThat(it.getUsageMessage(Ansi.OFF))
                .contains("Examples:", "--output", "90s")
                .doesNotContain("Inspect the continuous backup"));
  }

  @Test
  void completionScriptIncludesSubcommandsAndOptions() {
    assertThat(CompletionCommand.script(DureCommand.line()))
        .contains("complete -F _complete_dure", "decommission", "--dry-run", "--without-users");
  }
}
