package io.dure.http.registry;

import io.dure.rpc.RegistryResponse.Failure;

/** Ends a request with an error response. The first three digits of its code are the status. */
public final class RegistryError extends RuntimeException {
  private final int code;

  public RegistryError(int code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  public Failure failure() {
    return new Failure(code, String.valueOf(getMessage()));
  }
}
