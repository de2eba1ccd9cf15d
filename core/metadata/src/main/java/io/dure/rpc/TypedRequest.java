package io.dure.rpc;

/**
 * A request with a response of type {@code R}. Each is a record with an {@link io.dure.codec.Id}
 * that is unique among all requests, and is encoded by its {@link io.dure.codec.Schema}. A node
 * that does not know a request, or has no handler for it, sends an empty response.
 */
public sealed interface TypedRequest<R>
    permits AdminRequest, BackupRequest, ConsoleRequest, MirrorRequest, PeerRequest, ShareRequest {}
