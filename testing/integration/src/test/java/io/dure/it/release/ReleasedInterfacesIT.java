package io.dure.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.DureCommand;
import io.dure.it.fixture.CommandRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that the public interfaces in {@code released-interfaces.txt} still exist. For a
 * release, run with {@code -Ddocs.rewrite=true} to add the current ones to the file.
 */
@Timeout(600)
class ReleasedInterfacesIT {
  private static final Path RELEASED = Path.of("src/test/resources/released-interfaces.txt");

  /** The demo takes minutes, so its sample is in another tier. */
  private static final Predicate<String> OF_DEMO = it -> it.startsWith("json dure demo");

  private interface Scenario {
    void run(InterfaceRecorder recorder) throws Exception;
  }

  @TempDir Path directory;

  private final Set<String> lines = new ConcurrentSkipListSet<>();
  private CommandRunner runner;

  @BeforeEach
  void startRunner() throws IOException {
    runner = new CommandRunner(directory);
  }

  @AfterEach
  void stopRunner() {
    runner.close();
  }

  @Test
  void releasedInterfacesRemain() throws Exception {
    runConcurrently(
        InterfaceSamples::applications,
        InterfaceSamples::backups,
        InterfaceSamples::mirrors,
        InterfaceSamples::brokers,
        InterfaceSamples::security,
        _ -> lines.addAll(DeclaredInterfaces.list()));

    compare(OF_DEMO.negate());
  }

  @Test
  @Tag("soak")
  void releasedFieldsOfTheDemoRemain() throws Exception {
    new InterfaceRecorder(lines, runner, directory, List.of()).sample("demo");

    compare(OF_DEMO);
  }

  private void runConcurrently(Scenario... scenarios) throws Exception {
    List<Callable<Scenario>> tasks = new ArrayList<>();
    for (Scenario scenario : scenarios) {
      Path own = Files.createDirectory(directory.resolve("scenario-" + tasks.size()));
      tasks.add(() -> {
        scenario.run(new InterfaceRecorder(lines, runner, own, List.of()));
        return scenario;
      });
    }
    // If all brokers started together, their handshakes could time out on a small machine.
    try (var threads = Executors.newFixedThreadPool(2)) {
      for (Future<Scenario> each : threads.invokeAll(tasks)) {
        each.get();
      }
    }
  }

  private void compare(Predicate<String> isCovered) throws IOException {
    Predicate<String> isMissing = isCovered.and(it -> !lines.contains(it));
    Set<String> released = new TreeSet<>(Files.readAllLines(RELEASED));
    assertThat(released.stream().filter(isMissing))
        .as("released interfaces that have disappeared; keep the old name beside a new one")
        .isEmpty();
    assertThat(
            DeclaredInterfaces.jsonCommands(DureCommand.line())
                .map(it -> "json " + it)
                .filter(isMissing))
        .as("commands with -o json that need a sample in InterfaceSamples")
        .isEmpty();
    if (Boolean.getBoolean("docs.rewrite")) {
      released.addAll(lines);
      Files.write(RELEASED, released);
    }
  }
}
