package io.dure.acceptance;

import java.util.ArrayList;
import java.util.List;

/** Collects a scenario's check results and prints each one immediately. Thread-safe. */
public final class Checks {
  private record Check(String what, boolean passed, String seen) {}

  private final String scenario;
  private final long startNs = System.nanoTime();
  private final List<Check> checks = new ArrayList<>();
  private String summary = "";

  Checks(String scenario) {
    this.scenario = scenario;
  }

  public synchronized void progress(String format, Object... args) {
    System.err.printf("%s %5.1f s  %s%n", scenario, seconds(), format.formatted(args));
  }

  /**
   * Records the result of a check.
   *
   * @param what the expected condition
   * @param seen the actual state, printed if the check fails
   */
  public synchronized boolean check(boolean passed, String what, String seen) {
    checks.add(new Check(what, passed, seen));
    if (passed) {
      progress("%s", "ok    " + what);
    } else {
      progress("%s", "FAIL  " + what + "\n        actual: " + seen.replace("\n", "\n        "));
    }
    return passed;
  }

  public void checkEqual(Object expected, Object seen, String what) {
    check(expected.equals(seen), what, "expected " + expected + ", but was " + seen);
  }

  /** Records a check that failed with an exception. */
  public void fail(String what, Throwable cause) {
    check(false, what, describe(cause));
  }

  private static String describe(Throwable e) {
    var text = new StringBuilder(e.toString());
    for (StackTraceElement frame : e.getStackTrace()) {
      if (frame.getClassName().startsWith("io.dure")) {
        text.append("\n  at ").append(frame);
      }
    }
    if (e.getCause() != null) {
      text.append("\n  caused by ").append(e.getCause());
    }
    return text.toString();
  }

  /** Sets the line of measurements that is shown if all checks pass. */
  public synchronized void summary(String format, Object... args) {
    summary = format.formatted(args);
  }

  public double seconds() {
    return (System.nanoTime() - startNs) / 1e9;
  }

  synchronized ScenarioResult result() {
    List<Check> broken = checks.stream().filter(c -> !c.passed).toList();
    String told = summary;
    if (!broken.isEmpty()) {
      told =
          broken.getFirst().what
              + (broken.size() > 1 ? ", and " + (broken.size() - 1) + " more" : "");
    }
    boolean passed = broken.isEmpty() && !checks.isEmpty();
    return new ScenarioResult(scenario, passed, checks.size(), broken.size(), seconds(), told);
  }
}
