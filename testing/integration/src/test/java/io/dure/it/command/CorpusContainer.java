package io.dure.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/**
 * Runs the image's scripts in a directory that represents a container's file system. Host names are
 * resolved from a hosts file only, so no DNS server is contacted.
 */
final class CorpusContainer {
  static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Path IMAGE = Repository.file("packaging/image");

  private final CorpusCase corpusCase;
  private final CorpusCase.Service service;
  private final Path root;
  private final Process process;

  /**
   * Starts the entry point.
   *
   * @param secrets the directory with the key stores that a case can mount
   */
  CorpusContainer(CorpusCase corpusCase, CorpusCase.Service service, Path root, Path secrets)
      throws IOException {
    this.corpusCase = corpusCase;
    this.service = service;
    this.root = root;
    installImage();
    for (Map.Entry<String, StringBuilder> file : service.files().entrySet()) {
      write(file.getKey(), expand(file.getValue().toString()));
    }
    for (String secret : service.all("secret")) {
      String[] words = secret.split(" ", 2);
      Files.createDirectories(path(words[1]).getParent());
      Files.copy(secrets.resolve(words[0]), path(words[1]));
    }
    List<String> command =
        new ArrayList<>(List.of("sh", path("/opt/dure/bin/entrypoint").toString()));
    service.all("command").forEach(line -> command.addAll(List.of(expand(line).split(" ", -1))));
    process =
        inContainer(command)
            .redirectErrorStream(true)
            .redirectOutput(path("/output").toFile())
            .start();
  }

  private void installImage() throws IOException {
    for (String script : List.of("entrypoint", "healthy", "kafka-tool")) {
      executable("/opt/dure/bin/" + script, Files.readString(IMAGE.resolve(script)));
    }
    for (String tool : List.of("kafka-topics", "kafka-topics.sh", "kafka-broker-api-versions")) {
      Files.createSymbolicLink(path("/opt/dure/bin/" + tool), Path.of("kafka-tool"));
    }
    executable(
        "/opt/dure/bin/dure",
        """
        #!/bin/sh
        if [ "$1" = start ]; then
          shift
          echo "JVM options: [${DURE_JVM_OPTS:-}]"
          exec %s "$@"
        fi
        exec %s "$@"
        """
            .formatted(launch(Launcher.broker()), launch(Launcher.command())));
    write(
        "/etc/dure/dure.properties",
        expand(Files.readString(IMAGE.resolve("dure.properties")).replace("=/", "=$ROOT/")));
    var hosts = new StringBuilder("127.0.0.1 localhost\n");
    String machine = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    for (CorpusCase.Service each : corpusCase.services()) {
      String alias = each.name().equals(service.name()) ? " " + machine : "";
      hosts.insert(0, corpusCase.address(each.name()) + " " + each.name() + alias + "\n");
    }
    write("/etc/hosts", hosts.toString());
    write(
        "/proc/self/mountinfo",
        service.all("volume").stream()
            .map(volume -> "90 80 8:1 /volumes/data " + volume + " rw - ext4 /dev/sda1 rw\n")
            .collect(Collectors.joining()));
    for (String volume : service.all("volume")) {
      Files.createDirectories(path(volume));
    }
    Files.createDirectories(path("/tmp"));
    Files.createDirectories(path("/var/lib/dure"));
  }

  private String launch(List<String> command) {
    List<String> words = new ArrayList<>(command);
    words.add(1, "-Djdk.net.hosts.file=" + path("/etc/hosts"));
    words.replaceAll(word -> "'" + word.replace("'", "'\\''") + "'");
    words.add(1, "${DURE_JVM_OPTS:-}");
    return String.join(" ", words);
  }

  private void executable(String path, String text) throws IOException {
    write(path, text);
    Files.setPosixFilePermissions(path(path), PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(path(path).getParent());
    Files.writeString(path(path), text);
  }

  /**
   * Returns a process builder with the container's environment and none of the test's variables.
   */
  private ProcessBuilder inContainer(List<String> command) {
    var builder = new ProcessBuilder(command).directory(path("/var/lib/dure").toFile());
    Map<String, String> environment = builder.environment();
    environment.clear();
    environment.put("PATH", path("/opt/dure/bin") + ":" + System.getenv("PATH"));
    environment.put("LC_ALL", "C.UTF-8");
    environment.put("DURE_IMAGE_ROOT", root.toString());
    for (String line : service.lines()) {
      if (Character.isUpperCase(line.charAt(0))) {
        String[] variable = line.split("=", 2);
        environment.put(variable[0], expand(variable[1]));
      }
    }
    return builder;
  }

  Path path(String absolute) {
    return Path.of(root + absolute);
  }

  /** Replaces {@code $ROOT} and the standard ports. */
  String expand(String text) {
    return corpusCase.withFreePorts(service, text).replace("$ROOT", root.toString());
  }

  List<String> expectations() {
    return service.all("expect").stream().map(this::expand).toList();
  }

  /** Runs a command as {@code docker exec} would. */
  DureProcess.Result exec(String command) throws Exception {
    return DureProcess.awaitResult(
        inContainer(List.of("sh", "-c", command)).start(), command, (int) TIMEOUT.toSeconds());
  }

  /** Waits until the broker is ready or has exited, and returns whether it is ready. */
  boolean awaitStart() {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(20))
        .atMost(TIMEOUT)
        .until(() -> !process.isAlive() || output().contains("\nready node="));
    return process.isAlive();
  }

  void assertRejected(String message) {
    assertThat(process.onExit()).succeedsWithin(TIMEOUT);
    assertThat(process.exitValue()).isEqualTo(1);
    assertThat(output()).contains("dure: ", message).doesNotContain("\tat ", "\nready node=");
  }

  String output() {
    try {
      return Files.readString(path("/output"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}
