package io.dure;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import io.dure.config.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Verifies that the commands, options, settings, metrics, classes, files, and link targets that the
 * manual refers to exist. A word is treated as a name if it appears in backticks or in a code
 * block.
 */
class DocsTest {
  /**
   * Names that are accepted without a declaration: Kafka server and tool names that are not in the
   * client library, librdkafka settings, systemd directives, class name suffixes that the project
   * avoids, and names of other kinds that look like a setting, a class or a file.
   */
  private static final Set<String> OTHERS =
      Set.of(
          "authorizer.class.name",
          "group.coordinator.rebalance.protocols",
          "num.replica.fetchers",
          "offset.lag.max",
          "replica.fetch.max.bytes",
          "replication.factor",
          "socket.timeout.ms",
          "--bootstrap-controller",
          "--entity-default",
          "ExecStart",
          "LimitNOFILE",
          "Impl",
          "Manager",
          "Util",
          "ConfluentKafkaContainer",
          "KafkaContainer",
          "LoadBalancer",
          "NodePort",
          "ServersTransport",
          "KafkaShareConsumer",
          "KafkaStreams.start",
          "admin.env",
          "admin.kcat",
          "audit.log.1",
          "ca.pem",
          "dlq.billing",
          "io.dure.test");

  private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```");
  private static final Pattern SPAN = Pattern.compile("`([^`]+)`");
  private static final Pattern COMMAND = Pattern.compile("\\./(?:dure|dev)(?: (?![#|])[^\\s`]+)*");
  private static final Pattern SETTING =
      Pattern.compile("([a-z][a-z0-9-]*(?:\\.[a-z0-9-]+)+)(?:=.*)?");
  private static final Pattern FILE_NAME =
      Pattern.compile(".*\\.(?:log|avsc|md|properties|json|xml|yml|txt|sh|java|new|swap|copy)");
  private static final Pattern METRIC = Pattern.compile("\\bdure_[a-z0-9_]*[a-z0-9]\\b");
  private static final Pattern CLASS =
      Pattern.compile("((?:[a-z][a-z0-9]*\\.)*[A-Z]\\w*[a-z]\\w*(?:\\.\\w+)*)(?:\\(.*\\))?");
  private static final Pattern PATH =
      Pattern.compile(
          "((?:src|core|features|apps|testing|parent|docs|packaging|scripts|\\.ci|\\.github)"
              + "/(?![\\w/-]*target\\b)[\\w./-]*)");
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
  private static final Pattern PAGE_PATH = Pattern.compile("docs/[\\w/.-]+\\.md(?:#[\\w-]+)?");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.*)$");
  private static final Pattern SECTION_WITHOUT_CODE =
      Pattern.compile("(?m)^##+ .*$(?!\\n\\n\\*Code: )");
  private static final Pattern PACKAGE = Pattern.compile("\\Apackage ([\\w.]+);");
  private static final Pattern TYPE =
      Pattern.compile(
          "(?m)^(?! *(?:\\*|//))[^\"\\n]*?\\b(?:class|interface|enum|record) ([A-Z]\\w*)");

  /** The root of the repository. Paths in this test are relative to it. */
  private static final Path ROOT = Repository.ROOT;

  private static final List<Path> PRODUCT =
      Repository.productFiles().stream().filter(file -> file.toString().endsWith(".java")).toList();

  private static final List<Path> TESTS = Repository.testSources();

  /**
   * The product sources, which contain settings, metrics, and broker options as string literals.
   */
  private static final String MAIN = text(PRODUCT);

  private static final String DEV = text(List.of(Path.of("dev")));

  /** The sources of the tools that {@code ./dev} runs, which declare its options. */
  private static final String TOOLS =
      DEV
          + text(files("scripts", ""))
          + text(files("testing/acceptance", ""))
          + text(files("testing/bench", ""))
          + text(TESTS.stream().filter(file -> file.toString().contains("/io/dure/sim/")).toList());

  private static final String MAIN_AND_TOOLS = MAIN + TOOLS;

  /**
   * The source file text of each class, by fully qualified name. Nested classes are qualified by
   * their top-level class.
   */
  private static final Map<String, String> CLASSES = classes();

  /** The keys of {@link #CLASSES} by their last component. */
  private static final Map<String, List<String>> BY_SIMPLE_NAME =
      CLASSES.keySet().stream().collect(Collectors.groupingBy(DocsTest::simpleName));

  /** The names of settings and APIs. */
  private static final Set<String> DECLARED = declared();

  private static final CommandLine DURE = dure();

  /** A name and its location in a page. */
  private record Word(Path page, int line, String text) {
    String unknown(String what) {
      return has(text + " is not a known " + what);
    }

    String has(String problem) {
      return "%s:%d: %s".formatted(page, line, problem);
    }
  }

  private record Page(Path path, String text) {
    /** Returns the matches of a pattern, each with its line number. */
    private List<Word> find(Pattern pattern, String in, Function<MatchResult, String> word) {
      return pattern
          .matcher(in)
          .results()
          .map(found -> new Word(path, lineOf(found.start()), word.apply(found)))
          .toList();
    }

    private int lineOf(int at) {
      return 1 + (int) text.substring(0, at).chars().filter(c -> c == '\n').count();
    }

    /** Returns the text with code blocks blanked out. All other text keeps its position. */
    private String prose() {
      return FENCED.matcher(text).replaceAll(block -> block.group().replaceAll("[^\\n]", " "));
    }

    List<Word> spans() {
      return find(SPAN, prose(), found -> found.group(1).replaceAll("\\s+", " "));
    }

    /** Returns group 1 of each code span that matches the pattern. */
    List<Word> spans(Pattern like) {
      List<Word> found = new ArrayList<>();
      for (Word span : spans()) {
        var matcher = like.matcher(span.text());
        if (matcher.matches()) {
          found.add(new Word(path, span.line(), matcher.group(1)));
        }
      }
      return found;
    }

    /**
     * Returns the commands in the text and in command tables. In a table, the first cell contains a
     * command without {@code ./dure}, and the other cells contain its options.
     */
    List<Word> commands() {
      // The messages on this page have commands within their sentences.
      String checked = path.endsWith("findings.md") ? "" : text;
      List<Word> found = new ArrayList<>(find(COMMAND, checked, MatchResult::group));
      boolean ofCommands = false;
      String[] lines = prose().split("\n", -1);
      for (int i = 0; i < lines.length; i++) {
        if (!lines[i].startsWith("|")) {
          ofCommands = false;
        } else if (lines[i].toLowerCase(Locale.ROOT).startsWith("| command |")) {
          ofCommands = true;
        } else if (ofCommands) {
          List<String> cells = SPAN.matcher(lines[i]).results().map(m -> m.group(1)).toList();
          if (!cells.isEmpty() && !cells.getFirst().startsWith("./")) {
            String options =
                cells.stream()
                    .skip(1)
                    .filter(c -> c.startsWith("-"))
                    .collect(Collectors.joining(" "));
            found.add(new Word(path, i + 1, "./dure " + cells.getFirst() + " " + options));
          }
        }
      }
      return found;
    }
  }

  @Test
  void commandsExist() {
    assertNone(DocsTest::wrongCommands);
  }

  @Test
  void settingsExist() {
    assertNone(DocsTest::wrongSettings);
  }

  @Test
  void metricsExist() {
    assertNone(DocsTest::wrongMetrics);
  }

  @Test
  void classesExist() {
    assertNone(DocsTest::wrongClasses);
  }

  @Test
  void filesAndLinksExist() {
    assertNone(DocsTest::wrongFiles);
    assertNone(DocsTest::wrongLinks);
  }

  @Test
  void pagesThatMessagesAndPackagesNameExist() {
    String sources = MAIN + DEV + text(files("packaging", "")) + text(files("docs/monitoring", ""));
    String links =
        PAGE_PATH
            .matcher(sources)
            .results()
            .map(found -> "[page](" + found.group() + ")")
            .collect(Collectors.joining("\n"));

    assertThat(links).contains("troubleshooting.md#");
    assertThat(wrongLinks(new Page(Path.of("sources"), links))).isEmpty();
  }

  @Test
  void indexListsEveryPage() {
    String index = text(List.of(Path.of("docs/README.md")));
    assertThat(files("docs", ".md"))
        .map(page -> Path.of("docs").relativize(page).toString())
        .allMatch(page -> page.equals("README.md") || index.contains("(" + page + ")"));
  }

  @Test
  void everyModuleHasAReadme() {
    assertThat(moduleReadmes())
        .hasSizeGreaterThan(12)
        .allMatch(page -> Files.exists(ROOT.resolve(page)));
  }

  @Test
  void everySectionOfADesignPageNamesItsCode() {
    for (Path path : files("docs/design", ".md")) {
      if (path.endsWith("formats.md")) {
        continue; // its sections describe files
      }
      var page = new Page(path, text(List.of(path)));
      assertThat(page.find(SECTION_WITHOUT_CODE, page.prose(), MatchResult::group)).isEmpty();
    }
  }

  @Test
  void misspelledNamesAreReported() {
    var page =
        new Page(
            Path.of("README.md"),
            """
            # A page
            `./dure topic crate orders`, `./dure status --internals` and `./dev tset`
            ```
            ./dure start --lissen 127.0.0.1:9092   # a comment
            ./dev test -Dtest=NoSuchTest
            ```
            | Command | Options |
            |---|---|
            | `topic create NAME` | `-p`, `--partition N` |

            `--dry-runs`, `retention.mss=1`, `dure_redy`, `PartitionLogs`, `log.DureCommand`, `Check.thatt`
            `src/main/jav`, [a](#another-page), [b](docs/nothing.md), [c](#a-page)
            """);

    assertThat(wrongCommands(page))
        .containsExactly(
            "README.md:2: crate is not a known command: ./dure topic crate orders",
            "README.md:2: --internals is not a known option: ./dure status --internals",
            "README.md:2: tset is not a known command: ./dev tset",
            "README.md:4: --lissen is not a known option: ./dure start --lissen 127.0.0.1:9092",
            "README.md:5: NoSuchTest is not a known test: ./dev test -Dtest=NoSuchTest",
            "README.md:9: --partition is not a known option: ./dure topic create NAME -p"
                + " --partition N",
            "README.md:11: --dry-runs is not a known option");
    assertThat(wrongSettings(page))
        .containsExactly("README.md:11: retention.mss is not a known setting");
    assertThat(wrongMetrics(page)).containsExactly("README.md:11: dure_redy is not a known metric");
    assertThat(wrongClasses(page))
        .containsExactly(
            "README.md:11: PartitionLogs is not a known class",
            "README.md:11: log.DureCommand is not a known class",
            "README.md:11: Check.thatt is not a known class");
    assertThat(wrongFiles(page)).containsExactly("README.md:12: src/main/jav is not a known file");
    assertThat(wrongLinks(page))
        .containsExactly(
            "README.md:12: #another-page is not a known heading",
            "README.md:12: docs/nothing.md is not a known link target");
  }

  /** Blanks the first column of the changelog's tables of names that no longer exist. */
  private static String withoutRemovedNames(String page) {
    return Pattern.compile("(?m)^\\| Removed \\| Use instead \\|\\n(\\|.*\\n)+")
        .matcher(page)
        .replaceAll(
            table -> Matcher.quoteReplacement(table.group().replaceAll("(?m)^\\|[^|]*", "|")));
  }

  private static void assertNone(Function<Page, List<String>> wrong) {
    Stream<Path> top =
        Stream.of(
                "README.md",
                "README.ko.md",
                "CONTRIBUTING.md",
                "ARCHITECTURE.md",
                "CHANGELOG.md",
                "SECURITY.md")
            .map(Path::of);
    List<String> found =
        Stream.of(top, files("docs", ".md").stream(), moduleReadmes())
            .flatMap(pages -> pages)
            .map(path -> new Page(path, withoutRemovedNames(text(List.of(path)))))
            .flatMap(page -> wrong.apply(page).stream())
            .toList();
    assertThat(found).isEmpty();
  }

  private static Stream<Path> moduleReadmes() {
    return Stream.of("core", "features", "apps", "testing")
        .flatMap(directory -> files(directory, "/pom.xml").stream())
        .filter(pom -> pom.getNameCount() == 3)
        .map(pom -> pom.resolveSibling("README.md"));
  }

  // ---- commands ----

  private static List<String> wrongCommands(Page page) {
    List<String> wrong = new ArrayList<>();
    for (Word command : page.commands()) {
      List<String> words =
          List.of(command.text().replace("\\|", "|").replaceAll("[\\[\\]]", "").trim().split(" +"));
      List<String> after = words.subList(1, words.size());
      (words.getFirst().equals("./dev") ? wrongInDev(after) : wrongInDure(after))
          .ifPresent(problem -> wrong.add(command.has(problem + ": " + command.text().trim())));
    }
    for (Word option : page.spans(Pattern.compile("(--?[a-zA-Z][\\w-]*)(?:[ =].*)?"))) {
      if (!isOptionOfAny(DURE, option.text()) && !isWord(option.text(), MAIN_AND_TOOLS)) {
        wrong.add(option.unknown("option"));
      }
    }
    return wrong;
  }

  private static Optional<String> wrongInDure(List<String> words) {
    CommandLine at = DURE;
    for (String word : words) {
      if (word.matches("--?[a-zA-Z].*")) {
        String option = word.replaceFirst("=.*", "");
        // Two commands are implemented by the broker program, so picocli has only their names.
        boolean known =
            at.getCommandSpec().options().isEmpty()
                ? MAIN.contains('"' + option + '"')
                : hasOption(at, option);
        if (!known) {
          return Optional.of(option + " is not a known option");
        }
      } else if (!at.getSubcommands().isEmpty()) {
        if (!word.matches("[a-z|-]+")) {
          return Optional.empty();
        }
        for (String each : word.split("\\|")) {
          if (!at.getSubcommands().containsKey(each)) {
            return Optional.of(each + " is not a known command");
          }
        }
        at = at.getSubcommands().get(word.replaceFirst("\\|.*", ""));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> wrongInDev(List<String> words) {
    for (String word : words) {
      if (word.equals(words.getFirst()) && word.matches("[a-z-]+")) {
        if (!Pattern.compile("(?m)^  (?:\\S+ \\| )*" + word + "(?: \\| \\S+)*\\)")
            .matcher(DEV)
            .find()) {
          return Optional.of(word + " is not a known command");
        }
      } else if (word.startsWith("-Dtest=")) {
        String test = word.replaceFirst("-Dtest=([\\w.]*).*", "$1");
        if (!isClass(test)) {
          return Optional.of(test + " is not a known test");
        }
      } else if (word.startsWith("--") && !isWord(word.replaceFirst("=.*", ""), TOOLS)) {
        return Optional.of(word + " is not a known option");
      }
    }
    return Optional.empty();
  }

  private static boolean hasOption(CommandLine command, String option) {
    return command.getCommandSpec().findOption(option) != null
        || command.getCommandSpec().negatedOptionsMap().containsKey(option);
  }

  private static boolean isOptionOfAny(CommandLine command, String option) {
    return hasOption(command, option)
        || command.getSubcommands().values().stream().anyMatch(each -> isOptionOfAny(each, option));
  }

  private static boolean isWord(String word, String text) {
    // The pattern starts with the literal word so that searching megabytes of source is fast.
    Matcher found = Pattern.compile(Pattern.quote(word) + "(?![\\w-])").matcher(text);
    return OTHERS.contains(word)
        || found.results().anyMatch(each -> each.start() == 0 || !isInWord(text, each.start() - 1));
  }

  private static boolean isInWord(String text, int index) {
    char c = text.charAt(index);
    return Character.isLetterOrDigit(c) || c == '_' || c == '-';
  }

  private static CommandLine dure() {
    try {
      var line = Class.forName("io.dure.cli.DureCommand").getDeclaredMethod("line", String[].class);
      line.setAccessible(true);
      return (CommandLine) line.invoke(null, (Object) new String[0]);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  // ---- settings and metrics ----

  /**
   * Returns the unknown settings. Declared settings appear as string literals in the sources.
   * Package and file names also contain dots and are excluded.
   */
  private static List<String> wrongSettings(Page page) {
    return page.spans(SETTING).stream()
        .filter(word -> !FILE_NAME.matcher(word.text()).matches())
        .filter(word -> !MAIN_AND_TOOLS.contains('"' + word.text() + '"'))
        .filter(word -> !DECLARED.contains(word.text()) && !isPackage(word.text()))
        .map(word -> word.unknown("setting"))
        .toList();
  }

  private static boolean isPackage(String word) {
    return MAIN.contains("import " + word + ".")
        || CLASSES.keySet().stream()
            .anyMatch(name -> ("io.dure." + name).contains("." + word + "."));
  }

  private static Set<String> declared() {
    Set<String> names = new HashSet<>(OTHERS);
    Settings.ALL.forEach(setting -> names.add(setting.key()));
    names.addAll(ProducerConfig.configNames());
    names.addAll(ConsumerConfig.configNames());
    names.addAll(AdminClientConfig.configNames());
    Arrays.stream(ApiKeys.values()).map(api -> api.name).forEach(names::add);
    names.addAll(chartValues());
    return names;
  }

  /** Returns the paths of the Helm chart's values, such as {@code ingress.host}. */
  private static List<String> chartValues() {
    List<String> paths = new ArrayList<>();
    List<String> parents = new ArrayList<>();
    Matcher key =
        Pattern.compile("(?m)^( *)(\\w+):")
            .matcher(text(List.of(Path.of("packaging/chart/dure/values.yaml"))));
    while (key.find()) {
      parents.subList(key.group(1).length() / 2, parents.size()).clear();
      parents.add(key.group(2));
      paths.add(String.join(".", parents));
    }
    return paths;
  }

  /** Returns the unknown metrics. Prometheus appends a suffix to counter names. */
  private static List<String> wrongMetrics(Page page) {
    return page.find(METRIC, page.text(), MatchResult::group).stream()
        .filter(word -> !MAIN.contains('"' + word.text() + '"'))
        .filter(word -> !MAIN.contains('"' + word.text().replaceFirst("_total$", "") + '"'))
        .map(word -> word.unknown("metric"))
        .toList();
  }

  // ---- classes ----

  private static List<String> wrongClasses(Page page) {
    return page.spans(CLASS).stream()
        .filter(word -> !FILE_NAME.matcher(word.text()).matches())
        .filter(word -> !word.text().matches("(?:java|jdk|org|com)\\..*"))
        .filter(word -> !DECLARED.contains(word.text()) && !MAIN.contains('"' + word.text() + '"'))
        .filter(word -> !isClass(word.text()) && !isMember(word.text()))
        .map(word -> word.unknown("class"))
        .toList();
  }

  /** Returns true if the class exists. The name may be partially qualified. */
  private static boolean isClass(String name) {
    return classesNamed(name).findAny().isPresent();
  }

  private static boolean isMember(String name) {
    int dot = name.lastIndexOf('.');
    return dot > 0
        && classesNamed(name.substring(0, dot))
            .anyMatch(full -> isWord(simpleName(name), CLASSES.get(full)));
  }

  private static Stream<String> classesNamed(String name) {
    return BY_SIMPLE_NAME.getOrDefault(simpleName(name), List.of()).stream()
        .filter(full -> ("." + full).endsWith("." + name));
  }

  private static String simpleName(String name) {
    return name.substring(name.lastIndexOf('.') + 1);
  }

  private static Map<String, String> classes() {
    Map<String, String> classes = new LinkedHashMap<>();
    for (List<Path> files : List.of(PRODUCT, TESTS)) {
      for (Path file : files) {
        String text = text(List.of(file));
        String top = file.getFileName().toString().replace(".java", "");
        String in = PACKAGE.matcher(text).results().findFirst().map(m -> m.group(1)).orElse("");
        TYPE.matcher(text)
            .results()
            .map(found -> found.group(1))
            .forEach(
                name -> classes.put(in + "." + (name.equals(top) ? top : top + "." + name), text));
      }
    }
    return classes;
  }

  // ---- files and links ----

  private static List<String> wrongFiles(Page page) {
    return page.spans(PATH).stream()
        .filter(word -> !Files.exists(ROOT.resolve(word.text())))
        .filter(word -> !Files.exists(ROOT.resolve(page.path().resolveSibling(word.text()))))
        .map(word -> word.unknown("file"))
        .toList();
  }

  private static List<String> wrongLinks(Page page) {
    List<String> wrong = new ArrayList<>();
    for (Word link : page.find(LINK, page.prose(), found -> found.group(1))) {
      String[] parts = link.text().split("#", 2);
      Path target = parts[0].isEmpty() ? page.path() : page.path().resolveSibling(parts[0]);
      if (link.text().matches("[a-z]+:.*")) {
        continue; // external link
      }
      if (!parts[0].isEmpty() && !Files.exists(ROOT.resolve(target))) {
        wrong.add(link.unknown("link target"));
      } else if (parts.length == 2) {
        String text = parts[0].isEmpty() ? page.text() : text(List.of(target));
        if (HEADING.matcher(text).results().noneMatch(h -> anchor(h.group(1)).equals(parts[1]))) {
          wrong.add(link.unknown("heading"));
        }
      }
    }
    return wrong;
  }

  /** Returns the anchor that GitHub generates for a heading. */
  private static String anchor(String heading) {
    return heading
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^\\p{L}\\p{N} _-]", "")
        .trim()
        .replace(' ', '-');
  }

  // ---- files as text ----

  private static List<Path> files(String root, String ending) {
    return Repository.filesBelow(root).stream()
        .map(ROOT::relativize)
        .filter(file -> file.toString().endsWith(ending))
        .toList();
  }

  private static String text(List<Path> files) {
    var text = new StringBuilder();
    for (Path file : files) {
      try {
        text.append(new String(Files.readAllBytes(ROOT.resolve(file)), StandardCharsets.UTF_8));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return text.toString();
  }
}
