package io.dure.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests which client-supplied regular expressions are accepted. */
class LinearPatternTest {
  private static Optional<String> fault(String regex) {
    return LinearPattern.validationError(regex, 10_000);
  }

  @Test
  void adjacentRepeatsDoNotMultiply() {
    String names =
        IntStream.range(0, 300)
            .mapToObj(i -> "orders\\.eu-west\\.service-" + i)
            .collect(Collectors.joining("|"));
    assertThat(
            List.of(
                "tenant-[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}",
                "[a-z]{1,32}\\.[a-z]{1,32}\\.events",
                "([a-z]{1,32}\\.){1,8}events",
                "[{(]{200}\\({200}\\x{100}{200}\\Q({200}\\E{200}",
                "[[:alpha:])]{249}[])]{249}",
                names))
        .allSatisfy(regex -> assertThat(fault(regex)).isEmpty());
  }

  @Test
  void nestedRepeatsMultiply() {
    assertThat(
            List.of(
                "((a{100}){100}){100}",
                "(?:a{1000}[)]){1000}",
                "(a{1000}\\)){1000}",
                "(a{1000}\\Q)\\E){1000}",
                "(?P<n>a{1000}[[:alpha:])]){1000}",
                "a{1000}(?i){1000}",
                "a{1000}\\Q\\E{1000}"))
        .allSatisfy(regex -> assertThat(fault(regex).orElseThrow()).contains("repeat counts"));
  }

  @Test
  void acceptedPatternsDoNotOverflowStack() throws Exception {
    List<IntFunction<String>> shapes =
        List.of(
            n -> "a?".repeat(n),
            n -> "(?:a?a?a?a?a?){" + n / 5 + "}",
            n -> "a{0," + Math.min(n, 1_000) + "}",
            n -> "(".repeat(n) + "a" + ")".repeat(n),
            n -> "(?:a".repeat(n) + ")*".repeat(n),
            n -> "(?:a|b".repeat(n) + ")?".repeat(n),
            n -> "^".repeat(n),
            n -> "a*|".repeat(n));
    var task =
        new FutureTask<>(() -> {
          int accepted = 0;
          for (IntFunction<String> shape : shapes) {
            for (int n : List.of(250, 500, 1_000, 2_000, 5_000)) {
              if (fault(shape.apply(n)).isEmpty()) {
                var _ = LinearPattern.of(shape.apply(n)).matches("aaaa");
                accepted++;
              }
            }
          }
          return accepted;
        });
    Thread.ofPlatform().stackSize(512 << 10).start(task);

    assertThat(task.get()).isGreaterThan(shapes.size());
  }
}
