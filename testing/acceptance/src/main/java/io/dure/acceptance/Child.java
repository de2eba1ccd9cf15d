package io.dure.acceptance;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A child process, usually a JVM on this program's class path, that runs a test program or a Kafka
 * tool. Its standard output goes to a listener; its standard error and its log go to files.
 */
public final class Child implements AutoCloseable {
  private static final int SHUTDOWN_TIMEOUT_S = 20;

  private final String name;
  private final Process process;
  private final Path errors;
  private final Thread reader;

  private Child(String name, Process process, Path errors, Consumer<String> onLine) {
    this.name = name;
    this.process = process;
    this.errors = errors;
    this.reader = Thread.ofPlatform().daemon().name(name).unstarted(() -> read(onLine));
  }

  /**
   * Starts the JVM.
   *
   * @param onLine called with each line of output, on the child's reader thread
   */
  public static Child start(
      Path directory, String name, Consumer<String> onLine, Class<?> main, List<String> args)
      throws IOException {
    return start(
        directory, name, onLine, main.getName(), args, System.getProperty("java.class.path"));
  }

  /** Starts the JVM on another class path. */
  public static Child start(
      Path directory,
      String name,
      Consumer<String> onLine,
      String main,
      List<String> args,
      String classPath)
      throws IOException {
    var command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx512m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Daccept.log=" + directory.resolve(name + ".log"),
                "-Daccept.level=INFO",
                "-cp",
                classPath,
                main));
    command.addAll(args);
    return start(directory, name, onLine, command);
  }

  /** Starts any program. */
  public static Child start(
      Path directory, String name, Consumer<String> onLine, List<String> command)
      throws IOException {
    Path errors = directory.resolve(name + ".err");
    Process process =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
            .start();
    var child = new Child(name, process, errors, onLine);
    child.reader.start();
    return child;
  }

  private void read(Consumer<String> onLine) {
    try (BufferedReader lines = process.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        onLine.accept(line);
      }
    } catch (IOException e) {
      // The process was killed in the middle of a line.
    }
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Writes a line to the process's standard input. */
  public void sendLine(String line) throws IOException {
    process.outputWriter().write(line + "\n");
    process.outputWriter().flush();
  }

  /** Suspends the process with SIGSTOP until {@link #resume} is called. */
  public void freeze() throws IOException, InterruptedException {
    signal("STOP");
  }

  public void resume() throws IOException, InterruptedException {
    signal("CONT");
  }

  private void signal(String name) throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
  }

  /** Sends SIGKILL and waits for the process to exit. */
  public void kill() throws InterruptedException {
    process
        .toHandle()
        .destroyForcibly(); // Process.destroyForcibly() would close the output stream and block on
    // its reader
    process.waitFor();
    reader.join();
  }

  /**
   * Sends SIGTERM and waits for the process to exit.
   *
   * @return the exit status, or -1 if the process had to be killed
   */
  public int stop() throws InterruptedException {
    // Not Process.destroy(), which closes the stream before the final output is read.
    process.toHandle().destroy();
    return awaitExit(SHUTDOWN_TIMEOUT_S);
  }

  /**
   * Waits for the process to exit.
   *
   * @return the exit status, or -1 if the process had to be killed
   */
  public int awaitExit(int withinSeconds) throws InterruptedException {
    if (!process.waitFor(withinSeconds, TimeUnit.SECONDS)) {
      kill();
      return -1;
    }
    reader.join();
    return process.exitValue();
  }

  /** Returns the last lines of standard error. */
  public String errorTail() {
    try {
      List<String> lines = Files.readAllLines(errors);
      return String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size()));
    } catch (IOException e) {
      return "no error output";
    }
  }

  @Override
  public void close() throws InterruptedException {
    kill();
  }

  @Override
  public String toString() {
    return name;
  }
}
