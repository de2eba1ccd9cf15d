package io.dure.cli.mirror;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The defaults of {@code --timeout} for commands that take longer than others, also in the help.
 */
abstract class DefaultTimeout implements IDefaultValueProvider {
  private final String value;

  private DefaultTimeout(String value) {
    this.value = value;
  }

  /** Covers the broker's requests to the source and to the controller. */
  static final class OfRequest extends DefaultTimeout {
    OfRequest() {
      super("90s");
    }
  }

  /** Covers the whole wait for a promotion or failover. */
  static final class OfSwitch extends DefaultTimeout {
    OfSwitch() {
      super("10m");
    }
  }

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    return argument instanceof OptionSpec option && option.longestName().equals("--timeout")
        ? value
        : null;
  }
}
