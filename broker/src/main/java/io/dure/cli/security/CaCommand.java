package io.dure.cli.security;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.base.Json;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Ink;
import io.dure.pki.ClientTrust;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.Authorities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure ca}: replaces the certificate authority of a secure cluster, step by step. */
@Command(
    name = "ca",
    mixinStandardHelpOptions = true,
    description = "Replace the certificate authority of a secure cluster, without a pause.",
    subcommands = {
      CaCommand.Show.class,
      CaCommand.Add.class,
      CaCommand.Trust.class,
      CaCommand.Use.class,
      CaCommand.Drop.class
    },
    synopsisSubcommandLabel = "(show | add | trust | use | drop)")
public final class CaCommand {
  private CaCommand() {}

  private static String checked(String name) {
    if (!name.matches("[\\w.-]+")) {
      throw new CommandException(
          "%s is no name of an authority; %s ca show names them".formatted(name, DURE));
    }
    return name;
  }

  /** The fields of {@link Authorities}, with their output. */
  private record Trusted(Map<Integer, List<String>> nodes, String certificates) {
    static Trusted after(AdminRequest<Authorities> request, ClusterOptions cluster)
        throws ExecutionException, InterruptedException {
      Authorities response = cluster.dureAdmin().call(request);
      return new Trusted(response.nodes(), response.certificates());
    }

    List<String> names() {
      return nodes.values().stream().flatMap(List::stream).distinct().toList();
    }

    /** Prints it, with what to do next. */
    int print(ClusterOptions cluster, String advice) {
      TerminalOutput output = TerminalOutput.standard();
      if (cluster.json()) {
        List<Object> rows = new ArrayList<>();
        nodes.forEach((node, names) -> rows.add(object("node", node, "trusts", names)));
        output.line(Json.write(object("nodes", rows, "certificates", certificates)));
        return 0;
      }
      List<List<Cell>> rows = new ArrayList<>();
      nodes.forEach((node, names) ->
          rows.add(
              List.of(
                  Cell.of(node),
                  names.isEmpty() ? Cell.of("does not answer") : new Cell(names.get(0), Ink.NAME),
                  Cell.of(names.size() > 1 ? names.get(1) : ""))));
      output.table(List.of("NODE", "CERTIFICATE BY", "TRUSTS ALSO"), rows);
      if (!advice.isEmpty()) {
        output.blank();
        output.lines(advice);
      }
      return 0;
    }
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Show which authorities each node trusts.")
  static final class Show implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      return Trusted.after(new AdminRequest.DescribeAuthorities(), cluster).print(cluster, "");
    }
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = "Make another authority, which all nodes trust beside the present one.")
  static final class Add implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      Trusted trusted = Trusted.after(new AdminRequest.AddAuthority(), cluster);
      return trusted.print(
          cluster,
          """
          Next, have each client trust both, and start it anew:
            %s ca trust FILE…    changes client files
            %s ca trust          prints the certificates for others
          Then give the nodes certificates of the new one: %s ca use %s\
          """
              .formatted(DURE, DURE, DURE, trusted.names().getLast()));
    }
  }

  @Command(
      name = "trust",
      mixinStandardHelpOptions = true,
      description = "Put the certificates that clients need into their files, or print them.")
  static final class Trust implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(
        paramLabel = "FILE",
        arity = "0..*",
        description = "Client files of dure, or PEM files with certificates.")
    List<Path> files = List.of();

    @Override
    public Integer call() throws Exception {
      String certificates =
          Trusted.after(new AdminRequest.DescribeAuthorities(), cluster).certificates();
      if (files.isEmpty()) {
        cluster.say(object("certificates", certificates), certificates.strip());
        return 0;
      }
      for (Path file : files) {
        renew(file, certificates);
      }
      cluster.say(
          object("changed", files.stream().map(Path::toString).toList()),
          "changed %d files; programs that run use them when they are started anew"
              .formatted(files.size()));
      return 0;
    }

    private static void renew(Path file, String certificates) {
      try {
        Path real = file.toRealPath();
        String text =
            ClientTrust.renew(Files.readString(real), certificates)
                .orElseThrow(() ->
                    new CommandException(
                        "%s has no certificates%nIf it names a file with them (ssl.truststore.location), give that one."
                            .formatted(file)));
        // A copy has the permissions of the file, which may hold a password.
        Path fresh = real.resolveSibling(real.getFileName() + ".new");
        Files.copy(
            real, fresh, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        Files.write(fresh, text.getBytes(UTF_8));
        Files.move(fresh, real, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        throw new CommandException("%s cannot be changed: %s".formatted(file, e));
      }
    }
  }

  @Command(
      name = "use",
      mixinStandardHelpOptions = true,
      description = "Have all nodes take their certificates from an authority that they trust.")
  static final class Use implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", description = "The authority, as show names it.")
    String name = "";

    @Override
    public Integer call() throws Exception {
      Trusted trusted = Trusted.after(new AdminRequest.UseAuthority(checked(name)), cluster);
      return trusted.print(
          cluster,
          trusted.names().stream()
              .filter(each -> !each.equals(name))
              .findFirst()
              .map(other ->
                  """
                  If a client cannot connect now, it trusts only %s. The way back: %s ca use %s
                  When all clients are well, drop that one: %s ca drop %s\
                  """
                      .formatted(other, DURE, other, DURE, other))
              .orElse(""));
    }
  }

  @Command(
      name = "drop",
      mixinStandardHelpOptions = true,
      description = "Have all nodes trust an authority no more.")
  static final class Drop implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", description = "The authority, as show names it.")
    String name = "";

    @Override
    public Integer call() throws Exception {
      return Trusted.after(new AdminRequest.DropAuthority(checked(name)), cluster)
          .print(cluster, "Have the clients forget it, too: %s ca trust FILE…".formatted(DURE));
    }
  }
}
