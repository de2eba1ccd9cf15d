package io.dure.mirror.link;

/** The stages of a connection to a source's broker, in order. */
enum ConnectionStage {
  /** The host name is resolved, and a token is requested if one is needed. */
  LOOKUP,
  CONNECT,
  TLS,
  VERSIONS,
  LOGIN,
  /** The cluster ID is read, with the first request that requires authentication. */
  IDENTIFY,
  READY
}
