package io.dure.controller.mirror;

import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.config.ConfigChanges;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MirrorChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Changes the settings of a mirror's group, with the validation that applies to clients. */
final class FollowedGroup {
  private FollowedGroup() {}

  /** An invalid value does not prevent the other changes, on which a failover may depend. */
  static CommandResult follow(
      ControllerContext context, MirrorChange.FollowGroup change, boolean validateOnly) {
    List<Command.ConfigChange> all = new ArrayList<>();
    change
        .settings()
        .forEach((key, value) ->
            all.add(
                new Command.ConfigChange(
                    key,
                    value.isPresent() ? Command.Change.SET : Command.Change.DELETE,
                    value.orElse(""))));
    List<MirrorChange.Problem> problems = new ArrayList<>();
    if (alter(context, change.group(), all, validateOnly).isPresent()) {
      for (Command.ConfigChange each : all) {
        alter(context, change.group(), List.of(each), validateOnly)
            .ifPresent(why -> problems.add(new MirrorChange.Problem(change.group(), why)));
      }
    }
    return new CommandResult.MirrorChanged(problems);
  }

  /** Returns the reason if the changes are rejected. */
  private static Optional<String> alter(
      ControllerContext context,
      String group,
      List<Command.ConfigChange> changes,
      boolean validateOnly) {
    ConfigResource resource = ConfigResource.group(group);
    var alteration = new Command.Alteration(new Command.ConfigTarget.Of(resource), false, changes);
    return new ConfigChanges(context)
        .alter(alteration, resource, Optional.empty(), validateOnly)
        .message();
  }
}
