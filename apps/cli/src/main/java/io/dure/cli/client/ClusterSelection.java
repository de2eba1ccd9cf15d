package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster that the user has selected. Options take precedence over environment variables, which
 * take precedence over the default profile. A profile is never combined with an address from
 * another of these levels, so that its credentials are not sent to a different cluster.
 *
 * @param address the brokers that take precedence over those in the client file
 * @param file the client file, which may be that of a profile
 * @param profile the name of that profile
 * @param fallbackAddress the brokers to use if the client file has none
 */
public record ClusterSelection(
    Optional<String> address,
    Optional<Path> file,
    Optional<String> profile,
    Optional<String> fallbackAddress) {
  private static final String BOOTSTRAP_VARIABLE = "DURE_BOOTSTRAP";
  private static final String PROFILE_VARIABLE = "DURE_PROFILE";
  private static final int DEFAULT_PORT = 9092;

  /** Resolves the values of {@code -b}, {@code --command-config} and {@code --profile}. */
  static ClusterSelection of(
      Optional<String> bootstrap,
      Optional<Path> commandConfig,
      Optional<String> profile,
      Map<String, String> environment) {
    if (profile.isPresent()) {
      if (commandConfig.isPresent()) {
        throw new CommandException("--profile and --command-config cannot be used together");
      }
      return ofProfile(profile.get(), bootstrap, environment);
    }
    Optional<String> variableAddress = variable(environment, BOOTSTRAP_VARIABLE);
    if (bootstrap.isPresent() || commandConfig.isPresent()) {
      return new ClusterSelection(bootstrap, commandConfig, Optional.empty(), variableAddress);
    }
    Optional<String> variableProfile = variable(environment, PROFILE_VARIABLE);
    if (variableAddress.isPresent() && variableProfile.isPresent()) {
      throw new CommandException(
          "both %s and %s are set; unset one of them, or select the cluster with -b or --profile"
              .formatted(BOOTSTRAP_VARIABLE, PROFILE_VARIABLE));
    }
    return variableProfile
        .or(() ->
            variableAddress.isEmpty() ? new Profiles(environment).defaultName() : Optional.empty())
        .map(name -> ofProfile(name, Optional.empty(), environment))
        .orElseGet(() ->
            new ClusterSelection(
                variableAddress, Optional.empty(), Optional.empty(), Optional.empty()));
  }

  private static ClusterSelection ofProfile(
      String name, Optional<String> address, Map<String, String> environment) {
    Path file = new Profiles(environment).existingFile(name);
    return new ClusterSelection(address, Optional.of(file), Optional.of(name), Optional.empty());
  }

  private static Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name))
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }

  /** Returns whether nothing is selected, in which case commands look for a local cluster. */
  public boolean isEmpty() {
    return address.isEmpty() && file.isEmpty();
  }

  /** Fails unless the address, which is the value of {@code source}, has a host and a port. */
  public static void requireValid(String address, String source) {
    if (!address.matches("[^\\s\"';]+:\\d{1,5}")) {
      throw new CommandException(source + " expects HOST:PORT, but got " + address);
    }
    if (Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)) > 65_535) {
      throw new CommandException(source + " expects a port of at most 65535, but got " + address);
    }
  }

  /**
   * Converts comma-separated addresses to {@code HOST:PORT}. As in Kafka's clients, a listener name
   * and empty entries are ignored, and an empty host is the local one. The port is optional.
   */
  public static String withPorts(String addresses) {
    return Stream.of(addresses.split(",", -1))
        .filter(each -> !each.isBlank())
        .map(each -> each.strip().replaceFirst("^[\\w.%-]*://", ""))
        .map(each -> each.replaceFirst("^(\\[])?(?=:\\d+$)", "localhost"))
        .map(each -> each.matches("[^:]+|\\[.+]") ? each + ":" + DEFAULT_PORT : each)
        .collect(Collectors.joining(","));
  }
}
