package io.dure.wire;

import io.dure.base.Endpoint;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/** The sender and size of a client request. See {@link Request} for the fields. */
public sealed interface ClientCall permits Request, ClientCall.Admin {
  String clientId();

  InetSocketAddress remote();

  Endpoint arrivedAt();

  String principal();

  ClientSoftware software();

  ConnectionSignals signals();

  Executor loop();

  int sizeBytes();

  /** An admin API request; see {@link AdminFrame}. */
  record Admin(
      ByteBuffer body,
      String clientId,
      InetSocketAddress remote,
      Endpoint arrivedAt,
      String principal,
      ClientSoftware software,
      ConnectionSignals signals,
      Executor loop,
      int sizeBytes)
      implements ClientCall {}
}
