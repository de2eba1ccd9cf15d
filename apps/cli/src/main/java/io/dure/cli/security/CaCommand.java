package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DefaultTimeout;
import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.pki.ClientTrust;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.Authorities;
import io.dure.text.Json;
import io.dure.text.TextInput;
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

/** {@code dure ca}: rotates the CA of a secure cluster in several steps. */
@Command(
    name = "ca",
    mixinStandardHelpOptions = true,
    description = "Rotate the certificate authority (CA) of a secure cluster without downtime.",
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

  private static String validateName(String name) {
    if (!name.matches("[\\w.-]+")) {
      throw new CommandException(
          "invalid CA name '%s'; %s ca show lists the CAs".formatted(name, DURE));
    }
    return name;
  }

  /** The contents of an {@link Authorities} response, with methods to print them. */
  private record Trusted(Map<Integer, List<String>> nodes, String certificates) {
    static Trusted after(AdminRequest<Authorities> request, ClusterOptions cluster)
        throws ExecutionException, InterruptedException {
      Authorities response = cluster.connection().dureAdmin().call(request);
      return new Trusted(response.nodes(), response.certificates());
    }

    List<String> names() {
      return nodes.values().stream().flatMap(List::stream).distinct().toList();
    }

    /** Prints the CAs of each node, followed by the next step. */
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
                  names.isEmpty() ? Cell.of("no response") : new Cell(names.get(0), Style.NAME),
                  Cell.of(names.size() > 1 ? names.get(1) : ""))));
      output.table(List.of("BROKER", "CERTIFICATE ISSUER", "ALSO TRUSTS"), rows);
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
      description = "Show the CAs that each broker trusts.")
  static final class Show implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      return Trusted.after(new AdminRequest.DescribeAuthorities(), cluster).print(cluster, "");
    }
  }

  @Command(
      name = "add",
      defaultValueProvider = DefaultTimeout.OfRequest.class,
      mixinStandardHelpOptions = true,
      description = "Create a new CA, which all brokers trust in addition to the current one.")
  static final class Add implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      Trusted trusted = Trusted.after(new AdminRequest.AddAuthority(), cluster);
      return trusted.print(
          cluster,
          """
          Next, configure each client to trust both CAs, and restart it:
            %s ca trust FILE…    updates client files
            %s ca trust          prints the certificates for other clients
          Then switch the brokers to the new CA: %s ca use %s\
          """
              .formatted(DURE, DURE, DURE, trusted.names().getLast()));
    }
  }

  @Command(
      name = "trust",
      mixinStandardHelpOptions = true,
      description = "Write the CA certificates to client files, or print them.")
  static final class Trust implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(
        paramLabel = "FILE",
        arity = "0..*",
        description = "Client files created by dure, or PEM certificate files.")
    List<Path> files = List.of();

    @Override
    public Integer call() throws Exception {
      String certificates =
          Trusted.after(new AdminRequest.DescribeAuthorities(), cluster).certificates();
      if (files.isEmpty()) {
        cluster.format().print(object("certificates", certificates), certificates.strip());
        return 0;
      }
      for (Path file : files) {
        renew(file, certificates);
      }
      cluster
          .format()
          .print(
              object("changed", files.stream().map(Path::toString).toList()),
              "updated %s; restart running clients to apply the change"
                  .formatted(Plural.count(files.size(), "file")));
      return 0;
    }

    private static void renew(Path file, String certificates) {
      try {
        Path real = file.toRealPath();
        String text =
            ClientTrust.renew(TextInput.requireDecoded(TextInput.read(real)), certificates)
                .orElseThrow(() ->
                    new CommandException(
                        ("%s contains no certificates%nIf it refers to a certificate file"
                                + " (ssl.truststore.location or ssl.ca.location), specify that file instead, such as USER-ca.pem for USER.kcat and USER.env.")
                            .formatted(file)));
        // Copy first to preserve the permissions, because the file may contain a password.
        Path fresh = real.resolveSibling(real.getFileName() + ".new");
        Files.copy(
            real, fresh, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        Files.write(fresh, text.getBytes(UTF_8));
        Files.move(fresh, real, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        throw new CommandException("cannot update %s: %s".formatted(file, FailureText.message(e)));
      }
    }
  }

  @Command(
      name = "use",
      defaultValueProvider = DefaultTimeout.OfRequest.class,
      mixinStandardHelpOptions = true,
      description = "Reissue all broker certificates from a trusted CA.")
  static final class Use implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", description = "CA name, as listed by ca show.")
    String name = "";

    @Override
    public Integer call() throws Exception {
      Trusted trusted = Trusted.after(new AdminRequest.UseAuthority(validateName(name)), cluster);
      return trusted.print(
          cluster,
          trusted.names().stream()
              .filter(each -> !each.equals(name))
              .findFirst()
              .map(other ->
                  """
                  A client that can no longer connect trusts only %s. To roll back: %s ca use %s
                  Once all clients work, drop the other CA: %s ca drop %s\
                  """
                      .formatted(other, DURE, other, DURE, other))
              .orElse(""));
    }
  }

  @Command(
      name = "drop",
      defaultValueProvider = DefaultTimeout.OfRequest.class,
      mixinStandardHelpOptions = true,
      description = "Stop trusting a CA on all brokers.")
  static final class Drop implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", description = "CA name, as listed by ca show.")
    String name = "";

    @Override
    public Integer call() throws Exception {
      return Trusted.after(new AdminRequest.DropAuthority(validateName(name)), cluster)
          .print(
              cluster,
              "Next, remove the CA from the client files: %s ca trust FILE…".formatted(DURE));
    }
  }
}
