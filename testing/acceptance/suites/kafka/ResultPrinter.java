package org.apache.kafka.common.test;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints each test's result in one piece, with the labels of JUnit's verbose output. JUnit's own
 * output mixes the lines of tests that run in parallel.
 */
public final class ResultPrinter implements TestExecutionListener {
  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (!test.isTest()) {
      return;
    }
    var text = new StringWriter();
    var out = new PrintWriter(text);
    test.getSource().ifPresent(source -> out.println("source: " + source));
    result
        .getThrowable()
        .ifPresent(caught -> {
          out.print("caught: ");
          caught.printStackTrace(out);
        });
    out.println("status: " + result.getStatus());
    System.out.print(text);
  }
}
