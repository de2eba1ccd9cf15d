package io.dure.config;

/**
 * Thrown for invalid settings or arguments. The message explains what is wrong, why, and what to
 * do. Nothing has been changed.
 */
public sealed class ConfigException extends Exception permits InvalidValue {
  private static final long serialVersionUID = 1L;

  public ConfigException(String message) {
    super(message);
  }
}
