package io.dure.controller.mirror;

import io.dure.controller.api.CommandResult;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.wire.WireError;
import java.util.List;

/** The results that several kinds of {@link MirrorChange} share. */
final class MirrorResults {
  static final CommandResult DONE = new CommandResult.MirrorChanged(List.of());

  private MirrorResults() {}

  static CommandResult rejected(WireError error, String message) {
    return new CommandResult.Rejected(CommandResult.Result.rejected(error, message));
  }

  static CommandResult invalid(String message) {
    return rejected(WireError.INVALID_REQUEST, message);
  }

  static CommandResult deleted() {
    return rejected(WireError.RESOURCE_NOT_FOUND, "The mirror has been deleted.");
  }

  /** Rejects a change that was decided in another step. */
  static CommandResult stale(MirrorImage mirror) {
    return rejected(
        WireError.INVALID_UPDATE_VERSION,
        "The state of mirror '%s' changed during the request. Check its status and try again."
            .formatted(mirror.name()));
  }

  static CommandResult notInMirror(MirrorImage mirror) {
    return rejected(
        WireError.UNKNOWN_TOPIC_ID,
        "A requested topic is not part of mirror '%s'. Check its status and try again."
            .formatted(mirror.name()));
  }
}
