package io.dure.sim;

import io.dure.base.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds and selects the mutation patches. Their paths are relative to the checkout. */
final class PatchSelection {
  private static final String DIRECTORY = "testing/simulator/src/test/sabotage";
  private static final String PATCHED = "+++ b/";

  private PatchSelection() {}

  static List<Path> all() {
    return Repository.filesBelow(DIRECTORY).stream()
        .filter(file -> file.toString().endsWith(".patch"))
        .toList();
  }

  /** Returns the name that {@code --only} matches, such as {@code nodes/06-short-fence}. */
  static String name(Path patch) {
    return Repository.file(DIRECTORY).relativize(patch).toString().replace(".patch", "");
  }

  static List<String> patchedFiles(Path patch) throws IOException {
    return Files.readAllLines(patch).stream()
        .filter(line -> line.startsWith(PATCHED))
        .map(line -> line.substring(PATCHED.length()).strip())
        .toList();
  }

  /** Returns the patches that differ from a commit, or that change a file which does. */
  static List<Path> changedSince(String commit, List<Path> patches)
      throws IOException, InterruptedException {
    Process git =
        new ProcessBuilder("git", "diff", "--name-only", "--relative", commit, "--")
            .directory(Repository.ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (git.waitFor() != 0) {
      throw new IllegalArgumentException("cannot compare with " + commit + ": " + output.strip());
    }
    Set<String> changed = output.lines().collect(Collectors.toSet());
    List<Path> selected = new ArrayList<>();
    for (Path patch : patches) {
      if (changed.contains(Repository.ROOT.relativize(patch).toString())
          || patchedFiles(patch).stream().anyMatch(changed::contains)) {
        selected.add(patch);
      }
    }
    return selected;
  }

  /** Returns at most {@code count} patches, at equal distances in the list. */
  static List<Path> sample(int count, List<Path> patches) {
    return count >= patches.size()
        ? patches
        : IntStream.range(0, count).mapToObj(i -> patches.get(i * patches.size() / count)).toList();
  }
}
