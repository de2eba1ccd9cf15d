package io.dure.bench;

import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;

/**
 * Draws flame graphs of running JVMs with async-profiler. They show the kernel's frames where the
 * system allows that ({@code kernel.perf_event_paranoid} of at most 1, or root).
 */
final class Profiler {
  private final Path folder;
  private final Path agent;

  Profiler(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder.toAbsolutePath());
    this.agent = Files.createTempFile("async-profiler", ".so");
    agent.toFile().deleteOnExit();
    String system = System.getProperty("os.arch").equals("aarch64") ? "linux-arm64" : "linux-x64";
    try (InputStream library =
        Profiler.class.getResourceAsStream("/" + system + "/libasyncProfiler.so")) {
      Files.copy(library, agent, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  void start(List<Long> pids) throws Exception {
    for (long pid : pids) {
      tell(pid, "start,event=cpu,interval=2ms,threads");
    }
  }

  /**
   * Writes, for each of the processes that still runs, a page with the flame graph, a picture of
   * it, and a text file with one line for each stack.
   */
  void stop(List<Long> pids, String title) throws Exception {
    String name = title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    for (int i = 0; i < pids.size(); i++) {
      if (ProcessHandle.of(pids.get(i)).isPresent()) {
        Path file = folder.resolve(name + "." + (i + 1));
        tell(pids.get(i), "dump,collapsed,file=" + file + ".txt");
        tell(pids.get(i), "stop,flamegraph,simple,title=" + name + ",file=" + file + ".html");
        List<String> stacks = Files.readAllLines(Path.of(file + ".txt"));
        Files.writeString(Path.of(file + ".svg"), FlameGraph.svg(title, stacks));
      }
    }
  }

  private void tell(long pid, String command) throws Exception {
    VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
    try {
      jvm.loadAgentPath(agent.toString(), command);
    } finally {
      jvm.detach();
    }
  }
}
