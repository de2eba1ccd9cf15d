package io.dure.it;

import io.dure.config.NetworkKeys;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Starts the brokers of half of the integration test classes with four event loops, because a small
 * machine defaults to one. The class name selects the half, and {@code -Ddure.it.loops=N} sets the
 * number for all classes. A test's own {@code num.network.threads} takes precedence. JUnit
 * registers this extension for all tests, and runs one class at a time in each JVM.
 */
public final class BrokerLoops
    implements BeforeAllCallback,
        AfterAllCallback,
        TestExecutionExceptionHandler,
        LifecycleMethodExecutionExceptionHandler {
  private static final String PROPERTY = "dure.it.loops";

  /** The number for the running class; empty for the default of the machine. */
  private static volatile Optional<Integer> loops = Optional.empty();

  /** Returns the options of {@code dure start} for the running test class. */
  static List<String> arguments() {
    return loops
        .map(count -> List.of("--default", NetworkKeys.LOOPS.key() + "=" + count))
        .orElse(List.of());
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    String name = context.getRequiredTestClass().getSimpleName();
    if (name.endsWith("IT")) {
      loops =
          Optional.ofNullable(Integer.getInteger(PROPERTY))
              .or(() ->
                  Integer.bitCount(name.hashCode()) % 2 == 1 ? Optional.of(4) : Optional.empty());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (context.getRequiredTestClass().getSimpleName().endsWith("IT")) {
      loops = Optional.empty();
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withLoops(failure);
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withLoops(failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withLoops(failure);
  }

  /** Adds the number to the message of a failure. */
  private static Throwable withLoops(Throwable failure) {
    if (loops.isEmpty() || failure instanceof TestAbortedException) {
      return failure;
    }
    var described =
        new AssertionError(
            "with %d event loops per broker (-D%s=N changes this): %s"
                .formatted(loops.get(), PROPERTY, failure),
            failure.getCause());
    described.setStackTrace(failure.getStackTrace());
    List.of(failure.getSuppressed()).forEach(described::addSuppressed);
    return described;
  }
}
