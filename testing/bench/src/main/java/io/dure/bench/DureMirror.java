package io.dure.bench;

import java.io.IOException;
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
    DureCommand.run(target, "mirror", arguments);
  }
}
