package io.dure.wire;

import io.dure.base.Endpoint;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/** The sender and the size of a client's request, as {@link Request} describes them. */
public sealed interface ClientCall permits Request, ClientCall.Admin {
  String clientId();

  InetSocketAddress remote();

  Endpoint arrivedAt();

  String principal();

  ClientSoftware software();

  ConnectionSignals signals();

  Executor loop();

  int sizeBytes();

  /** A request of the admin API: see {@link AdminFrame}. */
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
