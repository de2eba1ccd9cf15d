package io.dure.broker.operation;

import io.dure.broker.request.RequestContext;
import io.dure.codec.MalformedData;
import io.dure.codec.Schema;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.RequestCodec;
import io.dure.wire.AdminFrame;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Passes the encoded admin requests of clients to the table of operations. */
public record AdminFrames(Operations table) {
  /** Decodes the body of an {@link AdminFrame} and passes the request to its handler. */
  public void handle(
      ByteBuffer body, RequestContext context, Consumer<AdminFrame.Response> respond) {
    AdminRequest<?> request;
    try {
      request = Schema.of(AdminRequest.class).decode(body, AdminFrame.MAX_ELEMENTS);
    } catch (MalformedData.UnknownType e) {
      respond.accept(
          AdminFrame.Response.error(
              WireError.UNSUPPORTED_VERSION,
              "This broker does not support the admin request. Upgrade the broker, or use a"
                  + " dure command of the same release."));
      return;
    } catch (MalformedData e) {
      respond.accept(
          AdminFrame.Response.error(
              WireError.INVALID_REQUEST, "The admin request is malformed: " + e.getMessage()));
      return;
    }
    respondEncoded(request, context, respond);
  }

  private <R> void respondEncoded(
      AdminRequest<R> request, RequestContext context, Consumer<AdminFrame.Response> respond) {
    table.handle(
        request,
        context,
        result ->
            respond.accept(AdminFrame.Response.of(RequestCodec.encodeResponse(request, result))),
        denial -> respond.accept(AdminFrame.Response.error(denial.error(), denial.text())));
  }
}
