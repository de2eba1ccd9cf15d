package io.dure.broker.security;

import io.dure.broker.request.ControllerErrors;
import io.dure.controller.Command;
import io.dure.controller.CommandResult;
import io.dure.metadata.MetadataCodec;
import io.dure.metadata.MetadataRecord;
import io.dure.runtime.peer.PeerApiKey;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The request by which a broker has the controller record a join token's event. It consists of the
 * key (2 bytes), the event (1), the wall clock time (8) and the token as a metadata record. The
 * response is an error code (2) and a message.
 */
public final class JoinTokenRpc {
  private JoinTokenRpc() {}

  @SuppressWarnings("EnumOrdinal") // the enum documents that its order is fixed
  public static ByteBuffer request(Command.ChangeJoinToken command) {
    byte[] token = MetadataCodec.encode(new MetadataRecord.JoinTokenChanged(command.token()));
    return ByteBuffer.allocate(Short.BYTES + 1 + Long.BYTES + token.length)
        .putShort(PeerApiKey.JOIN_TOKEN)
        .put((byte) command.event().ordinal())
        .putLong(command.wallMs())
        .put(token)
        .flip();
  }

  /** Empty for a request of another kind. Throws if it is malformed. */
  @SuppressWarnings("EnumOrdinal")
  public static Optional<Command> command(ByteBuffer request) {
    ByteBuffer in = request.duplicate();
    if (in.getShort() != PeerApiKey.JOIN_TOKEN) {
      return Optional.empty();
    }
    Command.JoinTokenEvent event = Command.JoinTokenEvent.values()[in.get()];
    long wallMs = in.getLong();
    var record = (MetadataRecord.JoinTokenChanged) MetadataCodec.decode(in);
    return Optional.of(new Command.ChangeJoinToken(event, record.token(), wallMs));
  }

  public static ByteBuffer response(CommandResult decided) {
    CommandResult.Result result =
        decided instanceof CommandResult.SecurityChanged
            ? CommandResult.Result.DONE
            : ControllerErrors.of(decided);
    byte[] message = result.message().orElse("").getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Short.BYTES + message.length)
        .putShort(result.error().code())
        .put(message)
        .flip();
  }

  public static CommandResult.Result result(ByteBuffer response) {
    WireError error = WireError.of(response.getShort());
    return error == WireError.NONE
        ? CommandResult.Result.DONE
        : new CommandResult.Result(
            error, Optional.of(StandardCharsets.UTF_8.decode(response).toString()));
  }
}
