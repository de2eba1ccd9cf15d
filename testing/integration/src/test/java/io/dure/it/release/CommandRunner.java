package io.dure.it.release;

import io.dure.cli.DureCommand;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs commands one after another in a single process, which saves the startup of each. They cannot
 * run in the test's process, because they write to its file descriptors. Thread-safe.
 */
final class CommandRunner implements AutoCloseable {
  private static final String STATUS = "exit status ";

  private final Process process;
  private final Path errors;

  /**
   * @param directory the working directory of the commands, which also has their profiles
   */
  CommandRunner(Path directory) throws IOException {
    errors = directory.resolve("commands.log");
    var builder =
        new ProcessBuilder(
            Launcher.fromClasses(
                CommandRunner.class.getName(),
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider"));
    builder.environment().put("XDG_CONFIG_HOME", directory.toString());
    builder.environment().put("XDG_STATE_HOME", directory.toString());
    process = builder.directory(directory.toFile()).redirectError(errors.toFile()).start();
  }

  public static void main(String[] args) {
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    System.setIn(InputStream.nullInputStream());
    commands
        .lines()
        .map(it -> it.split("\t", -1))
        .forEach(words -> {
          int status =
              DureCommand.line(words).setCaseInsensitiveEnumValuesAllowed(true).execute(words);
          System.out.println(STATUS + status);
        });
  }

  synchronized DureProcess.Result run(List<String> words) throws IOException {
    int earlier = Files.readString(errors).length();
    process
        .outputWriter(StandardCharsets.UTF_8)
        .append(String.join("\t", words))
        .append('\n')
        .flush();
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    var out = new StringBuilder();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.startsWith(STATUS)) {
        int status = Integer.parseInt(line.substring(STATUS.length()));
        return new DureProcess.Result(
            status, out.toString(), Files.readString(errors).substring(earlier));
      }
      out.append(line).append('\n');
    }
    throw new IOException(
        "the process has exited during " + words + ": " + Files.readString(errors));
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
