package io.dure.cli.client;

import static io.dure.base.ProgramName.DURE;

import io.dure.cli.client.RawMetadata.Member;
import io.dure.cli.terminal.CommandException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The brokers that do not answer if a cluster has lost its controller with them. Without a
 * controller they are not fenced, and the others still report them as live.
 *
 * @param members all brokers that are not fenced
 */
public record SilentBrokers(List<Member> silent, List<Member> members) {
  static final SilentBrokers NONE = new SilentBrokers(List.of(), List.of());

  private static final int ANSWER_MS = 1_000;

  /**
   * Checks the brokers that the one at {@code address} knows. Returns {@link #NONE} if there is a
   * controller, or if more than half of the brokers answer, as these elect one.
   */
  static SilentBrokers seenFrom(String address, ClientSockets sockets) {
    RawMetadata told;
    try {
      told = RawMetadata.from(ClientPath.resolve(address), sockets);
    } catch (RawMetadata.LoginRequiredException e) {
      throw new CommandException(
          ("the broker at %s wants a login%nName the client file of a user: --command-config FILE. An administrator makes one with "
                  + DURE
                  + " user create NAME.")
              .formatted(address));
    } catch (IOException e) {
      return NONE; // the client finds out
    }
    if (told.controller().isPresent()) {
      return NONE;
    }
    var path = new ClientPath(sockets);
    List<Boolean> answers =
        Parallel.map(told.brokers(), each -> path.answers(each.address(), ANSWER_MS));
    List<Member> silent =
        IntStream.range(0, answers.size())
            .filter(i -> !answers.get(i))
            .mapToObj(told.brokers()::get)
            .toList();
    return silent.size() * 2 < told.brokers().size()
        ? NONE
        : new SilentBrokers(silent, told.brokers());
  }

  public boolean isEmpty() {
    return silent.isEmpty();
  }

  public Set<Integer> ids() {
    return silent.stream().map(Member::id).collect(Collectors.toSet());
  }

  /** Describes the consequence and the remedy for people. */
  public String words() {
    return ("%d of %d brokers do not answer: %s%nToo few are left to elect a controller, to acknowledge records and to tell where partitions end. Start those that are down. If they are lost for good, "
            + DURE
            + " recover-metadata --help tells how to go on without them.")
        .formatted(
            silent.size(),
            members.size(),
            silent.stream()
                .map(each -> each.id() + " at " + each.address())
                .collect(Collectors.joining(", ")));
  }
}
