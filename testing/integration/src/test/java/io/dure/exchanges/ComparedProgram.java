package io.dure.exchanges;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A single-file Java program that receives a broker address as its argument. Its output, uncaught
 * exception, and exit status are compared.
 */
final class ComparedProgram {
  private static final int LIMIT_S = 180;

  private ComparedProgram() {}

  /**
   * Runs the program against both brokers and returns true if the results are identical.
   *
   * @throws IllegalArgumentException if the program does not compile
   */
  static boolean compare(Path program, int kafka, int dure, PrintStream out) throws Exception {
    List<String> theirs = run(program, kafka);
    List<String> ours = run(program, dure);
    int different = 0;
    for (LineDifference.Line line : LineDifference.of(theirs, ours)) {
      different += line.side() == LineDifference.Side.BOTH ? 0 : 1;
      out.println(
          switch (line.side()) {
            case BOTH -> "         " + line.text();
            case FIRST -> "  kafka: " + line.text();
            case SECOND -> "  dure:  " + line.text();
          });
    }
    out.println(different == 0 ? "the same" : different + " lines differ");
    return different == 0;
  }

  private static List<String> run(Path program, int port) throws Exception {
    Path printed = Files.createTempFile("compare", ".out");
    Path errors = Files.createTempFile("compare", ".err");
    try {
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:+UseSerialGC",
                  "-XX:TieredStopAtLevel=1",
                  "-Dslf4j.internal.verbosity=ERROR",
                  "-cp",
                  clientClassPath(),
                  program.toString(),
                  "127.0.0.1:" + port)
              .redirectOutput(printed.toFile())
              .redirectError(errors.toFile())
              .start();
      String end =
          process.waitFor(LIMIT_S, TimeUnit.SECONDS)
              ? "exited with status " + process.exitValue()
              : "did not exit within " + LIMIT_S + " s";
      process.destroyForcibly().waitFor();
      return normalizedOutput(printed, errors, end, port);
    } finally {
      Files.delete(printed);
      Files.delete(errors);
    }
  }

  private static List<String> normalizedOutput(Path printed, Path errors, String end, int port)
      throws IOException {
    var lines = new ArrayList<>(Files.readAllLines(printed));
    List<String> complaints = Files.readAllLines(errors);
    if (complaints.contains("error: compilation failed")) {
      throw new IllegalArgumentException(String.join("\n", complaints));
    }
    for (String line : complaints) {
      // Stack frames may differ from run to run.
      if (!line.startsWith("\tat ") && !line.startsWith("\t...")) {
        lines.add(line);
      }
    }
    lines.add(end);
    var plain = new OutputNormalizer(port);
    return lines.stream().map(plain::of).toList();
  }

  /**
   * Returns a class path that contains the Kafka clients. It is the current class path without
   * Dure's classes and without logback, which would print the client logs.
   */
  private static String clientClassPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> entry.endsWith(".jar") && !entry.contains("logback"))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
