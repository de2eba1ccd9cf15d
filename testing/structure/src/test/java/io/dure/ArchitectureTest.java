package io.dure;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.dure.base.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Enforces the part of ARCHITECTURE.md that the poms cannot: the dependencies between packages, and
 * the APIs that protocol packages must not use.
 */
class ArchitectureTest {
  private static final Set<String> DATA =
      Set.of("base", "text", "model", "codec", "config", "log", "wire");
  private static final Set<String> PROTOCOL =
      Set.of(
          "security",
          "metadata",
          "rpc",
          "replication",
          "durability",
          "quorum",
          "link",
          "writes",
          "controller",
          "balance",
          "coordinator",
          "share.core",
          "mirror.core",
          "backup.core",
          "registry.core",
          "group",
          "txn");

  /** The packages of the features that are built on {@code broker}, except their pure cores. */
  private static final Set<String> FEATURES =
      Set.of(
          "share.host",
          "share.api",
          "mirror.link",
          "mirror.source",
          "mirror.verify",
          "mirror.copy",
          "mirror.coordinator",
          "mirror.check",
          "mirror.admin",
          "backup.host",
          "backup.tier",
          "backup.upload",
          "backup.point",
          "backup.sweep",
          "backup.restore",
          "backup.admin");

  /**
   * The packages that run on event loops. {@code mirror.link} owns sockets, as {@code net} does.
   * {@code backup.cache} and {@code backup.read} are exceptions too: all event loops read the
   * pieces of remote records, and other threads fill them, so these packages use locks.
   */
  private static final Set<String> HANDLERS =
      union(FEATURES, Set.of("broker")).stream()
          .filter(name -> !name.equals("mirror.link"))
          .collect(Collectors.toSet());

  /** The packages that may use everything that the pom of their module allows. */
  private static final Set<String> UNRESTRICTED =
      Set.of("runtime", "share", "mirror", "backup", "registry", "server");

  /** The allowed dependencies of all other packages, which are narrower than their module's. */
  private static final Map<String, Set<String>> ALLOWED_DEPENDENCIES = allowedDependencies();

  /**
   * The subpackages of each package, lowest layer first. Each may depend on the subpackages listed
   * before it. The parent package is the top layer.
   */
  private static final Map<String, List<String>> LAYERS =
      Map.of(
          "cli",
          List.of(
              "terminal",
              "client",
              "profile",
              "local",
              "cluster",
              "clients",
              "config",
              "topic",
              "group",
              "records",
              "queue",
              "mirror",
              "security",
              "files",
              "container",
              "demo"),
          "runtime.partition",
          List.of("api", "replica", "append", "read", "repair"),
          "console",
          List.of("node", "records", "access", "security", "metrics", "api"),
          "http",
          List.of("login"),
          "controller",
          List.of(
              "api",
              "state",
              "membership",
              "election",
              "topic",
              "config",
              "security",
              "mirror",
              "backup",
              "balancer"),
          "log",
          List.of(
              "settings",
              "compression",
              "format",
              "files",
              "index",
              "segment",
              "producer",
              "compaction",
              "recovery"),
          "server",
          List.of("directory", "config", "secure", "listener", "bootstrap", "console"),
          "runtime",
          List.of(
              "loop",
              "settings",
              "storage",
              "tail",
              "states",
              "durability",
              "peer",
              "stall",
              "clients",
              "host",
              "metadata",
              "partition"),
          "broker",
          List.of(
              "request",
              "audit",
              "operation",
              "quota",
              "forward",
              "admin",
              "security",
              "coordinator",
              "config",
              "topic",
              "fetch",
              "produce",
              "group",
              "txn",
              "replica",
              "telemetry"));

  /** The product's classes, as paths such as {@code io/dure/log/PartitionLog}. */
  private static final Set<String> PRODUCT =
      Repository.productFiles().stream()
          .map(file -> topLevelClass(file.toString()))
          .collect(Collectors.toSet());

  private static final JavaClasses DURE =
      new ClassFileImporter()
          .withImportOption(
              location -> PRODUCT.contains(topLevelClass(location.asURI().toString())))
          .importPackages("io.dure");

  /** The protocol packages and the settings registry that they read. */
  private static final String[] PROTOCOL_PACKAGES =
      Stream.concat(Stream.of(packages(PROTOCOL)), Stream.of("io.dure.config"))
          .toArray(String[]::new);

  private static Map<String, Set<String>> allowedDependencies() {
    Map<String, Set<String>> allowedDependencies = new TreeMap<>();
    allowedDependencies.put("base", Set.of());
    allowedDependencies.put("text", Set.of("base"));
    allowedDependencies.put("model", Set.of("base", "text", "codec"));
    allowedDependencies.put("log", Set.of("base"));
    allowedDependencies.put("codec", Set.of("base"));
    allowedDependencies.put("wire", Set.of("base", "text", "codec"));
    allowedDependencies.put("security", Set.of("base"));
    allowedDependencies.put("metadata", union(DATA, Set.of("security")));
    allowedDependencies.put(
        "rpc", Set.of("base", "text", "model", "codec", "security", "metadata"));
    allowedDependencies.put("replication", DATA);
    allowedDependencies.put("durability", union(DATA, Set.of("replication")));
    allowedDependencies.put("quorum", union(DATA, Set.of("replication")));
    allowedDependencies.put("link", Set.of("base"));
    allowedDependencies.put("writes", Set.of("base"));
    allowedDependencies.put("balance", Set.of("base", "model", "config", "metadata"));
    allowedDependencies.put("controller", union(DATA, Set.of("security", "metadata", "balance")));
    allowedDependencies.put("coordinator", Set.of());
    allowedDependencies.put("share.core", union(DATA, Set.of("metadata", "rpc")));
    allowedDependencies.put(
        "group", union(DATA, Set.of("security", "metadata", "coordinator", "rpc", "share.core")));
    allowedDependencies.put("mirror.core", union(DATA, Set.of("security", "metadata", "rpc")));
    allowedDependencies.put(
        "registry.core", Set.of("codec", "coordinator", "rpc", "schema.budget", "schema.rules"));
    allowedDependencies.put("registry.http", Set.of("base", "text", "rpc", "http"));
    allowedDependencies.put("txn", union(DATA, Set.of("metadata", "coordinator")));
    allowedDependencies.put("broker", union(DATA, PROTOCOL, Set.of("runtime", "client", "pki")));
    allowedDependencies.put("net", union(DATA, PROTOCOL, Set.of("runtime", "client")));
    BiConsumer<String, String> feature =
        (name, uses) ->
            allowedDependencies.put(
                name,
                union(
                    DATA,
                    Set.of("security", "metadata", "rpc", "runtime", "broker.request"),
                    Set.of(uses.split(" "))));
    feature.accept(
        "share.host", "share.core broker.config broker.coordinator broker.forward broker.topic");
    feature.accept(
        "share.api",
        "share.core share.host group broker.operation broker.audit broker.coordinator broker.fetch broker.group");
    allowedDependencies.put("mirror.link", union(DATA, Set.of("client")));
    String source = "mirror.core mirror.link mirror.source ";
    feature.accept("mirror.source", source + "broker.group");
    feature.accept("mirror.check", source + "mirror.coordinator");
    feature.accept("mirror.verify", source);
    feature.accept("mirror.copy", source + "mirror.verify");
    feature.accept(
        "mirror.coordinator",
        source + "mirror.verify broker.coordinator broker.forward broker.topic share.core");
    feature.accept(
        "mirror.admin",
        source + "mirror.check mirror.verify mirror.copy mirror.coordinator broker.operation");
    allowedDependencies.put(
        "backup.core",
        Set.of("base", "text", "model", "codec", "config", "log", "metadata", "rpc", "security"));
    allowedDependencies.put("backup.store", Set.of("base", "text", "config", "pki", "backup.core"));
    allowedDependencies.put(
        "backup.format", union(DATA, Set.of("metadata", "backup.core", "backup.store")));
    String backup = "backup.core backup.store backup.format backup.host backup.read ";
    feature.accept("backup.host", backup);
    feature.accept("backup.upload", backup + "backup.tier txn broker.txn broker.coordinator");
    feature.accept("backup.tier", backup + "backup.cache");
    feature.accept("backup.read", backup);
    feature.accept("backup.cache", backup);
    feature.accept("backup.sweep", backup);
    feature.accept("backup.point", backup + "backup.sweep");
    feature.accept(
        "backup.restore", backup + "group broker.group broker.coordinator broker.topic share.core");
    feature.accept(
        "backup.admin",
        backup
            + "backup broker.operation broker.config broker.group broker.txn controller.api controller.state");
    allowedDependencies.put("doctor", Set.of("base", "text", "model", "rpc", "metadata.team"));
    allowedDependencies.put("schema", Set.of("base", "text", "client"));
    allowedDependencies.put("http", Set.of("base", "text", "config", "security", "metadata"));
    allowedDependencies.put("search", Set.of("text", "schema"));
    allowedDependencies.put("contract", Set.of("text", "schema", "search"));
    allowedDependencies.put("table", Set.of("text", "schema", "search"));
    allowedDependencies.put(
        "registry.validation",
        Set.of(
            "config",
            "metadata",
            "rpc",
            "wire",
            "log.format",
            "schema",
            "search",
            "contract",
            "broker.request"));
    allowedDependencies.put(
        "admin",
        Set.of("base", "text", "model", "security", "rpc", "metadata.team", "schema", "config"));
    allowedDependencies.put("client", Set.of("base", "text", "wire", "security"));
    allowedDependencies.put("pki", Set.of("text", "client"));
    allowedDependencies.put("config", Set.of("base", "text"));
    // The console builds Kafka requests, but reaches its node only through interfaces that it
    // declares and the server implements.
    allowedDependencies.put(
        "console",
        union(
            Set.of("base", "text", "model", "admin", "security", "metadata", "rpc", "doctor"),
            Set.of("search", "table", "http", "operations"),
            Set.of("schema", "config", "wire", "log.format", "client")));
    allowedDependencies.put(
        "operations",
        union(
            Set.of("base", "text", "model", "admin", "security", "metadata", "rpc", "doctor"),
            Set.of("config", "wire", "controller.topic", "controller.api")));
    // The CLI is an ordinary client. Brokers are started by the launcher, not by the CLI.
    allowedDependencies.put(
        "cli",
        Set.of(
            "base",
            "admin",
            "client",
            "text",
            "model",
            "codec",
            "wire",
            "rpc",
            "config",
            "security",
            "doctor",
            "pki",
            "metadata.password",
            "metadata.backup",
            "metadata.team",
            "search",
            "contract",
            "table",
            "schema"));
    // Not part of DATA, because event loops share its counters.
    allowedDependencies.replaceAll(
        (name, uses) -> DATA.contains(name) ? uses : union(uses, Set.of("memory")));
    allowedDependencies.put("memory", Set.of());
    return allowedDependencies;
  }

  @Test
  void packagesUseOnlyAllowedDependencies() {
    ALLOWED_DEPENDENCIES.forEach((name, mayUse) -> {
      Set<String> allowed = union(mayUse, Set.of(name));
      DescribedPredicate<JavaClass> elsewhere =
          resideInAPackage("io.dure..")
              .and(DescribedPredicate.not(resideInAnyPackage(packages(allowed))))
              .as("packages other than %s", new TreeSet<>(allowed));
      noClasses()
          .that()
          .resideInAPackage("io.dure." + name + "..")
          .should()
          .dependOnClassesThat(elsewhere)
          .allowEmptyShould(true)
          .check(DURE);
    });
  }

  @Test
  void subpackagesDependOnlyOnLowerLayers() {
    LAYERS.forEach((outer, layers) -> {
      for (int i = 0; i < layers.size(); i++) {
        var above = new ArrayList<>(List.of("io.dure." + outer));
        layers.subList(i + 1, layers.size()).forEach(each -> above.add(inner(outer, each)));
        noClasses()
            .that()
            .resideInAPackage(inner(outer, layers.get(i)))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(above.toArray(String[]::new))
            .check(DURE);
      }
    });
  }

  /**
   * {@code CostTest} counts these calls and all requests, and thereby covers every console page.
   */
  @Test
  void consoleReachesLogsOnlyThroughCountedCalls() {
    String console =
        "io\\.dure\\.(console\\.|operations\\.|server\\.(console\\.|NodeConsole|NodeStatusReader)).*";
    String storage =
        "io\\.dure\\.(base\\.Disk|log\\.[A-Z].*|runtime\\.partition\\.(?!api\\.Partition(Metrics|s\\$)).*)";
    assertThat(
            DURE.stream()
                .filter(it -> it.getName().matches(console))
                .flatMap(it -> it.getAccessesFromSelf().stream())
                .filter(it -> it.getTargetOwner().getName().matches(storage))
                .map(it -> it.getTargetOwner().getSimpleName() + "." + it.getName()))
        .containsOnly(
            "Partitions.read",
            "Partitions.watch",
            "Partitions.locate",
            "Partitions.traffic",
            "Partitions.failures",
            "Partitions.listReplicas");
  }

  /** These requests are not authorized, and some of them make changes. */
  @Test
  void consoleSendsNoRequestsThatAreReservedForNodes() {
    noClasses()
        .that()
        .resideInAnyPackage("io.dure.console..", "io.dure.operations..")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.dure\\.rpc\\.(Peer|Share|Mirror)Request.*")
        .check(DURE);
  }

  @Test
  void classesOfAReplicaHaveNoDependencyCycle() {
    slices()
        .assignedFrom(
            new SliceAssignment() {
              @Override
              public SliceIdentifier getIdentifierOf(JavaClass type) {
                return type.getPackageName().equals("io.dure.runtime.partition.replica")
                    ? SliceIdentifier.of(type.getName().split("\\$", 2)[0])
                    : SliceIdentifier.ignore();
              }

              @Override
              public String getDescription() {
                return "the files around ReplicaHost";
              }
            })
        .should()
        .beFreeOfCycles()
        .check(DURE);
  }

  /** Reads the sources, because class files do not show an import that only a comment needs. */
  @Test
  void filesOfTheRuntimeHaveNoImportCycle() throws IOException {
    Pattern imported = Pattern.compile("import (?:static )?(io\\.dure\\.runtime[.a-z]*[A-Z]\\w*)");
    Map<String, List<String>> imports = new TreeMap<>();
    for (Path file : Repository.filesBelow("core/node/src/main/java/io/dure/runtime")) {
      imports.put(
          topLevelClass(file.toString()).replace('/', '.'),
          imported.matcher(Files.readString(file)).results().map(it -> it.group(1)).toList());
    }
    assertThat(imports).containsKey("io.dure.runtime.Node");

    boolean hasShrunk = true;
    while (hasShrunk) {
      hasShrunk = imports.values().removeIf(it -> it.stream().noneMatch(imports::containsKey));
    }

    assertThat(imports.keySet()).as("files whose imports lead into a cycle").isEmpty();
  }

  @Test
  void onlyServerAndCliReadConfigurationFiles() {
    noClasses()
        .that()
        .resideOutsideOfPackages(packages(Set.of("server", "cli", "config.file")))
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.dure.config.file..")
        .check(DURE);
  }

  /** Returns the top-level class of a source file or a class file. */
  private static String topLevelClass(String file) {
    return file.replaceFirst(".*/(io/dure/[^$.]*).*", "$1");
  }

  private static String inner(String outer, String layer) {
    return "io.dure." + outer + "." + layer + "..";
  }

  @Test
  void everyClassIsInAKnownPackage() {
    classes()
        .should()
        .resideInAnyPackage(packages(union(UNRESTRICTED, ALLOWED_DEPENDENCIES.keySet())))
        .check(DURE);
  }

  @Test
  void protocolPackagesDoNotUseThreadsFilesSocketsOrLoggers() {
    noClasses()
        .that()
        .resideInAnyPackage(PROTOCOL_PACKAGES)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "java.util.concurrent..",
            "java.nio.channels..",
            "java.nio.file..",
            "java.net..",
            "java.util.random..",
            "java.util.logging..",
            "org.slf4j..",
            "ch.qos..")
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching(
            "java\\.lang\\.(Thread.*|Runtime|Process.*)|java\\.util\\.(Random|Timer.*)"
                + "|java\\.security\\.(?!MessageDigest|NoSuchAlgorithmException).*"
                + "|java\\.io\\.(?!ByteArray|StringWriter|Data|UncheckedIOException|IOException|Serializable).*")
        .allowEmptyShould(true)
        .check(DURE);
  }

  @Test
  void protocolPackagesDoNotUseClocksOrRandomness() {
    noClasses()
        .that()
        .resideInAnyPackage(PROTOCOL_PACKAGES)
        .should()
        .callMethodWhere(
            are(
                target(owner(nameMatching("java\\.lang\\.System")))
                    .and(target(nameMatching("nanoTime|currentTimeMillis|getenv|getProperty")))))
        .orShould()
        .callMethodWhere(
            are(
                target(nameMatching("now|random|randomUUID|systemUTC|systemDefaultZone"))
                    .and(target(owner(nameMatching("java\\..*"))))))
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching("io\\.dure\\.base\\.(Clock|Rng|Disk|DiskFile)")
        .allowEmptyShould(true)
        .check(DURE);
  }

  @Test
  void kafkaInternalsAreConfinedToWireLogAndNet() {
    noClasses()
        .that()
        .resideInAnyPackage(packages(union(PROTOCOL, Set.of("base", "text", "model", "runtime"))))
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.kafka..")
        .allowEmptyShould(true)
        .check(DURE);
    noClasses()
        .that()
        .resideInAnyPackage(packages(union(HANDLERS, Set.of("server"))))
        .should()
        .dependOnClassesThat(
            resideInAPackage("org.apache.kafka..")
                .and(
                    DescribedPredicate.not(
                        resideInAnyPackage(
                            "org.apache.kafka.common",
                            "org.apache.kafka.common.message..",
                            "org.apache.kafka.common.requests..",
                            "org.apache.kafka.common.protocol..")))
                .as("internals of kafka-clients other than its messages"))
        .allowEmptyShould(true)
        .check(DURE);
    noClasses()
        .that()
        .resideInAPackage("io.dure.cli..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "org.apache.kafka.common.message..",
            "org.apache.kafka.common.requests..",
            "org.apache.kafka.common.protocol..",
            "org.apache.kafka.common.record..",
            "org.apache.kafka.common.network..",
            "org.apache.kafka.common.utils..")
        .allowEmptyShould(true)
        .check(DURE);
  }

  @Test
  void onlyRuntimeNetAndEntryPackagesUseThreadsAndLocks() {
    String[] threadless = packages(union(DATA, PROTOCOL, HANDLERS));
    noClasses()
        .that()
        .resideInAnyPackage(threadless)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("java.util.concurrent.locks..", "java.util.concurrent.atomic..")
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching("java\\.lang\\.Thread.*")
        .allowEmptyShould(true)
        .check(DURE);
    noFields()
        .that()
        .areDeclaredInClassesThat()
        .resideInAnyPackage(threadless)
        .should()
        .haveModifier(JavaModifier.VOLATILE)
        .allowEmptyShould(true)
        .check(DURE);
    noMethods()
        .that()
        .areDeclaredInClassesThat()
        .resideInAnyPackage(threadless)
        .should()
        .haveModifier(JavaModifier.SYNCHRONIZED)
        .allowEmptyShould(true)
        .check(DURE);
  }

  private static String[] packages(Set<String> names) {
    List<String> packages = new ArrayList<>();
    names.forEach(name -> packages.add("io.dure." + name + ".."));
    return packages.toArray(String[]::new);
  }

  @SafeVarargs
  private static Set<String> union(Set<String>... sets) {
    Set<String> all = new TreeSet<>();
    for (Set<String> set : sets) {
      all.addAll(set);
    }
    return all;
  }
}
