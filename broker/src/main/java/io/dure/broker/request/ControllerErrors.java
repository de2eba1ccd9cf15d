package io.dure.broker.request;

import io.dure.controller.api.CommandResult;
import io.dure.wire.WireError;
import java.util.Optional;

/** Maps a controller's result that is not of the expected type to an error. */
public final class ControllerErrors {
  private ControllerErrors() {}

  public static CommandResult.Result of(CommandResult commandResult) {
    return commandResult instanceof CommandResult.Refused refused
        ? refused.result()
        : new CommandResult.Result(
            WireError.UNKNOWN_SERVER_ERROR, Optional.of("an answer of another kind"));
  }
}
