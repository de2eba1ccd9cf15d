package io.dure.metadata;

/** An event in the lifecycle of a join token. */
public enum JoinTokenEvent {
  CREATE,
  USE,
  REVOKE
}
