package io.dure.broker.request;

import io.dure.controller.api.CommandResult;
import io.dure.wire.WireError;
import java.util.Optional;

/** Maps a controller result of an unexpected type to an error. */
public final class ControllerErrors {
  private ControllerErrors() {}

  public static CommandResult.Result of(CommandResult commandResult) {
    return commandResult instanceof CommandResult.Rejected rejected
        ? rejected.result()
        : new CommandResult.Result(
            WireError.UNKNOWN_SERVER_ERROR,
            Optional.of("The controller returned an unexpected result type."));
  }
}
