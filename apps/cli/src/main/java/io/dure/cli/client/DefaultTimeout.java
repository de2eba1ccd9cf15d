package io.dure.cli.client;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The defaults of {@code --timeout} for commands that take longer than others, also in the help.
 */
public abstract class DefaultTimeout implements IDefaultValueProvider {
  private final String value;

  private DefaultTimeout(String value) {
    this.value = value;
  }

  /** Covers the broker's requests to other brokers, and to a mirror's source or a backup. */
  public static final class OfRequest extends DefaultTimeout {
    public OfRequest() {
      super("90s");
    }
  }

  /** Covers the whole wait for a promotion or failover. */
  public static final class OfSwitch extends DefaultTimeout {
    public OfSwitch() {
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
