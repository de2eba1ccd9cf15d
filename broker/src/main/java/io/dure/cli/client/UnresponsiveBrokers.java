package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.RawMetadata.Member;
import io.dure.cli.terminal.CommandException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The unresponsive brokers of a cluster that has no controller. Without a controller they are not
 * fenced, so the other brokers still report them as live.
 *
 * @param members all unfenced brokers
 */
public record UnresponsiveBrokers(List<Member> unresponsive, List<Member> members) {
  static final UnresponsiveBrokers NONE = new UnresponsiveBrokers(List.of(), List.of());

  private static final int PROBE_TIMEOUT_MS = 1_000;

  /**
   * Probes the brokers listed by the broker at {@code address}. Returns {@link #NONE} if there is a
   * controller, or if a majority of the brokers responds and can therefore elect one.
   */
  static UnresponsiveBrokers probe(String address, ClientSockets sockets) {
    RawMetadata metadata;
    try {
      metadata = RawMetadata.from(ConnectionProbe.resolve(address), sockets);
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
    if (metadata.controller().isPresent()) {
      return NONE;
    }
    var path = new ConnectionProbe(sockets);
    List<Boolean> responses =
        Parallel.map(
            metadata.brokers(), each -> path.isReachable(each.address(), PROBE_TIMEOUT_MS));
    List<Member> unresponsive =
        IntStream.range(0, responses.size())
            .filter(i -> !responses.get(i))
            .mapToObj(metadata.brokers()::get)
            .toList();
    return unresponsive.size() * 2 < metadata.brokers().size()
        ? NONE
        : new UnresponsiveBrokers(unresponsive, metadata.brokers());
  }

  public boolean isEmpty() {
    return unresponsive.isEmpty();
  }

  public Set<Integer> ids() {
    return unresponsive.stream().map(Member::id).collect(Collectors.toSet());
  }

  /** Returns an error message that describes the impact and the remedy. */
  public String describe() {
    return ("no response from %d of %d brokers: %s%nToo few brokers remain to elect a controller,"
            + " acknowledge records, or report end offsets. Start the offline brokers. If they are"
            + " permanently lost, see "
            + DURE
            + " recover-metadata --help.")
        .formatted(
            unresponsive.size(),
            members.size(),
            unresponsive.stream()
                .map(each -> each.id() + " at " + each.address())
                .collect(Collectors.joining(", ")));
  }
}
