package io.dure.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code scripts/StaticLinks.java} changes no result of the code that it rewrites. */
@Tag("slow")
class StaticLinksScriptTest {
  private static final List<Class<?>> CLASSES =
      List.of(Results.class, Sample.class, Empty.class, Cases.class);

  @TempDir private Path directory;

  record Sample(
      boolean z, byte b, short s, char c, int i, long l, float f, double d, String text) {}

  record Empty() {}

  interface Cases {
    static String of(Object value) {
      return switch (value) {
        case null -> "null";
        case String text when text.isEmpty() -> "empty";
        case Sample(_, _, _, _, int i, _, _, _, _) when i > 1 -> "large";
        case CharSequence _, Sample _ -> "text or sample";
        case int[] _ -> "array";
        default -> "other";
      };
    }

    /** A switch with constants is left to the JVM. */
    static String ofNumber(Integer value) {
      return switch (value) {
        case 1 -> "one";
        case Integer other -> "number " + other;
      };
    }
  }

  /** Lists the outcome of each switch, comparison and hash function. */
  public static final class Results implements Supplier<List<Object>> {
    @Override
    public List<Object> get() {
      List<Object> values =
          new ArrayList<>(Arrays.asList(null, "", "a", 7, new Empty(), new Empty()));
      for (int changed = -2; changed < 12; changed++) {
        values.add(sample(changed));
      }
      List<Object> results =
          new ArrayList<>(List.of(Cases.of(new int[0]), Cases.ofNumber(1), Cases.ofNumber(2)));
      for (Object value : values) {
        results.add(Cases.of(value));
        if (value != null) {
          results.add(value.hashCode());
          values.forEach(other -> results.add(value.equals(other)));
        }
      }
      return results;
    }

    private static Sample sample(int changed) {
      return new Sample(
          changed == 0,
          (byte) (changed == 1 ? -1 : 1),
          (short) (changed == 2 ? -1 : 1),
          changed == 3 ? '\uffff' : 'a',
          changed == 4 ? 2 : 1,
          changed == 5 ? 1L << 40 : 0,
          changed == 6 ? -0f : 0f,
          changed == 7 ? 0 : Double.NaN,
          changed == 8 ? "other" : changed > 9 ? null : "text".repeat(2));
    }
  }

  @Test
  void rewrittenClassesGiveTheSameResultsWithoutLinking() throws Exception {
    Path rewritten = directory.resolve("rewritten.jar");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Path script = Repository.ROOT.resolve("scripts/StaticLinks.java");
    Process process =
        new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                script.toString(),
                pack().toString(),
                rewritten.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
    assertThat(process.waitFor()).as(output).isZero();

    try (var loader =
        new URLClassLoader(
            new URL[] {rewritten.toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
      var results =
          (Supplier<?>) loader.loadClass(Results.class.getName()).getConstructor().newInstance();
      assertThat(results.get()).isEqualTo(new Results().get());
      assertThat(loader.loadClass(Cases.class.getName()).getDeclaredMethods())
          .filteredOn(Method::isSynthetic)
          .hasSize(1);
      assertThat(loader.loadClass(Sample.class.getName()).getDeclaredMethods())
          .filteredOn(Method::isSynthetic)
          .hasSize(2);
    }
  }

  private Path pack() throws IOException {
    Path jar = directory.resolve("original.jar");
    try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
      for (Class<?> type : CLASSES) {
        String name = type.getName().replace('.', '/') + ".class";
        out.putNextEntry(new JarEntry(name));
        try (InputStream in = type.getResourceAsStream("/" + name)) {
          in.transferTo(out);
        }
      }
    }
    return jar;
  }
}
