import java.io.BufferedReader;
import java.io.File;
import java.io.FileWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A client process that produces to one topic and consumes it and a second topic in a group, until
 * its standard input is closed.
 */
final class Client implements AutoCloseable {
  private static final int STOP_SECONDS = 20;

  private final Process process;

  Client(List<String> command, Map<String, String> environment, File log, RecordTracker ledger)
      throws IOException {
    var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log));
    builder.environment().putAll(environment);
    process = builder.start();
    Thread.ofVirtual().start(() -> listen(ledger, log));
  }

  private void listen(RecordTracker ledger, File log) {
    try (var lines =
            new BufferedReader(
                new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        var logWriter = new PrintWriter(new FileWriter(log, StandardCharsets.UTF_8, true), true)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        logWriter.println(LocalTime.now() + " " + line);
        ledger.take(line);
      }
    } catch (IOException e) {
      ledger.take("failed to read the client's output: " + e);
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    try {
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
