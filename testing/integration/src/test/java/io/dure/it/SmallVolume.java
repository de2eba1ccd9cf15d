package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A small, separate file system. The test is skipped if the current user cannot mount file systems.
 */
record SmallVolume(Path path) implements AutoCloseable {
  static SmallVolume mount(Path path, String size) throws Exception {
    Files.createDirectories(path);
    boolean mounted = run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", path.toString());
    assumeTrue(mounted, "skipped: the current user cannot mount a file system");
    return new SmallVolume(path);
  }

  void remount(String option) throws Exception {
    assertThat(run("mount", "-o", "remount," + option, path.toString())).isTrue();
  }

  void fill() throws IOException {
    try (var out = Files.newOutputStream(path.resolve("ballast"))) {
      while (true) {
        out.write(new byte[4096]);
      }
    } catch (IOException full) {
      assertThat(full).hasMessageContaining("No space left");
    }
  }

  @Override
  public void close() throws Exception {
    // The kernel closes the files of a killed broker's io_uring after the process has exited.
    run("umount", "--lazy", path.toString());
  }

  private static boolean run(String... command) throws Exception {
    return new ProcessBuilder(command).redirectErrorStream(true).start().waitFor() == 0;
  }
}
