package io.dure.broker.admin;

import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorAdminRequest.Changed;
import io.dure.rpc.MirrorAdminRequest.CheckSource;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import io.dure.rpc.MirrorAdminRequest.VerifyMirror;
import io.dure.rpc.SourceReport;
import io.dure.rpc.Verification;
import java.util.function.Consumer;

/**
 * The admin requests for mirrors. The caller has checked the client's permissions. Exactly one
 * callback is invoked, on any thread.
 */
public interface MirrorRequests {
  void check(
      CheckSource request,
      RequestContext context,
      Consumer<SourceReport> done,
      Consumer<Denial> rejected);

  void describe(
      DescribeMirrors request,
      RequestContext context,
      Consumer<DescribeMirrors.Response> done,
      Consumer<Denial> rejected);

  void verify(
      VerifyMirror request,
      RequestContext context,
      Consumer<Verification> done,
      Consumer<Denial> rejected);

  /** Makes a change, and records it in the audit log. */
  void change(
      MirrorAdminRequest<Changed> request,
      RequestContext context,
      Consumer<Changed> done,
      Consumer<Denial> rejected);
}
