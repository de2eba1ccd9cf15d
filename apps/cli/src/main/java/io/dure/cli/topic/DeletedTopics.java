package io.dure.cli.topic;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.DureAdmin;
import io.dure.cli.terminal.CommandException;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Looks up the deleted topics that a command refers to. */
final class DeletedTopics {
  private DeletedTopics() {}

  /**
   * Returns the deleted topics with this name, newest first, or only the one with the given ID.
   *
   * @throws CommandException if there is none
   */
  static List<ListDeletedTopics.Topic> require(DureAdmin admin, String name, Optional<String> id)
      throws ExecutionException, InterruptedException {
    ListDeletedTopics.Response response = admin.call(new ListDeletedTopics(Optional.of(name)));
    List<ListDeletedTopics.Topic> found =
        response.topics().stream()
            .filter(it -> id.map(it.id().toString()::equals).orElse(true))
            .toList();
    if (found.isEmpty()) {
      throw new CommandException(
          "no such deleted topic: %s%s; %s topic deleted shows the topics that can be restored"
              .formatted(name, id.map(it -> " with ID " + it).orElse(""), DURE));
    }
    return found;
  }
}
