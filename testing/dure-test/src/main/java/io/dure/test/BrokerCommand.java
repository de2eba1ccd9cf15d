package io.dure.test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The command line of a broker, for use with {@link BrokerProcess}. If an option is given twice,
 * the later value applies. Immutable.
 */
public final class BrokerCommand {
  private final List<String> program;
  private final List<String> arguments;
  private final List<String> jvmOptions;

  private BrokerCommand(List<String> program, List<String> arguments, List<String> jvmOptions) {
    this.program = List.copyOf(program);
    this.arguments = List.copyOf(arguments);
    this.jvmOptions = List.copyOf(jvmOptions);
  }

  /**
   * Returns the command for a broker with the console disabled.
   *
   * @param launcher the {@code dure} script of an installation or a checkout
   * @param listen HOST:PORT, optionally prefixed with a protocol such as {@code SSL://}
   */
  public static BrokerCommand of(Path launcher, String listen, Path data) {
    return of(List.of(launcher.toString(), "start"), listen, data);
  }

  /** Returns the same command for any program that accepts the options of {@code dure start}. */
  public static BrokerCommand of(List<String> program, String listen, Path data) {
    return new BrokerCommand(
        program,
        List.of("--listen", listen, "--data", data.toString(), "--console", "off"),
        List.of());
  }

  public BrokerCommand withNodeId(int id) {
    return withArguments(List.of("--node", Integer.toString(id)));
  }

  /** Sets the HOST:PORT at which clients and other brokers reach the broker. */
  public BrokerCommand withAdvertisedAddress(String address) {
    return withArguments(List.of("--advertise", address));
  }

  /**
   * Sets the brokers that form the new cluster. A single broker does not need this list.
   *
   * @param founders the brokers, each as HOST:PORT or ID@HOST:PORT
   */
  public BrokerCommand withFounders(List<String> founders) {
    return founders.size() > 1
        ? withArguments(List.of("--cluster", String.join(",", founders)))
        : this;
  }

  public BrokerCommand withSettings(Map<String, String> settings) {
    List<String> more = new ArrayList<>();
    settings.forEach((key, value) -> more.addAll(List.of("-c", key + "=" + value)));
    return withArguments(more);
  }

  public BrokerCommand withArguments(List<String> more) {
    return new BrokerCommand(program, concat(arguments, more), jvmOptions);
  }

  /**
   * Adds options that the {@code dure} script passes to the JVM. Options in the {@code
   * DURE_JVM_OPTS} environment variable take precedence. An option cannot contain a space.
   */
  public BrokerCommand withJvmOptions(String... more) {
    return new BrokerCommand(program, arguments, concat(jvmOptions, List.of(more)));
  }

  /**
   * Prepends a wrapper command such as {@code setsid}. The wrapper must exec the broker process, or
   * signals will not reach the broker.
   */
  public BrokerCommand withWrapper(List<String> wrapper) {
    return new BrokerCommand(concat(wrapper, program), arguments, jvmOptions);
  }

  ProcessBuilder toProcessBuilder() {
    var builder = new ProcessBuilder(concat(program, arguments));
    builder
        .environment()
        .merge("DURE_JVM_OPTS", String.join(" ", jvmOptions), (users, ours) -> ours + " " + users);
    // Tests use temporary directories, which must leave nothing in the user's home directory.
    builder.environment().put("DURE_DIRECTORY_RECORDS", "off");
    return builder;
  }

  private static List<String> concat(List<String> first, List<String> second) {
    List<String> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }
}
