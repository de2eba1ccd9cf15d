package io.dure.config;

/**
 * Invalid settings or arguments. The message says what is wrong, why, and what to do. Nothing was
 * changed.
 */
public sealed class ConfigException extends Exception permits InvalidValue {
  private static final long serialVersionUID = 1L;

  public ConfigException(String message) {
    super(message);
  }
}
