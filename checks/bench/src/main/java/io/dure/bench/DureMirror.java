package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A mirror of one topic without an effective rate limit, operated with {@code dure mirror}. */
record DureMirror(String name, Cluster target) implements Copier {
  void create(Cluster source) throws IOException, InterruptedException {
    run("create", name, "--from", source.bootstrap(), "--topics", name, "--rate-limit", "100GB");
  }

  @Override
  public List<Long> pids() {
    return List.of();
  }

  @Override
  public void suspend() throws IOException, InterruptedException {
    run("pause", name);
  }

  @Override
  public void resume() throws IOException, InterruptedException {
    run("resume", name);
  }

  private void run(String... arguments) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of(System.getenv("DURE_HOME") + "/dure", "mirror"));
    command.addAll(List.of(arguments));
    command.addAll(List.of("-b", target.bootstrap()));
    Path log = target.directory().resolve("command.log");
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    if (builder.redirectOutput(log.toFile()).start().waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " failed:\n" + Files.readString(log));
    }
  }
}
