package io.dure.sim;

import io.dure.base.Repository;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Mutation testing: removes one safety rule at a time and checks that the simulator detects it.
 * Each {@code sabotage/*.patch} for the cores, and each patch in the directory of another {@link
 * Level}, is applied to copies of the files that it changes. The copies are compiled and run in
 * place of the built classes, seed by seed, until an invariant is violated. Fails if a patch does
 * not apply or no seed finds the violation, because the simulator then no longer tests that rule.
 * Also fails if that seed violates an invariant without the patch.
 *
 * <p>The search starts at seed 0. If that takes too long, the header of a patch specifies a seed to
 * try first ({@code Seed: 1731}), or system properties that make its fault more likely ({@code
 * With: sim.memory=true}). If random schedules rarely reach the fault, it specifies a test with a
 * scripted schedule ({@code Test: io.dure.SomeTest#method}). With both, the test catches the patch
 * when a change has made the seed miss it. {@code Simulation: NAME} selects another simulation than
 * those of its level.
 *
 * <p>The options {@code --level}, {@code --only}, {@code --changed} and {@code --sample} select
 * patches, and {@code --seeds} limits the search. {@code --with seeds} omits the patches that only
 * a test catches, and ignores the tests of the others.
 */
public final class SabotageMain {
  private static final String OPTIONS =
      "--seeds N, --level LEVEL, --only PART-OF-A-NAME, --changed COMMIT, --sample N, --with seeds";

  /** A run that throws if the classes of a loader violate a rule. */
  private record Trial(String name, Run run) {
    interface Run {
      void in(ClassLoader loader) throws ReflectiveOperationException;
    }

    static Trial ofSeed(String simulation, long seed) {
      return new Trial(
          "seed " + seed,
          loader ->
              loader
                  .loadClass(Level.class.getName())
                  .getMethod("check", String.class, long.class)
                  .invoke(null, simulation, seed));
    }

    /**
     * Creates a trial that runs a test.
     *
     * @param test CLASS#METHOD of a test that needs no setup, followed by its integer arguments
     */
    static Trial ofTest(String test) {
      String[] parts = test.split("[# ]");
      return new Trial(
          "test " + parts[1],
          loader -> {
            Constructor<?> make = loader.loadClass(parts[0]).getDeclaredConstructor();
            Object[] numbers = Stream.of(parts).skip(2).map(Integer::valueOf).toArray();
            Method method =
                Stream.of(make.getDeclaringClass().getDeclaredMethods())
                    .filter(each -> each.getName().equals(parts[1]))
                    .findFirst()
                    .orElseThrow(() -> new NoSuchMethodException(test));
            make.setAccessible(true);
            method.setAccessible(true);
            method.invoke(make.newInstance(), numbers);
          });
    }
  }

  /**
   * The unpatched classes for each list of {@code With:} lines. Patches share them, because a new
   * loader spends most of a run in code that is not compiled yet.
   */
  private static final Map<List<String>, ClassLoader> UNPATCHED = new HashMap<>();

  private SabotageMain() {}

  public static void main(String[] args) throws Exception {
    System.exit(run(args, System.out));
  }

  static int run(String[] args, PrintStream out) throws Exception {
    if (System.getProperty("dure.test.log") == null) {
      System.setProperty("dure.test.log", "OFF"); // the nodes log every fault
    }
    Options options;
    try {
      options = Options.parse(args);
    } catch (IllegalArgumentException e) {
      out.println(e.getMessage() + "; valid options: " + OPTIONS);
      return 2;
    }
    int missed = 0;
    for (Path patch : options.patches()) {
      long startedNs = System.nanoTime();
      String verdict = runMutation(patch, options);
      double seconds = (System.nanoTime() - startedNs) / 1e9;
      out.printf("%-52s %5.1f s  %s%n", PatchSelection.name(patch), seconds, verdict);
      missed += verdict.startsWith("caught") ? 0 : 1;
    }
    out.printf("%d mutations, %d not caught%n", options.patches().size(), missed);
    return missed == 0 ? 0 : 1;
  }

  private record Options(List<Path> patches, int seeds, boolean usesTests) {
    static Options parse(String[] args) throws IOException, InterruptedException {
      Map<String, String> given = new HashMap<>();
      for (int i = 0; i < args.length; i += 2) {
        if (!OPTIONS.contains(args[i] + " ") || !args[i].startsWith("--")) {
          throw new IllegalArgumentException("unknown option " + args[i]);
        } else if (i + 1 == args.length) {
          throw new IllegalArgumentException(args[i] + " requires a value");
        }
        given.put(args[i], args[i + 1]);
      }
      String level = given.get("--level");
      List<Path> patches =
          PatchSelection.all().stream()
              .filter(
                  patch -> PatchSelection.name(patch).contains(given.getOrDefault("--only", "")))
              .filter(patch -> level == null || levelOf(patch).name().equals(level))
              .toList();
      boolean usesTests = !given.containsKey("--with");
      if (!usesTests && !given.get("--with").equals("seeds")) {
        throw new IllegalArgumentException("--with requires the value seeds");
      } else if (!usesTests) {
        patches = withSeeds(patches);
      }
      if (patches.isEmpty()) {
        throw new IllegalArgumentException("no patch has that name and level");
      }
      if (given.containsKey("--changed")) {
        patches = PatchSelection.changedSince(given.get("--changed"), patches);
      }
      return new Options(
          PatchSelection.sample(count(given, "--sample", patches.size()), patches),
          count(given, "--seeds", Integer.MAX_VALUE),
          usesTests);
    }

    private static List<Path> withSeeds(List<Path> patches) throws IOException {
      List<Path> selected = new ArrayList<>();
      for (Path patch : patches) {
        if (header(patch, "Seed: ").findAny().isPresent()
            || header(patch, "Test: ").findAny().isEmpty()) {
          selected.add(patch);
        }
      }
      return selected;
    }

    private static int count(Map<String, String> given, String option, int otherwise) {
      String value = given.get(option);
      if (value != null && !value.matches("[1-9][0-9]{0,8}")) {
        throw new IllegalArgumentException(option + " requires a positive number, not " + value);
      }
      return value == null ? otherwise : Integer.parseInt(value);
    }
  }

  private static String runMutation(Path patch, Options options) throws Exception {
    Path work = Files.createTempDirectory("dure-sabotage");
    var before = (Properties) System.getProperties().clone();
    try {
      String simulation = simulationOf(patch);
      if (Level.simulationsOf(simulation).isEmpty()) {
        return "UNKNOWN SIMULATION: " + simulation;
      }
      List<Path> sources = copyPatched(work, patch);
      String rejected = apply(work, patch);
      if (!rejected.isEmpty()) {
        return "DOES NOT APPLY: " + rejected;
      }
      String errors = compile(work, sources);
      if (!errors.isEmpty()) {
        return "DOES NOT COMPILE: " + errors;
      }
      int most = Math.min(options.seeds(), levelOf(patch).patchSeeds());
      List<String> with = header(patch, "With: ").toList();
      with.stream()
          .map(each -> each.split("="))
          .forEach(each -> System.setProperty(each[0], each[1]));
      if (!UNPATCHED.containsKey(with)) {
        UNPATCHED.put(with, loader(List.of()));
      }
      List<Trial> trials = new ArrayList<>();
      header(patch, "Seed: ")
          .forEach(it -> trials.add(Trial.ofSeed(simulation, Long.parseLong(it))));
      if (options.usesTests()) {
        header(patch, "Test: ").map(Trial::ofTest).forEach(trials::add);
      }
      LongStream.range(0, most).forEach(seed -> trials.add(Trial.ofSeed(simulation, seed)));
      return verdict(work, UNPATCHED.get(with), trials).orElse("NOT CAUGHT in " + most + " seeds");
    } finally {
      System.setProperties(before);
      delete(work);
    }
  }

  /** Returns the name of the simulation or level whose seeds must catch a patch. */
  static String simulationOf(Path patch) throws IOException {
    return header(patch, "Simulation: ").findFirst().orElse(levelOf(patch).name());
  }

  private static Level levelOf(Path patch) {
    String name = PatchSelection.name(patch);
    String directory = name.contains("/") ? name.substring(0, name.indexOf('/')) : "cores";
    return Level.ALL.stream()
        .filter(level -> level.name().equals(directory))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no level for the patch " + name));
  }

  private static Stream<String> header(Path patch, String key) throws IOException {
    return Files.readAllLines(patch).stream()
        .filter(line -> line.startsWith(key))
        .map(line -> line.substring(key.length()).strip());
  }

  /** Returns the result of the first trial that finds a violation, or empty if no trial does. */
  private static Optional<String> verdict(Path work, ClassLoader whole, List<Trial> trials)
      throws Exception {
    try (var patched = loader(List.of(work.resolve("classes")))) {
      for (Trial trial : trials) {
        Optional<String> found = violation(patched, trial);
        if (found.isPresent()) {
          return violation(whole, trial)
              .map(also -> "FAILS WITHOUT THE PATCH, %s: %s".formatted(trial.name(), also))
              .or(() -> Optional.of("caught by %s: %s".formatted(trial.name(), found.get())));
        }
      }
      return Optional.empty();
    }
  }

  /** Copies the files that the patch changes, and returns the copies. */
  private static List<Path> copyPatched(Path work, Path patch) throws IOException {
    List<Path> copies = new ArrayList<>();
    for (String name : PatchSelection.patchedFiles(patch)) {
      Files.createDirectories(work.resolve(name).getParent());
      copies.add(Files.copy(Repository.file(name), work.resolve(name)));
    }
    return copies;
  }

  /**
   * Applies the patch. Returns the error if it does not apply, otherwise an empty string. The
   * temporary directory is outside any repository, so git patches plain files.
   */
  private static String apply(Path work, Path patch) throws Exception {
    var git =
        new ProcessBuilder("git", "apply", "--ignore-whitespace", patch.toString())
            .directory(work.toFile())
            .redirectErrorStream(true);
    git.environment().put("GIT_CEILING_DIRECTORIES", work.getParent().toString());
    Process process = git.start();
    String said = new String(process.getInputStream().readAllBytes());
    return process.waitFor() == 0 ? "" : said.lines().findFirst().orElse("git apply failed");
  }

  /** Compiles the patched files against the built classes. Returns the first error, if any. */
  private static String compile(Path work, List<Path> sources) throws IOException {
    var said = new StringWriter();
    Path classes = Files.createDirectories(work.resolve("classes"));
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, null)) {
      List<String> options = List.of("-proc:none", "-nowarn", "-d", classes.toString());
      var patched = files.getJavaFileObjectsFromPaths(sources);
      boolean done = compiler.getTask(said, files, null, options, null, patched).call();
      return done ? "" : said.toString().lines().findFirst().orElse("no reason given");
    }
  }

  /** Creates a loader that reloads all classes, because they read system properties only once. */
  private static URLClassLoader loader(List<Path> first) throws IOException {
    List<Path> all = new ArrayList<>(first);
    Stream.of(System.getProperty("java.class.path").split(":")).map(Path::of).forEach(all::add);
    List<URL> where = new ArrayList<>();
    for (Path each : all) {
      where.add(each.toUri().toURL());
    }
    return new URLClassLoader(where.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  private static Optional<String> violation(ClassLoader loader, Trial trial)
      throws ReflectiveOperationException {
    try {
      trial.run().in(loader);
      return Optional.empty();
    } catch (InvocationTargetException e) {
      Throwable why = e.getCause();
      if (!(why instanceof RuntimeException
          || why instanceof IOException
          || why instanceof AssertionError)) {
        throw e;
      }
      return why.toString().replace(Violation.class.getName() + ": ", "").lines().findFirst();
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
