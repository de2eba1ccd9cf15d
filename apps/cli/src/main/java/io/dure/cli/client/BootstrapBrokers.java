package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Chooses among several bootstrap addresses that respond. A client would pick one at random, so the
 * result of a command would depend on chance if their brokers disagree.
 */
public final class BootstrapBrokers {
  private record Response(String address, Optional<RawMetadata> metadata) {
    boolean hasController() {
      return metadata.flatMap(RawMetadata::controller).isPresent();
    }
  }

  private BootstrapBrokers() {}

  /**
   * Returns the addresses of the brokers that know a controller, or all if none does. The others
   * are cut off from the cluster, and have outdated metadata.
   *
   * @throws CommandException if the brokers belong to different clusters
   */
  public static List<String> select(List<String> responding, ClientSockets sockets) {
    if (responding.size() < 2) {
      return responding;
    }
    List<Response> responses = Parallel.map(responding, it -> new Response(it, read(it, sockets)));
    requireOneCluster(responses);
    List<String> current =
        responses.stream().filter(Response::hasController).map(Response::address).toList();
    return current.isEmpty() ? responding : current;
  }

  private static Optional<RawMetadata> read(String address, ClientSockets sockets) {
    try {
      return Optional.of(RawMetadata.from(ConnectionProbe.resolve(address), sockets));
    } catch (IOException e) {
      return Optional.empty(); // the command's own client reports the reason
    }
  }

  private static void requireOneCluster(List<Response> responses) {
    Map<String, String> addressByCluster = new TreeMap<>();
    for (Response response : responses) {
      response
          .metadata()
          .map(RawMetadata::cluster)
          .filter(cluster -> !cluster.isEmpty())
          .ifPresent(cluster -> addressByCluster.putIfAbsent(cluster, response.address()));
    }
    if (addressByCluster.size() > 1) {
      throw new CommandException(
          ("the bootstrap addresses lead to different clusters: %s. Specify the brokers of one"
                  + " cluster, and check that their names resolve to the current IP addresses.")
              .formatted(
                  addressByCluster.entrySet().stream()
                      .map(it -> it.getValue() + " to " + it.getKey())
                      .collect(Collectors.joining(", "))));
    }
  }
}
