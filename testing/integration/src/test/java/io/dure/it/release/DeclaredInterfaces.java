package io.dure.it.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.admin.LagDiagnosis;
import io.dure.admin.TopologyProblem;
import io.dure.cli.DureCommand;
import io.dure.config.Settings;
import io.dure.console.FakeNode;
import io.dure.console.access.UserPermissions;
import io.dure.console.api.ApiClient;
import io.dure.doctor.Finding;
import io.dure.http.login.ConsoleUser;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The public interfaces that can be listed without a cluster, as lines of {@link
 * ReleasedInterfacesIT}.
 */
final class DeclaredInterfaces {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern OPTION = Pattern.compile("(?<=[ \\[])--?[a-z][a-z-]*");

  private final Set<String> lines = new TreeSet<>();

  private DeclaredInterfaces() {}

  static Set<String> list() throws Exception {
    var all = new DeclaredInterfaces();
    all.addCommand("dure", DureCommand.line());
    all.addOptionsInHelp("dure start", "io.dure.server.Main");
    all.addOptionsInHelp("dure recover-metadata", "io.dure.server.RecoverMain");
    Settings.ALL.forEach(
        it -> all.add("setting", it.scope().name().toLowerCase(Locale.ROOT), it.key()));
    all.addRoutes();
    Map.<String, Enum<?>[]>of(
            "doctor", Finding.Code.values(),
            "group", LagDiagnosis.Kind.values(),
            "streams", TopologyProblem.Kind.values(),
            "mirror", MirrorFinding.Code.values(),
            "mirror-stop", CopyStop.Cause.values())
        .forEach(
            (kind, codes) -> Stream.of(codes).forEach(it -> all.add("finding", kind, it.name())));
    Path schema = ROOT.resolve("packaging/chart/dure/values.schema.json");
    all.addChartValues("", new ObjectMapper().readTree(schema.toFile()));
    all.addTestLibrary();
    return all.lines;
  }

  /** Returns the names of the visible commands that have {@code -o json}. */
  static Stream<String> jsonCommands(CommandLine line) {
    var spec = line.getCommandSpec();
    return Stream.concat(
        Stream.of(spec.qualifiedName())
            .filter(_ -> spec.findOption("-o") != null && !spec.usageMessage().hidden()),
        line.getSubcommands().values().stream().flatMap(DeclaredInterfaces::jsonCommands));
  }

  private void add(String... words) {
    lines.add(String.join(" ", words));
  }

  /** Includes aliases, and hidden commands and options. */
  private void addCommand(String name, CommandLine line) {
    add("command", name);
    var spec = line.getCommandSpec();
    for (OptionSpec option : spec.options()) {
      if (!option.usageHelp() && !option.versionHelp()) {
        Stream.of(option.names()).forEach(it -> add("option", name, it));
      }
    }
    spec.negatedOptionsMap().keySet().forEach(it -> add("option", name, it));
    line.getSubcommands().forEach((word, it) -> addCommand(name + " " + word, it));
  }

  /** These commands parse their arguments without picocli. */
  private void addOptionsInHelp(String name, String main) throws Exception {
    List<String> command = new ArrayList<>(Launcher.fromClasses(main));
    command.add("--help");
    String help = DureProcess.awaitResult(new ProcessBuilder(command).start(), name, 60).out();
    OPTION.matcher(help).results().forEach(it -> add("option", name, it.group()));
  }

  private void addRoutes() {
    var node = new FakeNode();
    var user =
        new UserPermissions(new ConsoleUser("User:ann", "127.0.0.1", false), Optional.empty());
    new ApiClient(node, node, user, true)
        .routes()
        .forEach(it -> add("route", it.replace(" ", " /api/")));
  }

  private void addChartValues(String prefix, JsonNode schema) {
    for (Map.Entry<String, JsonNode> each : schema.path("properties").properties()) {
      add("chart", prefix + each.getKey());
      addChartValues(prefix + each.getKey() + ".", each.getValue());
      addChartValues(prefix + each.getKey() + "[].", each.getValue().path("items"));
    }
  }

  private void addTestLibrary() throws IOException, ClassNotFoundException {
    try (Stream<Path> files =
        Files.list(ROOT.resolve("testing/dure-test/src/main/java/io/dure/test"))) {
      for (Path file : files.filter(it -> !it.endsWith("package-info.java")).toList()) {
        String name = "io.dure.test." + file.getFileName().toString().replace(".java", "");
        // The other classes may need optional dependencies.
        if (Files.readString(file).contains("\npublic ")) {
          addMembers(Class.forName(name, false, getClass().getClassLoader()));
        }
      }
    }
  }

  private void addMembers(Class<?> type) {
    if (!Modifier.isPublic(type.getModifiers())) {
      return;
    }
    add("java", type.getName());
    Stream.of(type.getConstructors(), type.getMethods(), type.getFields())
        .flatMap(Stream::of)
        .filter(it -> it.getDeclaringClass().getPackageName().equals(type.getPackageName()))
        .map(it ->
            it.toString()
                .replaceAll(
                    "\\b(public|final|synchronized|abstract) |\\b([a-z]+\\.)+(?=[A-Z])", ""))
        .forEach(it -> add("java", type.getName(), it));
    Stream.of(type.getDeclaredClasses()).forEach(this::addMembers);
  }
}
