package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.RawMetadata.Member;
import io.dure.cli.terminal.CommandException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The unresponsive brokers of a cluster that has no controller. Without a controller they are not
 * fenced, so the other brokers still report them as live.
 *
 * @param members all registered brokers, including those that were fenced earlier
 */
public record UnresponsiveBrokers(List<Member> unresponsive, List<Member> members) {
  static final UnresponsiveBrokers NONE = new UnresponsiveBrokers(List.of(), List.of());

  private static final int PROBE_TIMEOUT_MS = 1_000;

  /**
   * Probes the brokers listed by the broker at {@code address}. Returns {@link #NONE} if a majority
   * of the unfenced brokers responds and can therefore elect a controller.
   *
   * @param trustsController whether to skip the probes if the broker names a controller, as it
   *     still does for a moment after the majority is lost
   */
  static UnresponsiveBrokers probe(
      String address, ClientSockets sockets, boolean trustsController) {
    InetSocketAddress target;
    RawMetadata metadata;
    try {
      target = ConnectionProbe.resolve(address);
      metadata = RawMetadata.from(target, sockets);
    } catch (RawMetadata.AuthenticationRequiredException e) {
      throw new CommandException(
          ("the broker at %s requires authentication%nPass a user's client file with"
                  + " --command-config FILE. An administrator can create one with "
                  + DURE
                  + " user create NAME.")
              .formatted(address));
    } catch (IOException e) {
      return NONE; // the Kafka client will report the failure
    }
    if (trustsController && metadata.controller().isPresent()) {
      return NONE;
    }
    var path = new ConnectionProbe(sockets);
    List<Member> members = metadata.registered(target, sockets);
    List<Boolean> responses =
        Parallel.map(members, each -> path.isReachable(each.address(), PROBE_TIMEOUT_MS));
    List<Member> unresponsive =
        IntStream.range(0, responses.size())
            .filter(i -> !responses.get(i))
            .mapToObj(members::get)
            .toList();
    long unfenced = unresponsive.stream().filter(metadata.brokers()::contains).count();
    return unfenced * 2 < metadata.brokers().size()
        ? NONE
        : new UnresponsiveBrokers(unresponsive, members);
  }

  public boolean isEmpty() {
    return unresponsive.isEmpty();
  }

  public Set<Integer> ids() {
    return unresponsive.stream().map(Member::id).collect(Collectors.toSet());
  }

  /** Returns a statement such as {@code 2 of 3 brokers are offline: 2, 3}. */
  public String summary() {
    return "%d of %d brokers %s offline: %s"
        .formatted(
            unresponsive.size(),
            members.size(),
            unresponsive.size() == 1 ? "is" : "are",
            ids().stream().sorted().map(String::valueOf).collect(Collectors.joining(", ")));
  }

  /** Returns an error message that describes the impact and the remedy. */
  public String describe() {
    return ("%s%nWrites need a majority of the brokers, and so do elections and end offsets.%n"
            + "Start the offline brokers (%s). If they are permanently lost, see %s recover-metadata --help.")
        .formatted(
            summary(),
            unresponsive.stream()
                .map(each -> each.id() + " at " + each.address())
                .collect(Collectors.joining(", ")),
            DURE);
  }
}
