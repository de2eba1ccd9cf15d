package io.dure.metadata;

/** What happens to a join token. */
public enum JoinTokenEvent {
  CREATE,
  USE,
  REVOKE
}
