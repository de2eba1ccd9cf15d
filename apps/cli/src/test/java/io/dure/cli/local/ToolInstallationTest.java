package io.dure.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.dure.base.Repository;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how the scripts find and install a JDK and Maven, with scripts in place of these programs.
 * The copy of the scripts requires Java 99, so that no JDK of this machine is suitable.
 */
@EnabledOnOs(OS.LINUX)
class ToolInstallationTest {
  private static final String UTILITIES =
      "bash basename cat chmod cut dirname flock grep gzip ln mkdir mkfifo mktemp mv readlink rm"
          + " sed sha256sum tar tr uname curl";

  /** Creates the environment that the fifth argument names, and registers it as conda does. */
  private static final String CREATE =
      """
      echo "$*" >> "$TEST/calls"
      mkdir -p "$5/lib/jvm/bin" "$HOME/.conda"
      echo "$5" > "$HOME/.conda/environments.txt"
      echo 'JAVA_VERSION="99.0.1"' > "$5/lib/jvm/release"
      for program in lib/jvm/bin/java lib/jvm/bin/javac; do
        printf '#!/bin/sh\\necho "$*"\\n' > "$5/$program" && chmod +x "$5/$program"
      done
      """;

  /** Installs a Maven that prints its arguments, as {@code mvnw} would install the real one. */
  private static final String WRAPPER =
      """
      bin="$MAVEN_USER_HOME/wrapper/dists/maven/hash/bin"
      mkdir -p "$bin"
      printf '#!/bin/sh\\necho "$*"\\n' > "$bin/mvn" && chmod +x "$bin/mvn"
      """;

  private static final String FIND_JDK = "find_jdk with-compiler; echo \"found $JDK\"";
  private static final String RUN_MAVEN = "find_maven; echo \"found $MVN\"; maven project";

  @TempDir Path directory;
  private Path checkout;
  private Path home;
  private final Map<String, String> variables = new HashMap<>();

  private record Result(int status, String output) {}

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = directory.resolve("check out");
    home = Files.createDirectory(directory.resolve("new user"));
    for (String name :
        List.of(
            "mvnw",
            "scripts/common.sh",
            "scripts/collector.sh",
            "scripts/tools.sh",
            "scripts/CentralMirror.java")) {
      Files.createDirectories(checkout.resolve(name).getParent());
      Files.copy(Repository.file(name), checkout.resolve(name), COPY_ATTRIBUTES);
    }
    Path tools = checkout.resolve("scripts/tools.sh");
    Files.writeString(tools, Files.readString(tools).replaceFirst("MIN_JAVA=\\d+", "MIN_JAVA=99"));
    Path bin = Files.createDirectory(directory.resolve("bin"));
    for (String name : UTILITIES.split(" ", -1)) {
      Optional<Path> installed =
          Stream.of("/usr/bin", "/bin")
              .map(it -> Path.of(it, name))
              .filter(Files::exists)
              .findAny();
      if (installed.isPresent()) {
        Files.createSymbolicLink(bin.resolve(name), installed.get());
      }
    }
    variables.putAll(Map.of("PATH", "" + bin, "HOME", "" + home, "TEST", "" + directory));
  }

  private void program(String name, String script) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  /** Creates a conda environment whose JDK runs the real JVM. */
  private void activateEnvironmentWithJdk() throws IOException {
    program(
        "env/lib/jvm/bin/java", "exec '" + System.getProperty("java.home") + "/bin/java' \"$@\"");
    program("env/lib/jvm/bin/javac", "");
    Files.writeString(directory.resolve("env/lib/jvm/release"), "JAVA_VERSION=\"99\"\n");
    variables.put("CONDA_PREFIX", directory.resolve("env").toString());
  }

  private Process start(String commands) throws IOException {
    String script = "set -euo pipefail; ROOT=$PWD; source scripts/common.sh; " + commands;
    var builder = new ProcessBuilder(directory.resolve("bin/bash").toString(), "-c", script);
    builder.environment().clear();
    builder.environment().putAll(variables);
    return builder.directory(checkout.toFile()).redirectErrorStream(true).start();
  }

  private Result run(String commands) throws Exception {
    Process process = start(commands);
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output);
  }

  private String ownJdk() {
    return "found " + checkout.resolve("target/tools/jdk-99/lib/jvm");
  }

  @Test
  void missingJdkIsInstalledOnceWithoutChangingTheHomeDirectory() throws Exception {
    program("bin/micromamba", CREATE);

    assertThat(run(FIND_JDK).output()).contains("installing it in target/tools", ownJdk());
    assertThat(run(FIND_JDK).output()).isEqualTo(ownJdk() + "\n");
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void installerIsFoundByItsVariableAndReadsTheUsersSettings() throws Exception {
    program("miniforge/conda", "cat \"$HOME/.condarc\"\n" + CREATE);
    variables.put("CONDA_EXE", directory.resolve("miniforge/conda").toString());
    Files.writeString(home.resolve(".condarc"), "channel_alias: mirror\n");

    assertThat(run(FIND_JDK).output()).contains("channel_alias: mirror", ownJdk());
  }

  @Test
  void jdkOfTheActiveEnvironmentIsUsed() throws Exception {
    activateEnvironmentWithJdk();

    assertThat(run(FIND_JDK).output()).isEqualTo("found " + directory + "/env/lib/jvm\n");
  }

  @Test
  void withoutAnInstallerTheCommandForThisSystemIsPrinted() throws Exception {
    Files.writeString(checkout.resolve("12"), "ID=debian\nVERSION_ID=\"12\"\n");
    Files.writeString(checkout.resolve("13"), "ID=debian\nVERSION_ID=\"13\"\n");

    Result result = run(FIND_JDK);

    assertThat(result.status()).isOne();
    assertThat(result.output()).contains("requires JDK 99", "This command installs a JDK");
    assertThat(run("jdk_command ./12").output()).endsWith("| tar -xzf - -C ~/.jdks");
    assertThat(run("jdk_command ./13").output()).endsWith("install openjdk-99-jdk-headless");
  }

  @Test
  void failedOrInterruptedInstallationIsRepeated() throws Exception {
    for (String end : List.of("exit 1", "kill -KILL $PPID")) {
      program("bin/micromamba", CREATE + end);

      Result result = run(FIND_JDK);

      assertThat(result.status()).isOne();
      assertThat(result.output()).contains("could not be installed with micromamba");
    }
    program("bin/micromamba", CREATE);

    assertThat(run(FIND_JDK).output()).contains("installing it", ownJdk());
    assertThat(checkout.resolve("target/tools").toFile().list()).containsExactly("jdk-99");
  }

  @Test
  void concurrentCommandsInstallOnce() throws Exception {
    assumeTrue(Files.exists(directory.resolve("bin/flock")), "flock is not installed");
    program("bin/micromamba", "read -r line < \"$TEST/resume\"\n" + CREATE);
    run("mkfifo \"$TEST/resume\"");

    Process first = start(FIND_JDK);
    String firstLine = first.inputReader(UTF_8).readLine();
    Process second = start(FIND_JDK);
    String secondLine = second.inputReader(UTF_8).readLine();
    assertThat(firstLine).contains("installing it");
    Files.writeString(directory.resolve("resume"), "\n");

    assertThat(secondLine).contains("waiting for another build");
    assertThat(first.inputReader(UTF_8).lines()).containsExactly(ownJdk());
    assertThat(second.inputReader(UTF_8).lines()).containsExactly(ownJdk());
    assertThat(Files.readAllLines(directory.resolve("calls"))).hasSize(1);
  }

  @Test
  void installedMavenIsPreferredUnlessItIsTooOld() throws Exception {
    activateEnvironmentWithJdk();
    program("check out/mvnw", WRAPPER);

    program("bin/mvn", "echo Apache Maven 3.10.0");
    assertThat(run(RUN_MAVEN).output()).contains("found " + directory.resolve("bin/mvn"));
    program("bin/mvn", "echo Apache Maven 3.9.16");
    assertThat(run(RUN_MAVEN).output())
        .contains("found " + checkout.resolve("target/tools/maven-3.10/bin/mvn"))
        .doesNotContain("maven.repo.local");
  }

  @Test
  void librariesStayInTheCheckoutIfTheHomeDirectoryIsNotWritable() throws Exception {
    program("bin/micromamba", CREATE);
    program("check out/mvnw", WRAPPER);
    Files.delete(home);

    assertThat(run(RUN_MAVEN).output())
        .contains("-Dmaven.repo.local=" + checkout.resolve("target/tools/repository"));
    assertThat(home).doesNotExist();
  }

  @Test
  @Tag("soak")
  void wrapperDownloadsFromTheUsersMirrorAndVerifiesTheChecksum() throws Exception {
    assumeTrue(Files.exists(directory.resolve("bin/curl")), "curl is not installed");
    activateEnvironmentWithJdk();
    program("maven-9/bin/mvn", "echo \"$*\"");
    String checksum =
        run("cd \"$TEST\"; tar czf maven.tgz maven-9; sha256sum maven.tgz | cut -c1-64").output();
    HttpServer mirror = serve("/m2/org/apache/maven/maven-9-bin.tar.gz", "maven.tgz");
    try {
      String url = "http://127.0.0.1:" + mirror.getAddress().getPort() + "/m2";
      variables.put("MVNW_REPOURL", url);
      configureWrapper("0".repeat(64));
      Result corrupt = run(RUN_MAVEN);

      assertThat(corrupt.status()).isOne();
      assertThat(corrupt.output()).contains("Failed to validate", "could not be installed");

      variables.remove("MVNW_REPOURL");
      configureWrapper(checksum);
      Files.writeString(
          Files.createDirectory(home.resolve(".m2")).resolve("settings.xml"),
          """
          <settings><mirrors>
            <!-- <mirror><mirrorOf>central</mirrorOf><url>http://127.0.0.1:1</url></mirror> -->
            <mirror><mirrorOf>*,!central</mirrorOf><url>http://127.0.0.1:1</url></mirror>
            <mirror><mirrorOf>external:*</mirrorOf><url>%s/</url></mirror>
          </mirrors></settings>
          """
              .formatted(url));

      assertThat(run(RUN_MAVEN).output()).contains("with mvnw", "-f project/pom.xml");
    } finally {
      mirror.stop(0);
    }
  }

  private void configureWrapper(String tarChecksum) throws IOException {
    Files.writeString(
        Files.createDirectories(checkout.resolve(".mvn/wrapper"))
            .resolve("maven-wrapper.properties"),
        """
        distributionUrl=http://127.0.0.1:1/org/apache/maven/maven-9-bin.zip
        distributionSha256Sum=%s
        distributionTarSha256Sum=%s
        """
            .formatted("1".repeat(64), tarChecksum.strip()));
  }

  private HttpServer serve(String path, String file) throws IOException {
    byte[] bytes = Files.readAllBytes(directory.resolve(file));
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
          }
        });
    server.start();
    return server;
  }
}
