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
 * Creates flame graphs of running JVMs with async-profiler. Kernel frames are included if permitted
 * ({@code kernel.perf_event_paranoid} of at most 1, or root).
 */
final class Profiler {
  private final Path directory;
  private final Path agent;

  Profiler(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory.toAbsolutePath());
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
      sendCommand(pid, "start,event=cpu,interval=2ms,threads");
    }
  }

  /**
   * Stops profiling, and writes an HTML flame graph, an SVG image and the collapsed stacks for each
   * process that is still running.
   */
  void stop(List<Long> pids, String title) throws Exception {
    String name = title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    for (int i = 0; i < pids.size(); i++) {
      if (ProcessHandle.of(pids.get(i)).isPresent()) {
        Path file = directory.resolve(name + "." + (i + 1));
        sendCommand(pids.get(i), "dump,collapsed,file=" + file + ".txt");
        sendCommand(
            pids.get(i), "stop,flamegraph,simple,title=" + name + ",file=" + file + ".html");
        List<String> stacks = Files.readAllLines(Path.of(file + ".txt"));
        Files.writeString(Path.of(file + ".svg"), FlameGraph.svg(title, stacks));
      }
    }
  }

  private void sendCommand(long pid, String command) throws Exception {
    VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
    try {
      jvm.loadAgentPath(agent.toString(), command);
    } finally {
      jvm.detach();
    }
  }
}
